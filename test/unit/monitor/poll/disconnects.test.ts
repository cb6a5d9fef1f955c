import { PassThrough } from "node:stream";
import { expect, it } from "vitest";
import type { RedisCall } from "../../../../main/remote/probe/probe";
import { watchDisconnects } from "../../../../main/remote/probe/wire/disconnects";
import type { HostSshClient } from "../../../../main/remote/ssh/access";

it("a service's idle timeout triggers only one poll, and a disconnect at a different time triggers another", async () => {
  const target = { kind: "tcp", host: "127.0.0.1", port: 6379 } as const;
  const call: RedisCall = { kind: "redis", login: { target, user: "" }, command: ["PING"] };
  const fakeNode = { node: "a", dial: () => Promise.resolve(new PassThrough()) } as unknown as HostSshClient;
  let nowMs = 0;
  const reported: number[] = [];
  const received = watchDisconnects(
    () => reported.push(nowMs),
    () => nowMs,
  );
  for (const idleMs of [60_000, 61_000, 60_000, 25_000, 10, 1_000]) {
    const stream = await received(fakeNode, call).dial(target, { deadlineMs: 1 });
    nowMs += idleMs;
    stream.emit("end");
  }
  expect(reported).toEqual([60_000, 206_000, 206_010, 207_010]);
});
