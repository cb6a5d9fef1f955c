// RHEL 7 has OpenSSH 7.4. These tests give a current sshd its version and its way of refusing a forwarding.
import { randomUUID } from "node:crypto";
import { once } from "node:events";
import { createServer } from "node:net";
import { join } from "node:path";
import { afterAll, beforeAll, describe, expect, it, onTestFinished } from "vitest";
import { systemClock } from "../../../main/base/clock";
import { createBackoff } from "../../../main/remote/ssh/backoff";
import { createDialler } from "../../../main/remote/ssh/dialler";
import { createSshSessionManager } from "../../../main/remote/ssh/shell/sessions";
import { SshError } from "../../../main/remote/ssh/ssh-error";
import { readToEnd } from "./conformance/helpers";
import { connectWithLogin } from "./fake-user";
import { createSshFixture, getErrorKind, isSshdMissing, type SshFixture } from "./real-node";

describe.skipIf(isSshdMissing)("OpenSSH 7.4", () => {
  let ssh: SshFixture;
  beforeAll(() => void (ssh = createSshFixture()));
  afterAll(() => ssh.close());

  async function connect(config: readonly string[], user: string) {
    const real = await connectWithLogin(ssh.login((await ssh.sshd(config)).port));
    onTestFinished(() => real.close());
    expect(real.serverVersion).toMatch(/^OpenSSH_/);
    // 7.4 reports everything that fails at once as forbidden, and lets root open no socket.
    const dial = (target, deadlineMs) =>
      target.kind === "socket" || target.host === "no.invalid"
        ? Promise.reject(new SshError("forwarding-refused", "node"))
        : real.dial(target, deadlineMs);
    const connection = { ...real, dial, serverVersion: "OpenSSH_7.4", login: { ...real.login, user } };
    const deps = { node: "node", clock: systemClock, newNonce: randomUUID };
    const endings = createBackoff(systemClock, { firstMs: 1_000, longestMs: 1_000 });
    const sessions = createSshSessionManager(connection, { ...deps, abandoned: new Set(), endings, onExhausted() {} });
    const path = join(ssh.directory, randomUUID());
    const server = createServer((client) => client.end("greeting")).listen(path);
    onTestFinished(() => void server.close());
    await once(server, "listening");
    const dialler = createDialler({ ...deps, connection, sessions });
    return { dial: (target) => dialler.dial(target, 20_000), socket: { kind: "socket", path } };
  }

  it("opens root's socket through the relay", async () => {
    const { dial, socket } = await connect([], "root");
    expect(String(await readToEnd(await dial(socket)))).toBe("greeting");
  });

  it.each([
    ["root", "AllowTcpForwarding no"],
    ["ops", "AllowTcpForwarding yes"],
  ])("does not start the relay for %s under %s, where the refusal is a policy", async (user, setting) => {
    const { dial, socket } = await connect([setting], user);
    expect(await getErrorKind(dial(socket))).toBe("forwarding-refused");
  });

  it("takes neither an unknown name nor a missing socket for a ban", async () => {
    const { dial } = await connect([], "root");
    expect(await getErrorKind(dial({ kind: "tcp", host: "no.invalid", port: 1 }))).toBe("dial-refused");
    expect(await getErrorKind(dial({ kind: "socket", path: "/no/such/socket" }))).toBe("dial-refused");
  });
});
