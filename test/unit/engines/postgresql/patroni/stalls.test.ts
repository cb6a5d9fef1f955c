import { expect, it } from "vitest";
import { patroni } from "../../../../../main/engines/postgresql/patroni";
import { patroniConditionChecks } from "../../../../../main/engines/postgresql/patroni/recovery/conditions";
import { getWalPosition } from "../../../../../main/engines/postgresql/patroni/snapshot";
import { replacePlaceholders } from "../../../../../main/recovery/runner/execute/placeholders";
import { replayCase } from "../../../../../tools/record/case";
import type { UntypedValue } from "../../../../support/field-cases";

const engine: UntypedValue = patroni.open((opened) => opened);
const healthy: UntypedValue[] = [...replayCase(engine, "healthy")];
const { members } = engine.reading.snapshot(healthy);
const leader = members.find(({ memberState }) => memberState.kind === "leader");
const replica = members.find(({ memberState }) => memberState.kind === "replica");

/** Returns the healthy cluster with other values for some probes, by member, in this poll and the previous one. */
function buildSnapshot(now, before = now) {
  const apply = (readings, values = {}) => ({
    ...readings,
    ...Object.fromEntries(
      Object.entries(values).map(([name, value]) => [
        name,
        { kind: "value", value, evidence: readings[name].evidence },
      ]),
    ),
  });
  return engine.reading.snapshot(
    healthy.map((one) => ({
      ...one,
      readings: apply(one.readings, now[one.memberConfig.member]),
      previous: apply(one.previous, before[one.memberConfig.member]),
    })),
  );
}

const detect = (name, snapshot) =>
  engine.health.rules
    .find(({ code }) => code === `patroni/${name}`)
    .find(snapshot)
    .map(({ facts }) => facts);

it("reports commits that wait for a synchronous replica in two polls in a row", () => {
  const waiting = (commitWaitCount) => ({
    [leader.member]: { server: { busyPids: [], isInRecovery: false, commitWaitCount } },
  });
  expect(detect("CommitsWaiting", buildSnapshot(waiting(3), waiting(2)))).toEqual([
    { member: leader.member, waiting: 2 },
  ]);
  expect(detect("CommitsWaiting", buildSnapshot(waiting(1), waiting(0)))).toEqual([]);
});

it("reports a streaming replica that lacks WAL and has heard nothing for ten seconds", () => {
  const detectSilence = (receiverIdleMs, missingBytes) => {
    const flushBytes = replica.status.value.receivedBytes + missingBytes;
    const snapshot = buildSnapshot({
      [leader.member]: { server: { busyPids: [], isInRecovery: false, flushBytes } },
      [replica.member]: { server: { busyPids: [], isInRecovery: true, receiverIdleMs } },
    });
    return detect("StandbySilent", snapshot);
  };
  expect(detectSilence(12_000, 64)).toEqual([
    { member: replica.member, upstream: leader.member, silentMs: 12_000, bytes: 64 },
  ]);
  expect([detectSilence(12_000, 0), detectSilence(2_000, 64), detectSilence(null, 64)]).toEqual([[], [], []]);
});

it("does not count a silent replica as a successor", () => {
  const other = members.find((one) => one !== leader && one !== replica);
  const countSuccessors = (receiverIdleMs) => {
    const flushBytes = replica.status.value.receivedBytes + 64;
    const snapshot = buildSnapshot({
      [other.member]: { server: { busyPids: [], isInRecovery: true, receiverIdleMs: 0 } },
      [leader.member]: { server: { busyPids: [], isInRecovery: false, flushBytes } },
      [replica.member]: { server: { busyPids: [], isInRecovery: true, receiverIdleMs } },
    });
    return engine.model.tolerance(snapshot)[0].tolerates;
  };
  expect([countSuccessors(2_000), countSuccessors(12_000)]).toEqual([2, 1]);
});

