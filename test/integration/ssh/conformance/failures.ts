import { existsSync } from "node:fs";
import { createServer } from "node:net";
import { join } from "node:path";
import { setTimeout as pause } from "node:timers/promises";
import type { CommandOutput, HostSshClient } from "../../../../main/remote/ssh/access";
import { killIfRunning, listDescendantPids } from "../../../../tools/lab/sshd";
import { startRelay } from "../relay";
import { buildHostConfig, getErrorKind, type Transport, type TransportFixture } from "../transport-fixture";
import { limits, tryLogin, writeKnownHosts, type ConformanceCase } from "./helpers";

/** Starts a command and waits for its marker file, which proves that the command is running. */
async function startMarkedCommand(
  world: TransportFixture,
  node: HostSshClient,
): Promise<{ readonly output: Promise<CommandOutput> }> {
  const mark = join(world.scratch(), "begun");
  const output = node.run({ argv: ["sh", "-c", `: >"$1"; exec sleep 5`, "sh", mark] }, limits);
  while (!existsSync(mark)) await pause(20);
  return { output };
}

/** Returns whether any request on a frozen connection got a response, and whether all requests ended in time. */
async function checkFrozenConnection(
  world: TransportFixture,
  transport: Transport,
  isBehindJump: boolean,
): Promise<readonly [boolean, boolean]> {
  const relay = await startRelay(world.servers.plain.port);
  const frozen = ["  HostName 127.0.0.1", `  Port ${relay.port}`, `  ${writeKnownHosts(world).setting}`];
  const lines = isBehindJump
    ? [...buildHostConfig(world, "other", ["ProxyJump bastion"]), "Host bastion", ...frozen]
    : ["Host node", ...frozen];
  const { node } = world.reach(transport, lines);
  await node.ready();
  relay.fail("freeze");
  const startedAt = performance.now();
  const patient = { ...limits, deadlineMs: 60_000 };
  const kinds = await Promise.all([
    getErrorKind(node.read("echo x", patient)),
    node.run({ argv: ["true"] }, patient).then(
      ({ ending }) => ending.kind,
      (error: unknown) => getErrorKind(Promise.reject(error as Error)),
    ),
    getErrorKind(node.dial({ kind: "tcp", host: "127.0.0.1", port: world.echo.port }, patient)),
  ]);
  relay.close();
  return [kinds.some((kind) => kind === "no error" || kind === "exited"), performance.now() - startedAt < 25_000];
}

export const failureCases: readonly ConformanceCase[] = [
  {
    title: "reports a running command as lost when its link is cut",
    run: async (world, transport) => {
      const relay = await startRelay(world.servers.plain.port);
      const { setting } = writeKnownHosts(world);
      const lines = ["Host node", "  HostName 127.0.0.1", `  Port ${relay.port}`, `  ${setting}`];
      const { node } = world.reach(transport, lines);
      await node.ready();
      const running = await startMarkedCommand(world, node);
      relay.fail("cut");
      relay.heal();
      const { ending } = await running.output;
      const after = await getErrorKind(node.read("echo x", limits));
      relay.close();
      return [ending, after === "no error", node.state().state];
    },
    expected: [{ kind: "lost" }, false, "broken"],
  },
  {
    title: "reports a running command as lost when the server's process is killed",
    run: async (world, transport) => {
      const { node } = world.reach(transport, buildHostConfig(world, "single"));
      await node.ready();
      const running = await startMarkedCommand(world, node);
      for (const pid of listDescendantPids(world.servers.single.pid)) killIfRunning(pid);
      return [(await running.output).ending, node.state().state];
    },
    expected: [{ kind: "lost" }, "broken"],
  },
  {
    title: "ends a stream when its link is cut",
    run: async (world, transport) => {
      const relay = await startRelay(world.servers.plain.port);
      const lines = [
        "Host node",
        "  HostName 127.0.0.1",
        `  Port ${relay.port}`,
        `  ${writeKnownHosts(world).setting}`,
      ];
      const { node } = world.reach(transport, lines);
      const stream = await node.dial({ kind: "tcp", host: "127.0.0.1", port: world.echo.port }, limits);
      const closed = new Promise<string>((resolve) =>
        stream.on("error", () => undefined).once("close", () => resolve("closed")),
      );
      stream.resume();
      relay.fail("cut");
      relay.heal();
      const result = await closed;
      relay.close();
      return result;
    },
    expected: "closed",
  },
  {
    title: "rejects all requests once it is closed",
    run: async (world, transport) => {
      const { node, access } = world.reach(transport, buildHostConfig(world, "plain"));
      await node.ready();
      const reading = getErrorKind(node.read(world.blocking, limits));
      await access.close();
      return [await reading, await getErrorKind(node.read("echo x", limits))];
    },
    expected: ["closed", "closed"],
  },
  {
    title: "times out on a server that accepts the connection but sends nothing",
    run: async (world, transport) => {
      const server = createServer((socket) => socket.on("error", () => undefined).resume());
      await new Promise<void>((resolve) => server.listen(0, "127.0.0.1", resolve));
      const bound = server.address();
      const port = bound !== null && typeof bound === "object" ? bound.port : 0;
      const lines = ["Host node", "  HostName 127.0.0.1", `  Port ${port}`, "  ConnectTimeout 1"];
      const result = await tryLogin(world.reach(transport, lines));
      server.close();
      return result;
    },
    expected: ["silent", []],
  },
  {
    title: "fails all requests on a frozen connection within 25 seconds",
    run: (world, transport) => checkFrozenConnection(world, transport, false),
    expected: [false, true],
  },
  {
    title: "fails all requests on a frozen connection to a jump host",
    run: (world, transport) => checkFrozenConnection(world, transport, true),
    expected: [false, true],
  },
];
