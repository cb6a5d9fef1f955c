import { spawn, spawnSync } from "node:child_process";
import { randomBytes } from "node:crypto";
import { once } from "node:events";
import { mkdtempSync, rmSync } from "node:fs";
import { createServer } from "node:net";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { text } from "node:stream/consumers";
import { describe, expect, it, onTestFinished } from "vitest";
import { buildRelayScript } from "../../../main/ssh/shell/socket-relay";

function startRelay(path: string, programs: string[]) {
  const shell = spawn("/bin/sh", ["-s"]);
  onTestFinished(() => void shell.kill());
  shell.stdin.write(buildRelayScript("/", path, "mark", programs));
  return shell;
}

describe.each(["perl", "python3"])("the socket relay in %s", (program) => {
  const isMissing = spawnSync(program, ["--version"]).status !== 0;

  it.skipIf(isMissing)("copies binary data in both directions and exits when the server closes", async () => {
    const directory = mkdtempSync(join(tmpdir(), "relay-"));
    const path = join(directory, "it's a socket");
    const sent = randomBytes(300_000);
    const server = createServer((client) => {
      let count = 0;
      client.on("data", (chunk: Buffer) => {
        client.write(chunk);
        count += chunk.length;
        if (count === sent.length) client.end();
      });
    }).listen(path);
    onTestFinished(() => {
      server.close();
      rmSync(directory, { recursive: true });
    });
    await once(server, "listening");
    const relay = startRelay(path, [program]);
    const chunks: Buffer[] = [];
    relay.stdout.on("data", (chunk: Buffer) => chunks.push(chunk)).once("data", () => relay.stdin.write(sent));
    await once(relay, "close");
    expect(Buffer.concat(chunks).equals(Buffer.concat([Buffer.from("\nmark\n"), sent]))).toBe(true);
  });

  it.skipIf(isMissing)("prints the reason and no marker if the socket does not exist", async () => {
    const relay = startRelay("/nonexistent/socket", [program]);
    expect(await Promise.all([text(relay.stdout), text(relay.stderr)])).toEqual(["", "No such file or directory\n"]);
  });
});

it("names the programs it needs on a host that has none of them", async () => {
  expect(await text(startRelay("/socket", ["no-such-program"]).stderr)).toContain("neither perl nor python3");
});
