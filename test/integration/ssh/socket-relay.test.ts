// Runs each version of the relay in a local shell, without SSH.
import { execFileSync, spawn, spawnSync } from "node:child_process";
import { randomBytes, randomUUID } from "node:crypto";
import { EventEmitter, once } from "node:events";
import { mkdtempSync, readdirSync, rmSync, symlinkSync } from "node:fs";
import { createServer, type AddressInfo, type Socket } from "node:net";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { Duplex } from "node:stream";
import { describe, expect, it, onTestFinished } from "vitest";
import { startRelay } from "../../../main/remote/ssh/relay/relay";
import { hostPlace } from "../../../main/remote/ssh/relay/relay-script";
import { readToEnd } from "./conformance/helpers";

const deadlineMs = 20_000;
/** Few machines still have Python 2. */
const programs = ["perl", "python3", ...(spawnSync("python2", ["-V"]).status === 0 ? ["python2"] : [])];

function makeDirectory(): string {
  const directory = mkdtempSync(join(tmpdir(), "relay-"));
  onTestFinished(() => rmSync(directory, { recursive: true }));
  return directory;
}

/** Starts the relay on a host that has only this interpreter. */
async function start(program: string | null, place = hostPlace, before = "") {
  const directory = makeDirectory();
  if (program !== null) {
    const printPath = program === "perl" ? ["-e", "print $^X"] : ["-c", "import sys; print(sys.executable)"];
    symlinkSync(execFileSync(program, printPath, { encoding: "utf8" }).trim(), join(directory, program));
  }
  const shell = spawn("/bin/sh", ["-s"], { env: { PATH: directory } });
  onTestFinished(() => void shell.kill("SIGKILL"));
  const channel = new Duplex({
    read: () => undefined,
    write: (chunk, _encoding, done) => void shell.stdin.write(chunk, () => done()),
  });
  shell.stdin.on("error", () => undefined).write(before);
  shell.stdout.on("data", (chunk) => channel.push(chunk));
  shell.on("close", () => channel.destroy());
  Object.assign(channel, { stderr: shell.stderr, close: () => shell.stdin.end() });
  const connection = { onLost: () => () => undefined };
  return { shell, relay: await startRelay(channel, place, { node: "node", newNonce: randomUUID, connection }) };
}

async function serve(handle: (socket: Socket) => void, path?: string) {
  const server = createServer({ allowHalfOpen: true }, (socket) => handle(socket.on("error", () => undefined)));
  onTestFinished(() => void server.close());
  await once(path === undefined ? server.listen(0, "127.0.0.1") : server.listen(path), "listening");
  if (path !== undefined) return { kind: "socket", path } as const;
  return { kind: "tcp", host: "localhost", port: (server.address() as AddressInfo).port } as const;
}

const echo = (socket: Socket): void => void socket.pipe(socket);

describe.each(programs)("the relay in %s", (program) => {
  it("carries many streams at once, byte for byte, and keeps no descriptor afterwards", async () => {
    const targets = [await serve(echo), await serve(echo, join(makeDirectory(), "it's a 套接字"))];
    const { relay, shell } = await start(program);
    const countDescriptors = (): number => readdirSync(`/proc/${shell.pid}/fd`).length;
    const before = countDescriptors();
    const results = Array.from({ length: 40 }, async (_, at) => {
      const sent = randomBytes(at < 4 ? 3_000_000 : at);
      const stream = await relay.dial(targets[at % 2], deadlineMs);
      return (await readToEnd(stream.end(sent))).equals(sent);
    });
    expect(await Promise.all(results)).toEqual(Array(40).fill(true));
    await expect.poll(countDescriptors, { timeout: deadlineMs }).toBe(before);
  });

  it("lets neither an unread stream nor a service that does not read hold up another stream", async () => {
    const flood = Buffer.alloc(64_000_000);
    const { relay } = await start(program);
    const unread = await relay.dial(await serve((socket) => socket.end(flood)), deadlineMs);
    const unwritten = await relay.dial(await serve((socket) => socket.pause()), deadlineMs);
    unwritten.write(flood);
    const other = await relay.dial(await serve(echo), deadlineMs);
    for (let round = 0; round < 200; round += 1) {
      other.write("x");
      await once(other, "data");
    }
    expect(unwritten.writableLength).toBe(flood.length);
    expect(unread.readableLength).toBeLessThan(2_000_000);
    expect((await readToEnd(unread)).length).toBe(flood.length);
  });

  it("says why a connection failed in the words of sshd, and carries on", async () => {
    const { relay } = await start(program);
    const targets = [
      { kind: "tcp", host: "localhost", port: 1 },
      { kind: "tcp", host: "no..name", port: 1 },
      { kind: "socket", path: "/nonexistent/socket" },
      { kind: "socket", path: `/${"long".repeat(100)}` },
    ] as const;
    const errors = await Promise.all(
      targets.map((target) => relay.dial(target, deadlineMs).catch((error: unknown) => error)),
    );
    expect(errors.map(({ kind }) => kind)).toEqual(Array(4).fill("dial-refused"));
    expect(errors.slice(0, 3).map(({ facts }) => facts.problem)).toEqual([
      "Connection refused",
      "Name or service not known",
      "No such file or directory",
    ]);
    await relay.ping();
  });

  it("ends a stream that the service resets, and survives writing to it", async () => {
    const { relay } = await start(program);
    const target = await serve((socket) => socket.once("data", () => socket.resetAndDestroy()));
    const stream = await relay.dial(target, deadlineMs);
    stream.write(Buffer.alloc(5_000_000));
    await once(stream.resume(), "close");
    await relay.ping();
  });

  it("exits when it is closed, and closes its connections", async () => {
    const service = new EventEmitter();
    const { relay, shell } = await start(program);
    await relay.dial(await serve((socket) => socket.on("end", () => service.emit("end")).resume()), deadlineMs);
    relay.close();
    expect((await Promise.all([once(shell, "exit"), once(service, "end")]))[0]).toEqual([0, null]);
  });

  it.skipIf(process.getuid?.() !== 0)("opens a socket under a container's root", async () => {
    const root = makeDirectory();
    await serve(echo, join(root, "socket"));
    symlinkSync("/socket", join(root, "link"));
    const { relay } = await start(program, { root, path: "/link" });
    const stream = await relay.dial({ kind: "socket", path: "/link" }, deadlineMs);
    expect(String(await readToEnd(stream.end("inside")))).toBe("inside");
  });
});

it("names the programs it needs on a host that has none of them", async () => {
  await expect(start(null)).rejects.toMatchObject({
    kind: "relay-failed",
    facts: { problem: "ssh/relay.no-interpreter" },
  });
});

it("gives up a relay whose output is altered, without blaming the service", async () => {
  const { relay, shell } = await start("perl");
  shell.stdout.emit("data", Buffer.from("Your session is being recorded\r\n"));
  await expect(relay.dial(await serve(echo), deadlineMs)).rejects.toMatchObject({
    kind: "relay-failed",
    facts: { problem: "ssh/relay.garbled" },
  });
});
