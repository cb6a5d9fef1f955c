import { expect, it } from "vitest";
import { chooseFailover, listFailovers } from "../../../../contract/logic/failover-choice";
import { listRootCauseFindings } from "../../../../contract/logic/findings";
import { selectTopSuggestedActions } from "../../../../contract/logic/suggested-actions";
import { listCaseNames } from "../../../../tools/record/case";
import { assessAltered } from "../../../support/altered";

/** Assesses a recording as if the peers had confirmed the loss of every host that does not answer. */
function assessAsLost(engine, name) {
  const { findings, recoveries } = assessAltered(engine, name, (raw) => raw);
  return { recoveries, findings: findings.map((one) => (one.mayBeCritical ? { ...one, isCorroborated: true } : one)) };
}

function findOfferedFailover({ findings, recoveries }) {
  const failovers = listFailovers(recoveries).map(({ action }) => action);
  return listRootCauseFindings(findings)
    .flatMap((one) => selectTopSuggestedActions(one, findings, recoveries))
    .find(({ action, objections }) => failovers.includes(action) && objections.length === 0)?.action;
}

it.each(["postgresql", "patroni", "mysql", "redis-replication", "redis-cluster", "hdfs"])(
  "%s: failover plans what status and the window offer, in every recording",
  (engine) => {
    const outages = listCaseNames(engine)
      .map((name) => assessAsLost(engine, name))
      .filter(findOfferedFailover);
    expect(outages).not.toEqual([]);
    expect(outages.map((seen) => chooseFailover(seen).action)).toEqual(outages.map(findOfferedFailover));
  },
);

it("a healthy cluster gets the objections of the ordinary failover", () => {
  expect(chooseFailover(assessAsLost("postgresql", "healthy")).action).toBe("postgresql/failover");
});