it("names the unlogged tables, and the logical slots that the new leader lacks", () => {
  const slot = (name) => ({ name, kind: "logical", walStatus: "reserved" });
  const snapshot = buildSnapshot({
    [leader.member]: { unlogged: ["shop"], slots: [slot("feed"), slot("permanent")] },
    [replica.member]: { unlogged: ["shop"], slots: [slot("permanent")] },
  });
  const listWarnings = (name) =>
    engine.recovery.actions.find(({ action }) => action === `patroni/${name}`).plan(snapshot, replica.member).warnings;
  expect(listWarnings("switchover")).toContainEqual(
    expect.objectContaining({
      code: "patroni/warning.logical-slots-stay",
      facts: { slots: "feed", primary: leader.member, target: replica.member },
    }),
  );
  for (const name of ["switchover", "failover"])
    expect(listWarnings(name).map(({ code }) => code)).toContain("patroni/warning.unlogged-tables");
});

it("refuses a switchover to a replica that receives nothing, or that commits are waiting for", () => {
  const listBlockers = (snapshot) =>
    engine.recovery.actions
      .find(({ action }) => action === "patroni/switchover")
      .targets(snapshot)
      .find(({ target }) => target === replica.member)
      .blockers.map(({ code }) => code);
  const withSilence = (receiverIdleMs) =>
    buildSnapshot({
      [leader.member]: {
        server: { busyPids: [], isInRecovery: false, flushBytes: replica.status.value.receivedBytes + 64 },
      },
      [replica.member]: { server: { busyPids: [], isInRecovery: true, receiverIdleMs } },
    });
  expect(listBlockers(withSilence(2_000))).toEqual([]);
  expect(listBlockers(withSilence(12_000))).toEqual(["patroni/replication-stalled"]);

  const waiting = buildSnapshot({
    [leader.member]: { server: { busyPids: [], isInRecovery: false, commitWaitCount: 2 } },
    [replica.member]: { server: { busyPids: [], isInRecovery: true, receiverIdleMs: 0 } },
  });
  expect(listBlockers(waiting)).toEqual([]);
  const synchronous = waiting.members.map((one) =>
    one.member === replica.member ? { ...one, listed: { ...one.listed, role: "sync_standby" } } : one,
  );
  expect(listBlockers({ ...waiting, members: synchronous })).toEqual(["patroni/replication-stalled"]);
});

it("sends a switchover only after the replica has received a position that was read during the run", () => {
  const planSteps = (snapshot) =>
    engine.recovery.actions.find(({ action }) => action === "patroni/switchover").plan(snapshot, replica.member).steps;
  const acknowledging = (...positions) =>
    buildSnapshot({
      [leader.member]: { server: { busyPids: [], isInRecovery: false, acknowledgedBytes: new Map(positions) } },
    });
  const snapshot = acknowledging();
  const [test, switchover] = planSteps(snapshot);
  const receivedBytes = getWalPosition(replica.status.value);
  const checkAfter = (position, now = snapshot) => {
    const { value } = test.effect.readResult(JSON.stringify([{ txid_current: "741", position: String(position) }]));
    const [condition] = replacePlaceholders(switchover.awaited, new Map([[test.effect.yields, value]]));
    return patroniConditionChecks[condition.code](now, condition.facts)?.code;
  };
  expect(checkAfter(receivedBytes)).toBeUndefined();
  expect(checkAfter(receivedBytes + 1)).toBe("patroni/replication-stalled");
  expect(checkAfter(receivedBytes, acknowledging([replica.name, receivedBytes]))).toBeUndefined();
  expect(checkAfter(receivedBytes, acknowledging([replica.name, 1]))).toBe("patroni/replication-stalled");
  expect(test.effect.readResult("")).toBeNull();

  const failed = { kind: "failed", reason: { code: "probe/timeout", facts: {} } };
  const withoutSql = { ...snapshot, members: snapshot.members.map((one) => ({ ...one, server: failed })) };
  expect(planSteps(withoutSql)[0].effect).toMatchObject({ kind: "http", method: "GET", yields: test.effect.yields });
});
