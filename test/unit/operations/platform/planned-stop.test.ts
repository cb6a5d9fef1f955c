import { describe, expect, it } from "vitest";
import { getAlarmLevel } from "../../../../contract/logic/findings";
import { getStatusAtLastPoll } from "../../../../contract/logic/verdicts";
import type { Assessment } from "../../../../contract/model/assessment";
import type { PlannedStop } from "../../../../contract/model/platform";
import { buildTrayStatusSummary } from "../../../../main/reporting/alerts/attention";
import { catalogues } from "../../../../main/catalogue";
import { hdfs } from "../../../../main/engines/hdfs";
import { engines } from "../../../../tools/setup/all-engines";
import { zookeeper } from "../../../../main/engines/zookeeper";
import { buildClusterSummary } from "../../../../main/fleet/inventory/summary";
import { findServiceFault } from "../../../../main/monitor/problems/service-fault";
import { applyPollToStop, applyRunToStop } from "../../../../main/operations/platform/planned-stops";
import { rebuildProblems } from "../../../../tools/record/evaluate-case";
import { buildCaseCluster } from "../../../../tools/gallery/recorded-fleet";
import { editCase, listFindingLevels } from "../../../support/field-cases";

const minuteMs = 60_000;

const addPlannedStop = (assessment, stop) => rebuildProblems(assessment, { platform: { stop } });

function buildStop({ members }: Assessment): PlannedStop {
  const names = members.map(({ member }) => member);
  return { clusterId: "", operator: "ana", at: 0, endedAt: 1, members: names, savepoints: {} };
}

/** Applies polls, by their minute, to a stop of the whole cluster, and returns the level that each one shows. */
function listLevels(polls: Readonly<Record<number, Assessment>>, first?: PlannedStop): readonly string[] {
  let stop: PlannedStop | undefined = first ?? buildStop(healthy);
  return Object.entries(polls).map(([minute, polled]) => {
    const assessment = { ...polled, takenAt: Number(minute) * minuteMs };
    stop = stop && applyPollToStop(stop, assessment);
    return (stop === undefined ? assessment : addPlannedStop(assessment, stop)).level;
  });
}

const killMembers = (count: number): Assessment => {
  const cluster = editCase(zookeeper, "healthy");
  const followers = cluster
    .assess()
    .members.toSorted(
      (one, other) => Number(one.roleTraits?.includes("leads")) - Number(other.roleTraits?.includes("leads")),
    );
  for (const { member } of followers.slice(0, count)) cluster.kill(new RegExp(`^${member}$`));
  return cluster.assess();
};
const [healthy, oneDown, twoDown, stopped] = [killMembers(0), killMembers(1), killMembers(2), killMembers(3)];

const stoppable = engines.filter((engine) =>
  engine.open(({ recovery }) => recovery.actions.some(({ traits }) => traits?.includes("cluster-stop"))),
);

it.each(stoppable.map((engine) => [engine.id, engine] as const))(
  "a stopped %s cluster is calm, with Start",
  (id, engine) => {
    const polled = editCase(engine, id === "patroni" ? "all-stopped" : "healthy")
      .kill(/./)
      .assess();
    const shown = { ...addPlannedStop(polled, buildStop(polled)), staleAfterMs: minuteMs };
    const row = buildClusterSummary(buildCaseCluster(`${id}/healthy`), shown, null);
    expect(listFindingLevels(shown)).toEqual(["watch platform/PlannedStop"]);
    expect(getAlarmLevel(shown)).toBe("watch");
    expect(getStatusAtLastPoll(shown)).toEqual({ health: "watch", balance: "unknown", consistency: "unknown" });
    expect(shown.recoveries.find(({ action }) => action === `${id}/start-cluster`)?.answers).toContain(
      "platform/PlannedStop",
    );
    expect(buildTrayStatusSummary([row], shown.takenAt, catalogues.en, "en")).toMatchObject({
      count: 0,
      title: "Evenkeel: 1 cluster stopped as planned",
    });
    expect(applyPollToStop(buildStop(polled), polled)).toEqual(buildStop(polled));
    // The gate of a platform's start must still see that the cluster does not serve.
    expect(findServiceFault(shown)).toBeDefined();
  },
);

describe("a planned stop", () => {
  it("lasts while nothing runs, and hides no outage once the cluster has run again", () => {
    expect(listLevels({ 1: stopped, 900: stopped, 901: healthy, 902: stopped })).toEqual([
      "watch",
      "watch",
      "ok",
      "critical",
    ]);
  });

  it("gives servers that start at boot ten minutes to serve", () => {
    expect(listLevels({ 1: stopped, 2: twoDown, 11: twoDown, 13: twoDown })).toEqual([
      "watch",
      "watch",
      "watch",
      "critical",
    ]);
  });

  it("keeps a server that is left stopped calm, but not the failure of another", () => {
    expect(listLevels({ 1: oneDown, 2: twoDown })).toEqual(["watch", "critical"]);
  });

  it.each([
    ["done", ["watch", "critical"]],
    ["failed", ["critical", "critical"]],
  ])("after a start that is %s", (state, levels) => {
    const run = { traits: ["cluster-start"], state, acknowledgement: null, approvedAt: 2, endedAt: minuteMs };
    expect(listLevels({ 2: twoDown, 7: twoDown }, applyRunToStop(buildStop(healthy), run as never))).toEqual(levels);
  });

  it("is an outage of its own for a dependent cluster that it did not include", () => {
    const required = [addPlannedStop(stopped, buildStop(stopped))];
    const [cause] = rebuildProblems(editCase(hdfs, "both-standby").assess(), {
      platform: { required, dependentNames: [] },
    }).findings;
    expect(cause).toMatchObject({ code: "platform/DependencyStopped", level: "critical", facts: { operator: "ana" } });
  });
});
