import { afterEach, beforeEach, expect, it, vi } from "vitest";
import { createPeerReachabilityCheck } from "../../../../main/monitor/poll/peer-check";
import { SshError } from "../../../../main/remote/ssh/ssh-error";

beforeEach(() => void vi.useFakeTimers());
afterEach(() => void vi.useRealTimers());

const never = () => new Promise(() => undefined);
const after = (ms, value?) => new Promise((resolve) => setTimeout(resolve, ms, value));
const stream = { destroy: () => undefined };
const fails = (problem) => () => Promise.reject(new SshError("dial-refused", "p2", { problem }));

/** Creates a check for a primary p1 that does not answer this computer, and whose standbys dial it as given. */
function createScene({
  p2 = never,
  p3 = p2,
  roundTripMs = 1,
  primaryMs = 3_600_000,
  isRecovering = false,
  isTestHarmful,
} = {}) {
  const dials = { p2: vi.fn(p2), p3: vi.fn(p3) };
  let primary = { state: "ready" };
  const access = {
    node: (node) =>
      node === "p1"
        ? { state: () => primary, read: () => after(primaryMs) }
        : { state: () => ({ state: "ready" }), read: () => after(roundTripMs), dial: dials[node] },
    abandon: (_, error) => (primary = { state: "broken", error }),
    retryNow: vi.fn(),
  };
  const check = createPeerReachabilityCheck({ access, isRecovering: () => isRecovering, getSshPort: () => 22 });
  check.note(
    ["p2", "p3"].map((from) => ({
      from,
      to: "p1",
      isTestHarmful,
      target: { kind: "tcp", host: "10.0.0.1", port: 5432 },
    })),
  );
  const poll = async (polled = never()) => {
    await Promise.all([check.run(polled), vi.advanceTimersByTimeAsync(30_000)]);
    return check.verdict();
  };
  return { poll, dials, access, getError: () => primary.error };
}

it.each([never, fails("No route to host")])("needs two polls in which no peer reaches the host (%#)", async (p2) => {
  const { poll, getError } = createScene({ p2 });
  expect([await poll(), await poll()]).toEqual(["suspected", "confirmed"]);
  expect(getError().sentence).toEqual({ code: "ssh/lost-to-peers", facts: { node: "p1", peers: "p2, p3" } });
});

it.each([
  ["one peer reaches it", { p3: () => after(1, stream) }],
  ["only its service port is closed", { p2: ({ port }) => (port === 22 ? after(1, stream) : never()) }],
  ["it refuses the connection", { p2: fails("Connection refused") }],
  ["sshd does not allow the connection", { p2: fails("open failed") }],
  ["every link is slow", { roundTripMs: 4_000, p2: () => after(4_000, stream) }],
  ["it answers this computer late", { primaryMs: 2_500 }],
  ["a recovery is under way", { isRecovering: true }],
])("keeps the connection if %s", async (_, options) => {
  const { poll, getError } = createScene(options);
  expect([await poll(), await poll(), getError()]).toEqual(["none", "none", undefined]);
});

it("dials nothing during a poll that is quick, or slow on a host that answers", async () => {
  const { poll, dials } = createScene({ primaryMs: 100 });
  await poll(after(100));
  await poll();
  expect(dials.p2).not.toHaveBeenCalled();
});

it("leaves the SSH port alone if the service port answers", async () => {
  const { poll, dials } = createScene({ p2: () => after(1, stream) });
  await poll();
  expect(dials.p2.mock.calls.map(([{ port }]) => port)).toEqual([5432]);
});

it("makes a harmful test to find a lost host, but does not repeat it while only SSH is cut off", async () => {
  const lost = createScene({ isTestHarmful: true });
  expect([await lost.poll(), await lost.poll()]).toEqual(["suspected", "confirmed"]);

  const { poll, dials, access } = createScene({ p2: () => after(1, stream), isTestHarmful: true });
  access.abandon("p1", new SshError("silent", "p1", {}));
  expect(await poll()).toBe("none");
  expect(dials.p2).not.toHaveBeenCalled();
});

it("reconnects without backoff once a peer reaches the host again", async () => {
  let dial = never;
  const { poll, access } = createScene({ p2: () => dial() });
  await poll();
  await poll();
  dial = fails("Connection refused");
  expect(await poll()).toBe("none");
  expect(access.retryNow).toHaveBeenCalledWith(["p1"]);
});

it.each([
  ["suspected", [], never],
  ["none", ["p1"], () => after(1, stream)],
])("tests a host whose first login is still under way, once that has failed (%s)", async (verdict, reached, dial) => {
  let primary = { state: "connecting" };
  const ready = async () => {
    await after(5_000);
    primary = { state: "broken", error: new SshError("silent", "p1") };
    throw primary.error;
  };
  const peer = { state: () => ({ state: "ready" }), read: () => after(1), dial };
  const access = { node: (node) => (node === "p1" ? { state: () => primary, ready } : peer), abandon: vi.fn() };
  const check = createPeerReachabilityCheck({ access, isRecovering: () => false });
  check.note([{ from: "p2", to: "p1", target: { kind: "tcp", host: "10.0.0.1", port: 5432 } }]);
  await Promise.all([check.runForNewLinks(), vi.advanceTimersByTimeAsync(30_000)]);
  expect([check.verdict(), check.listReachedByPeers()]).toEqual([verdict, reached]);
});
