import { expect, it } from "vitest";
import { describeReplicaOffset } from "../../../../main/engines/api/data-position";
import { findEngineById } from "../../../../main/engines/registry";
import { createCatchUpCheck } from "../../../../main/engines/shared/safety/catch-up";
import { observeRecording } from "../../../../tools/record/recorded-patch";

const at = (sourceOffset, replicaOffset, source = "a") => [
  describeReplicaOffset({ member: "b", source }, sourceOffset, replicaOffset),
];

it("a replica has caught up when it has what its source had at first, however busy that is", () => {
  const findBehind = createCatchUpCheck();
  const polls = [at(100, 10), at(200, null), at(300, 99), at(400, 100), at(900, 500, "c")];
  expect(polls.map((poll) => findBehind(poll) !== null)).toEqual([true, true, true, false, true]);
});

it.each(["postgresql", "patroni", "mysql", "redis-replication", "redis-sentinel", "redis-cluster"])(
  "%s gives the position of every replica of a healthy cluster",
  (id) => {
    const { engine, snapshot, assessment } = observeRecording(findEngineById(id), "healthy");
    const replicas = assessment.members.filter(({ roleTraits }) => roleTraits?.includes("replica"));
    expect(replicas).not.toEqual([]);
    expect(engine.model.listReplicaPositions(snapshot).map(({ member }) => member)).toEqual(
      replicas.map(({ member }) => member),
    );
  },
);
