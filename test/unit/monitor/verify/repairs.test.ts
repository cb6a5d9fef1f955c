import { expect, it } from "vitest";
import { listRepairs } from "../../../../contract/logic/repairs";
import { attachKnownDifferences } from "../../../../main/engines/shared/verify/known-differences";
import { getCaseEngine } from "../../../../tools/gallery/recorded-fleet";
import { replayCase } from "../../../../tools/record/case";
import { assessMembers } from "../../../../tools/record/evaluate-case";

/** Assesses a recording in which one copy is known to differ, and returns its repair or what stands in the way. */
function describeRepair(id, caseName, difference, change = (member) => member) {
  const data = [{ unit: "t", peers: ["other"], wasLeader: false, lacksMajority: false, foundAt: 0, ...difference }];
  return getCaseEngine(`${id}/${caseName}`).open((engine) => {
    const members = replayCase(engine, caseName).map(change);
    const snapshot = (read) => attachKnownDifferences(engine.reading.snapshot(read), { data });
    const [{ plan, advice }] = listRepairs(
      assessMembers({ ...engine, reading: { ...engine.reading, snapshot } }, id, members),
    );
    return plan === null ? advice.at(-1).code : `${plan.action} ${plan.target}`;
  });
}

it.each([
  ["postgresql", "healthy", { member: "pg-2" }, "postgresql/rebuild-from-primary pg-2"],
  ["postgresql", "healthy", { member: "pg-1", wasLeader: true, peers: ["pg-2", "pg-3"] }, "verify/repair.leader"],
  ["redis-cluster", "healthy", { member: "r5" }, "redis-cluster/rebuild-from-master r5"],
  ["redis-replication", "healthy", { member: "g2" }, "redis-replication/rebuild-from-master g2"],
  ["kafka", "healthy", { member: "k2" }, "verify/repair.no-plan"],
])("%s, %s: an odd copy %j is answered with %s", (id, caseName, difference, expected) => {
  expect(describeRepair(id, caseName, difference)).toBe(expected);
});

it("repairs the Cassandra keyspace that differs", () => {
  const { keyspaces, ringMembers } = getCaseEngine("cassandra/healthy").open((engine) =>
    engine.reading.snapshot(replayCase(engine, "healthy")),
  );
  const unit = keyspaces.findLast(({ isOwn }) => !isOwn).name;
  expect(describeRepair("cassandra", "healthy", { member: ringMembers[0].node.member, unit })).toBe(
    `cassandra/repair-keyspace ${unit}`,
  );
});

it("refuses to rebuild a Redis replica without which the master would refuse writes", () => {
  const needBothReplicas = ({ readings, ...member }) => ({
    ...member,
    readings: { ...readings, replicasNeeded: { ...readings.replicasNeeded, value: 2 } },
  });
  expect(describeRepair("redis-replication", "healthy", { member: "g2" }, needBothReplicas)).toBe(
    "redis-replication/rebuild.stops-writes",
  );
});
