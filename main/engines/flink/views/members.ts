import type { NamedMetric } from "../../../../contract/model/health";
import type { ObservedMetric } from "../../../../contract/model/metric";
import type { TopologyLayout } from "../../../../contract/model/topology";
import type { EngineMember } from "../../api/member";
import { createMetricWithValue, createMissingMetric } from "../../shared/views/metric-values";
import { listFigures } from "../../shared/views/metric-table";
import type { FlinkMember, FlinkSnapshot } from "../model/types";
import { applicationMetrics, jobManagerMetrics, taskManagerMetrics } from "./metrics";

export function listFlinkMembers(snapshot: FlinkSnapshot): readonly EngineMember[] {
  return snapshot.members.map((one) => ({
    member: one.member,
    node: one.node,
    role: buildRoleMetric(snapshot, one),
    figures: listMemberFigures(snapshot, one),
  }));
}

function buildRoleMetric({ yarn, leadership }: FlinkSnapshot, one: FlinkMember): ObservedMetric {
  const { memberState } = one;
  const { id } = (
    one.kind === "application"
      ? one.applications
      : one.kind === "jobmanager" && memberState.kind !== "stopped"
        ? one.answer
        : one.liveness
  ).evidence;
  // A ResourceManager that is down says nothing about the application as long as another one answers.
  if (one.kind === "application" && memberState.kind === "unseen" && yarn?.applications.kind === "value")
    return createMetricWithValue("flink/role.unseen", "text", id);
  if (memberState.kind !== "hung" && "reason" in memberState) return createMissingMetric(memberState.reason, id);
  if (one.kind === "jobmanager" && memberState.kind === "running" && leadership.kind === "unknown")
    return createMissingMetric(leadership.reason, one.election?.evidence.id ?? id);
  return createMetricWithValue(`flink/role.${memberState.kind}`, "text", id);
}

function listMemberFigures(snapshot: FlinkSnapshot, one: FlinkMember): readonly NamedMetric[] {
  if (one.kind === "application") return listFigures("flink", applicationMetrics, one, snapshot);
  if (one.kind === "taskmanager") return listFigures("flink", taskManagerMetrics, one, snapshot);
  return listFigures("flink", jobManagerMetrics, one, snapshot);
}

export function buildFlinkDiagram({ jobManagers, taskManagers, observers }: FlinkSnapshot): TopologyLayout {
  const groups = { JobManager: jobManagers, TaskManager: taskManagers, YARN: observers };
  return {
    figures: ["flink/figure.applicationState", "flink/figure.runningJobs", "flink/figure.usedSlots"],
    parts: Object.entries(groups)
      .filter(([, members]) => members.length > 0)
      .map(([title, members]) => ({ title, members: members.map(({ member }) => member), links: [] })),
  };
}
