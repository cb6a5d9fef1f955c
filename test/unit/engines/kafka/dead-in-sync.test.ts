import { expect, it } from "vitest";
import { kafka } from "../../../../main/engines/kafka";
import { listNonPreferredLeaders } from "../../../../main/engines/kafka/snapshot";
import { assessKafkaTolerance } from "../../../../main/engines/kafka/model/tolerance";
import { replayCase } from "../../../../tools/record/case";

const engine = kafka.open((opened) => opened);

/** Combines the dead broker of one recording with the metadata of another, as in the seconds before it is fenced. */
function killBroker(recording) {
  const dead = engine.reading
    .snapshot(replayCase(engine, "member-killed"))
    .servers.find(({ memberState }) => memberState.kind === "stopped");
  const { readings } = replayCase(engine, "member-killed").find((one) => one.memberConfig.member === dead.member);
  const members = replayCase(engine, recording).map((one) =>
    one.memberConfig.member === dead.member ? { ...one, readings } : one,
  );
  return { snapshot: engine.reading.snapshot(members), deadId: dead.nodeId };
}

it("does not count a dead broker that is still listed as in sync towards the fault tolerance", () => {
  const { snapshot, deadId } = killBroker("healthy");
  expect(snapshot.partitions.every(({ inSync }) => inSync.includes(deadId))).toBe(true);
  expect(assessKafkaTolerance(snapshot).map(({ object, tolerates }) => [object.code, tolerates])).toEqual(
    expect.arrayContaining([
      ["kafka/tolerance.writes", 0],
      ["kafka/tolerance.racks", 0],
    ]),
  );
});

it("does not hand partitions back to a dead preferred leader", () => {
  const snapshot = engine.reading.snapshot(replayCase(engine, "leaders-not-preferred"));
  const preferred = listNonPreferredLeaders(snapshot).map(({ replicas }) => replicas[0]);
  expect(preferred).not.toEqual([]);
  expect(listNonPreferredLeaders({ ...snapshot, gone: new Set(preferred) })).toEqual([]);
});
