import { once } from "node:events";
import { existsSync } from "node:fs";
import { expect } from "vitest";
import type { HostSshClient } from "../../../../main/remote/ssh/access";
import { buildHostConfig, getErrorKind } from "../transport-fixture";
import { exited, limits, type ConformanceCase } from "./helpers";

/** Identifies the shell process that serves reads. */
async function getReadShellPid(node: HostSshClient): Promise<string> {
  return (await node.read('read -r line </proc/self/stat; echo "${line%% *}"', limits)).stdout.trim();
}

export const readCases: readonly ConformanceCase[] = [
  {
    title: "reads from one shell that starts no process",
    run: async (_world, _transport, { node }) => {
      const pid = 'read -r line </proc/self/stat; echo "${line%% *}"';
      return new Set([(await node.read(pid, limits)).stdout, (await node.read(pid, limits)).stdout]).size;
    },
    expected: 1,
  },
  {
    title: "returns the exit status of a read",
    run: async (_world, _transport, { node }) => (await node.read("(exit 4)", limits)).ending,
    expected: exited(4),
  },
  {
    title: "returns the right output for each of twenty concurrent reads",
    run: async (_world, _transport, { node }) => {
      const asked = Array.from({ length: 20 }, (_none, n) => node.read(`echo ${n}`, limits));
      return (await Promise.all(asked)).map(({ stdout }) => Number(stdout));
    },
    expected: Array.from({ length: 20 }, (_none, n) => n),
  },
  {
    title: "truncates the output of a read",
    run: async (_world, _transport, { node }) => {
      const flood = "i=0; while [ $i -lt 5000 ]; do echo 0123456789; i=$((i+1)); done";
      const { stdout, droppedBytes } = await node.read(flood, { ...limits, maxBytes: 1_000 });
      return [stdout.length, droppedBytes];
    },
    expected: [1_000, 54_000],
  },
  {
    title: "abandons a read at its deadline and serves the next one",
    run: async (world, _transport, { node }) => [
      await getErrorKind(node.read(world.blocking, { ...limits, deadlineMs: 500 })),
      (await node.read("echo next", limits)).stdout,
    ],
    expected: ["deadline", "next\n"],
  },
  {
    title: "serves a read that was queued behind an abandoned one",
    run: async (world, _transport, { node }) => {
      const given = getErrorKind(node.read(world.blocking, { ...limits, deadlineMs: 500 }));
      const behind = node.read("echo behind", limits);
      return [await given, (await behind).stdout];
    },
    expected: ["deadline", "behind\n"],
  },
  {
    title: "times out a queued read at its own deadline, without abandoning the running read",
    run: async (world, _transport, { node }) => {
      const outcomes: string[] = [];
      const slow = getErrorKind(node.read(world.blocking, { ...limits, deadlineMs: 4_000 })).then((kind) =>
        outcomes.push(kind),
      );
      const behind = node.read("echo never", { ...limits, deadlineMs: 300 });
      outcomes.push(await getErrorKind(behind), `${outcomes.length} failed before`);
      const last = node.read("echo last", limits);
      await slow;
      return [...outcomes, (await last).stdout];
    },
    expected: ["deadline", "0 failed before", "deadline", "last\n"],
  },
  {
    title: "kills the shell of an abandoned read",
    run: async (world, transport) => {
      const { node } = world.reach(transport, buildHostConfig(world, "plain"));
      const shell = await getReadShellPid(node);
      const given = await getErrorKind(node.read(world.blocking, { ...limits, deadlineMs: 500 }));
      const next = await getReadShellPid(node);
      await expect.poll(() => existsSync(`/proc/${shell}`), { timeout: 20_000 }).toBe(false);
      return [
        given,
        next === shell,
        existsSync(`/proc/${next}`),
        await getReadShellPid(node).then((still) => still === next),
      ];
    },
    expected: ["deadline", false, true, true],
  },
  {
    title: "kills the shell of an abandoned read over a new connection if only one session is allowed",
    run: async (world, transport) => {
      const { node, access } = world.reach(transport, buildHostConfig(world, "single"));
      const shell = await getReadShellPid(node);
      const given = await getErrorKind(node.read(world.blocking, { ...limits, deadlineMs: 500 }));
      const refused = await getErrorKind(node.read("echo x", limits));
      access.retryNow(["node"]);
      const next = await getReadShellPid(node);
      await expect.poll(() => existsSync(`/proc/${shell}`), { timeout: 20_000 }).toBe(false);
      return [given, refused, next === shell];
    },
    expected: ["deadline", "channel-refused", false],
  },
  {
    title: "keeps streams open when sessions run out, and reconnects after the last stream closes",
    run: async (world, transport) => {
      const { node, access } = world.reach(transport, buildHostConfig(world, "single"));
      const stream = await node.dial({ kind: "tcp", host: "127.0.0.1", port: world.echo.port }, limits);
      const given = await getErrorKind(node.read(world.blocking, { ...limits, deadlineMs: 500 }));
      const refused = await getErrorKind(node.read("echo x", limits));
      const data = once(stream, "data");
      stream.write("still here");
      const echo = String((await data)[0]);
      const closed = once(stream, "close");
      stream.destroy();
      await closed;
      const refusedAgain = await getErrorKind(node.read("echo x", limits));
      access.retryNow(["node"]);
      return [given, refused, echo, refusedAgain, (await node.read("echo x", limits)).stdout];
    },
    expected: ["deadline", "channel-refused", "still here", "channel-refused", "x\n"],
  },
  {
    title: "reports the account and whether it is root",
    run: (_world, _transport, { node }) => {
      const state = node.state();
      return Promise.resolve(
        state.state === "ready" ? state.isRoot === (process.getuid?.() === 0) && state.account !== "" : state.state,
      );
    },
    expected: true,
  },
];
