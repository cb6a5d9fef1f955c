import { expect, it } from "vitest";
import { runCommandAtMostOnce } from "../../../../main/recovery/runner/execute/perform-durably";
import type { DetachedCommandState, HostSshClient } from "../../../../main/remote/ssh/access";
import { createFakeClock } from "../../../support/fake-clock";

it("a Java tool's error is quoted with its message but without the stack trace", async () => {
  // nodetool of Cassandra 5.0.9
  const output = `error: Node /198.18.1.133:7000 is alive and owns this ID. Use decommission command to remove it from the ring
-- StackTrace --
java.lang.UnsupportedOperationException: Node /198.18.1.133:7000 is alive and owns this ID. Use decommission command to remove it from the ring
\tat org.apache.cassandra.service.StorageService.removeNode(StorageService.java:5700)
\tat java.base/java.lang.Thread.run(Thread.java:840)
`;
  const access = {
    node: "cs1",
    runDurably: () =>
      Promise.resolve({ kind: "done", ending: { kind: "exited", code: 2 }, by: "itself", output, droppedBytes: 0 }),
  } as Partial<HostSshClient> as HostSshClient;
  const ended = await runCommandAtMostOnce(
    { access, clock: createFakeClock(), retryNow: () => undefined },
    "r.0",
    { argv: ["x"] },
    1,
  );
  expect(ended).toMatchObject({
    kind: "answered",
    problem: {
      code: "probe/exit-code",
      facts: { said: expect.stringMatching(/^java\.lang\.UnsupportedOperationException: Node .* is alive/) as string },
    },
  });
});

const exited = (code: number): DetachedCommandState & { kind: "done" } => ({
  kind: "done",
  ending: { kind: "exited", code },
  by: "itself",
  output: "",
  droppedBytes: 0,
});
const dead = (isRebooted: boolean): DetachedCommandState => ({ kind: "dead", isRebooted, output: "" });

it.each<[string, DetachedCommandState[], object]>([
  [
    "finishes when its host reports a new boot",
    [exited(0), { kind: "unseen" }, { ...exited(0), isRebooted: true }],
    { problem: null },
  ],
  ["is still awaited if it killed its own supervisor process", [dead(false), dead(true)], { problem: null }],
  ["fails at once if the command fails", [exited(1)], { problem: { code: "probe/exit-without-output" } }],
  [
    "is in doubt if its host never went down",
    [exited(0), exited(0)],
    { kind: "unknown", reason: { code: "recovery/not-rebooted" } },
  ],
])("a reboot %s", async (_, states, wanted) => {
  const next = (): Promise<DetachedCommandState> => Promise.resolve(states.shift() ?? { kind: "unseen" });
  const state = () => ({ state: "connecting" });
  const fakeAccess = { node: "e1", runDurably: next, reattach: next, state } as Partial<HostSshClient> as HostSshClient;
  const clock = { ...createFakeClock(), monotonicMs: () => (states.length > 0 ? 0 : Infinity) };
  const parts = { access: fakeAccess, clock, retryNow: () => undefined, reboots: true } as const;
  expect([await runCommandAtMostOnce(parts, "r.0", { argv: ["reboot"] }, 1), states]).toMatchObject([wanted, []]);
});
