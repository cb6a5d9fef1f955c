import { execFileSync, spawn } from "node:child_process";
import { once } from "node:events";
import { mkdirSync, readFileSync, symlinkSync } from "node:fs";
import { createServer } from "node:net";
import { join } from "node:path";
import { afterAll, beforeAll, describe, expect, it, onTestFinished } from "vitest";
import { openServerStream, parseServerAddress } from "../../../main/app/attach/open-stream";
import { testConnection } from "../../../main/remote/probe/test-connections";
import { findFreePort } from "../../../tools/lab/free-port";
import { startSshd } from "../../../tools/lab/sshd";
import { isEchoed, limits, readToEnd, sh } from "./conformance/helpers";
import { streamCases } from "./conformance/streams";
import { isSshdMissing } from "./real-node";
import { buildHostConfig, createTransportFixture, getErrorKind, type TransportFixture } from "./transport-fixture";

const hello = Buffer.from("hello");
const closedPort = { kind: "tcp", host: "127.0.0.1", port: 1 } as const;
const countSessions = (log: string): number => log.match(/Starting session/g)?.length ?? 0;

/** Lists the relays that descend from an sshd. */
function listRelays(sshdPid: number): number[] {
  const rows = execFileSync("ps", ["-eo", "pid=,ppid=,comm="], { encoding: "utf8" }).trim().split("\n");
  const processes = rows.map((row) => row.trim().split(/\s+/));
  const parents = new Map(processes.map(([pid, parent]) => [pid, parent]));
  const descends = (pid?: string): boolean =>
    pid !== undefined && (pid === String(sshdPid) || descends(parents.get(pid)));
  return processes.filter(([pid, , name]) => name === "evenkeel-relay" && descends(pid)).map(([pid]) => Number(pid));
}

