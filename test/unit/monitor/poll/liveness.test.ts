import { afterEach, beforeEach, expect, it, vi } from "vitest";
import { engines } from "../../../../tools/setup/all-engines";
import { buildMemberConfig } from "../../../../main/fleet/inventory/gather";
import { startLivenessMonitor } from "../../../../main/monitor/poll/liveness";
import { buildLivenessProbes } from "../../../../main/remote/probe/liveness-probes";

beforeEach(() => void vi.useFakeTimers());
afterEach(() => void vi.useRealTimers());

const hangs = () => new Promise(() => undefined);

function startWatch() {
  const [now, soon] = [[], []];
  const watch = startLivenessMonitor({ pollNow: (id) => now.push(id), pollSoon: (id) => soon.push(id) });
  const arm = (clusterId, answer, count = 1) => {
    const send = vi.fn(answer);
    watch.arm(
      clusterId,
      Array.from({ length: count }, () => ({ node: "n1", send })),
    );
    return send;
  };
  return { watch, arm, now, soon };
}

it("polls only the cluster with the hung member, among 2,000 members, within eight seconds of the hang", async () => {
  const { arm, now, soon } = startWatch();
  let isHung = false;
  for (let at = 0; at < 333; at += 1) arm(`c${at}`, () => Promise.resolve(true), 6);
  const send = arm("last", () => (isHung ? hangs() : Promise.resolve(true)));
  await vi.advanceTimersByTimeAsync(60_000);
  for (const sent = send.mock.calls.length; send.mock.calls.length === sent;) await vi.advanceTimersByTimeAsync(100);
  expect(now).toEqual([]);
  isHung = true;
  await vi.advanceTimersByTimeAsync(8_000);
  expect([now, soon]).toEqual([["last"], []]);
});

it("sends nothing to a cluster that is polled at the default interval", async () => {
  const { arm } = startWatch();
  for (let poll = 0; poll < 5; poll += 1) {
    const send = arm("orders", hangs);
    await vi.advanceTimersByTimeAsync(5_000);
    expect(send).not.toHaveBeenCalled();
  }
});

it("leaves most clusters to the polling budget if all are late at once", async () => {
  const { arm, now, soon } = startWatch();
  for (let at = 0; at < 100; at += 1) arm(`c${at}`, hangs);
  await vi.advanceTimersByTimeAsync(60_000);
  expect([now.length, soon.length]).toEqual([8, 92]);
});

it("polls at once after a lost connection only if the member no longer answers", async () => {
  const { watch, arm, now } = startWatch();
  arm("alive", () => Promise.resolve(true));
  arm("dead", () => Promise.resolve(false));
  expect([watch.checkNow("alive", "n1"), watch.checkNow("dead", "n1"), watch.checkNow("dead", "n2")]).toEqual([
    true,
    true,
    false,
  ]);
  await vi.advanceTimersByTimeAsync(0);
  expect(now).toEqual(["dead"]);
});

it("ignores a check that fails after a poll has started", async () => {
  const { watch, arm, now } = startWatch();
  arm("orders", () => Promise.resolve(false));
  watch.checkNow("orders", "n1");
  watch.disarm("orders");
  await vi.advanceTimersByTimeAsync(60_000);
  expect(now).toEqual([]);
});

it("has a check for every engine that goes to the service and runs nothing on its host", () => {
  const kinds = engines.map((one) =>
    one.open((engine) => {
      const required = Object.entries(engine.settings).filter(([, field]) => field.default === null);
      const settings = Object.fromEntries(required.map(([name, { kind }]) => [name, kind === "text" ? "x" : 1]));
      const probes = engine.reading.probes(buildMemberConfig(engine, { member: "m", node: "n", settings }));
      return [engine.id, Object.values(buildLivenessProbes(probes)).map(({ ask }) => ask.kind)];
    }),
  );
  expect(Object.fromEntries(kinds)).toMatchObject({
    patroni: ["http", "postgres"],
    postgresql: ["postgres"],
    mysql: ["mysql"],
    etcd: ["http"],
    kafka: ["kafka"],
    hdfs: ["http"],
    yarn: ["http"],
    cassandra: ["cql"],
    zookeeper: ["words"],
    elasticsearch: ["http"],
    "redis-cluster": ["redis"],
    "redis-sentinel": ["redis"],
    "redis-replication": ["redis"],
  });
});

it.each([
  [[true, true], 6],
  [[true, false], 9],
])("checks a cluster less often only if the polls of all its services time out soon: %j", async (flags, count) => {
  const { watch } = startWatch();
  const send = vi.fn(() => Promise.resolve(true));
  watch.arm(
    "orders",
    flags.map((timesOutSoon) => ({ node: "n1", send, timesOutSoon })),
  );
  await vi.advanceTimersByTimeAsync(60_000);
  expect(send).toHaveBeenCalledTimes(2 * count);
});
