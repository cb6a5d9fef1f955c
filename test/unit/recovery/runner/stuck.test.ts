import { expect, it } from "vitest";
import { createLeaseManager } from "../../../../main/recovery/runner/lease/lease";
import { createFakeClock } from "../../../support/fake-clock";
import { fakeCluster } from "../../../support/fake-service";

it("a run is refused if a killed command still holds a host, and the refusal names its process, age and owner", async () => {
  const clock = createFakeClock();
  const holder = { runId: "r1", operator: "ann", desktop: "desk", action: "fake/turn-all-on", cluster: "orders" };
  const stuck = { pid: 4711, name: "cp", ageMs: 300_000 };
  const leases = createLeaseManager({
    clock,
    ask: () => Promise.resolve({ kind: "other", id: "x", ageMs: 400_000, holder, stuck }),
    getUnreachableSince: () => null,
    newId: () => "mine",
    pause: clock.pause,
    every: () => () => undefined,
  });
  const reported = {
    code: "recovery/lease-stuck",
    facts: { node: "n1", pid: 4711, name: "cp", operator: "ann", desktop: "desk", cluster: "orders" },
  };
  // This also applies to this instance's own finished run, because the command's process is still alive.
  for (const isOver of [() => false, () => true]) {
    const taken = await leases.take(fakeCluster, ["n1"], { ...holder, runId: "r2" }, isOver);
    expect(taken).toMatchObject({ refused: reported });
  }
  const rival = await leases.rival(fakeCluster, { ...holder, runId: "r2" }, () => false);
  expect(rival).toMatchObject(reported);
  expect(Number(rival?.facts["since"])).toBe(clock.nowMs() - stuck.ageMs);
});

it.each([
  ["patch/run-command", ["n1"], true],
  ["patch/run-command", ["n1", "n2"], false],
  ["fake/failover", ["n1"], false],
])("while %s runs on n2, a run that needs %j may start: %s", async (action, needed, mayStart) => {
  const clock = createFakeClock();
  const holder = { runId: "r1", operator: "ann", desktop: "desk", action, cluster: "orders" };
  const rival = { kind: "other", id: "x", ageMs: 400_000, holder, stuck: null };
  const leases = createLeaseManager({
    clock,
    ask: (node) => Promise.resolve(node === "n2" ? rival : { kind: "held" }),
    getUnreachableSince: () => null,
    newId: () => "mine",
    pause: clock.pause,
    every: () => () => undefined,
  });
  const cluster = { ...fakeCluster, nodes: ["n1", "n2"].map((node) => ({ node, login: { host: node } })) };

  const taken = await leases.take(cluster, needed, { ...holder, runId: "r2", action: "fake/start" }, () => false);

  expect(taken.refused?.code ?? (await taken.confirm(clock.nowMs()))).toBe(mayStart ? null : "recovery/lease-held");
});