describe.skipIf(isSshdMissing).each(["built-in", "system"] as const)(
  "the %s client without forwarding",
  (transport) => {
    let world: TransportFixture;
    beforeAll(async () => {
      world = await createTransportFixture();
    });
    afterAll(() => world.close());

    async function connect(config: readonly string[], relay: boolean) {
      const sshd = await startSshd({
        directory: world.scratch(),
        address: "127.0.0.1",
        port: await findFreePort(["127.0.0.1"]),
        authorizedKeys: [readFileSync(`${world.key("id")}.pub`, "utf8").trim()],
        config,
      });
      const lines = ["Host node", "  HostName 127.0.0.1", `  Port ${sshd.port}`];
      const { node, access } = world.reach(transport, lines, { login: { relay } });
      onTestFinished(async () => {
        await access.close();
        await sshd.stop();
      });
      await node.ready();
      const tcp = { kind: "tcp", host: "127.0.0.1", port: world.echo.port } as const;
      return { sshd, node, tcp, socket: { kind: "socket", path: world.echo.path } as const };
    }

    it("gives streams through the relay the behaviour of forwarded ones", async () => {
      const reached = world.reach(transport, buildHostConfig(world, "hardened"), { login: { relay: true } });
      for (const { title, run, expected } of streamCases)
        expect([title, await run(world, transport, reached)]).toEqual([title, expected]);
    });

    it.each(["DisableForwarding yes", "AllowTcpForwarding no", "PermitOpen 127.0.0.1:2"])(
      "reports %s as a ban, and starts the relay only if it was chosen",
      async (setting) => {
        const { node, sshd, tcp } = await connect([setting], false);
        expect(await getErrorKind(node.dial(tcp, limits))).toBe("forwarding-refused");
        expect(await testConnection(node, tcp)).toBe("forbidden");
        expect(listRelays(sshd.pid)).toEqual([]);
        const relayed = await connect([setting], true);
        expect(await isEchoed(relayed.node, tcp, hello)).toBe(true);
        await expect(relayed.node.dial(closedPort, limits)).rejects.toMatchObject({
          kind: "dial-refused",
          facts: { problem: "Connection refused" },
        });
        expect(relayed.sshd.log()).not.toMatch(/refused|denied/);
      },
    );

    it.each(["DisableForwarding yes", "AllowStreamLocalForwarding no"])(
      "tells a socket that %s forbids from one that is missing or stale",
      async (setting) => {
        const { node, socket } = await connect([setting], false);
        const directory = world.scratch();
        symlinkSync(world.directory, join(directory, "run"));
        const stale = join(directory, "stale");
        execFileSync("perl", ["-MIO::Socket::UNIX", "-e", "IO::Socket::UNIX->new(Local => shift, Listen => 1)", stale]);
        const paths = [socket.path, join(directory, "run", "echo.sock"), join(directory, "missing"), stale];
        const kinds = await Promise.all(paths.map((path) => getErrorKind(node.dial({ kind: "socket", path }, limits))));
        expect(kinds).toEqual(["forwarding-refused", "forwarding-refused", "dial-refused", "dial-refused"]);
      },
    );

    it("does not take the full queue of a frozen server for a ban", async () => {
      const { node } = await connect([], false);
      const path = join(world.scratch(), "frozen");
      const script = `$| = 1; my $path = shift; my @all = IO::Socket::UNIX->new(Local => $path, Listen => 1);
      push @all, IO::Socket::UNIX->new(Peer => $path) for 1, 2; print "full"; sleep`;
      const frozen = spawn("perl", ["-MIO::Socket::UNIX", "-e", script, path]);
      onTestFinished(() => void frozen.kill());
      await once(frozen.stdout, "data");
      expect(await getErrorKind(node.dial({ kind: "socket", path }, limits))).toBe("dial-refused");
    });

    it("uses one session and one process for any number of streams, and leaves commands theirs", async () => {
      const { node, sshd, tcp, socket } = await connect(["DisableForwarding yes"], true);
      const held = await Promise.all(Array.from({ length: 50 }, () => node.dial(tcp, limits)));
      for (let poll = 0; poll < 10; poll += 1) {
        expect(await isEchoed(node, socket, hello)).toBe(true);
        expect(await getErrorKind(node.dial(closedPort, limits))).toBe("dial-refused");
      }
      expect([countSessions(sshd.log()), listRelays(sshd.pid).length]).toEqual([2, 1]);
      await node.run(sh("true"), { ...limits, isRepeated: true });
      const patient = { ...limits, deadlineMs: 60_000 };
      const outputs = await Promise.all(Array.from({ length: 7 }, () => node.run(sh("sleep 1; echo ran"), patient)));
      expect(outputs.map(({ stdout }) => stdout)).toEqual(Array(7).fill("ran\n"));
      expect(sshd.log()).not.toContain("no more sessions");
      expect(held.filter((stream) => stream.destroyed)).toEqual([]);
    });

    it("works with two sessions, and says that one is too few", async () => {
      const two = await connect(["DisableForwarding yes", "MaxSessions 2"], true);
      for (const word of ["a", "b"]) {
        expect(await isEchoed(two.node, two.tcp, hello)).toBe(true);
        expect((await two.node.run({ argv: ["printf", word] }, limits)).stdout).toBe(word);
        expect((await two.node.read(`printf ${word}`, limits)).stdout).toBe(word);
      }
      const { node, tcp } = await connect(["DisableForwarding yes", "MaxSessions 1"], true);
      await expect(node.dial(tcp, limits)).rejects.toMatchObject({ facts: { problem: "ssh/relay.no-session" } });
      expect((await node.run({ argv: ["printf", "ran"] }, limits)).stdout).toBe("ran");
    });

    it("attaches to a team's server through the relay, if its address asks for that", async () => {
      const directory = world.scratch();
      mkdirSync(join(directory, "tickets"));
      const server = createServer((client) => client.end("welcome")).listen(join(directory, "attach.sock"));
      onTestFinished(() => void server.close());
      const { access } = world.reach(transport, buildHostConfig(world, "hardened"));
      const attach = (address: string) => {
        const { login, ...rest } = parseServerAddress(address);
        return openServerStream(access, { ...rest, login: { ...login, transport } });
      };
      await expect(attach(`node${directory}`)).rejects.toMatchObject({
        sentence: { code: "attach/forwarding-refused" },
      });
      expect(String(await readToEnd((await attach(`relay://node${directory}`)).stream))).toBe("welcome");
    });

    it("fails the streams of a killed relay, and starts another", async () => {
      const { node, sshd, tcp } = await connect(["DisableForwarding yes"], true);
      const failure = once(await node.dial(tcp, limits), "error");
      process.kill(listRelays(sshd.pid)[0], "SIGKILL");
      expect(await failure).toMatchObject([{ kind: "relay-failed" }]);
      expect(await isEchoed(node, tcp, hello)).toBe(true);
    });

    it("does not take a stalled relay for a peer that cannot be reached", async () => {
      const { node, sshd, tcp } = await connect(["DisableForwarding yes"], true);
      await node.pingRelay?.();
      const [relay] = listRelays(sshd.pid);
      process.kill(relay, "SIGSTOP");
      const result = testConnection(node, tcp);
      await node.run(sh("sleep 4"), limits).finally(() => process.kill(relay, "SIGCONT"));
      expect(await result).not.toBe("unanswered");
    });
  },
);
