import { createMessage } from "../../../../contract/i18n/message";
import type { ClusterLoadDistribution } from "../../../../contract/model/balance";
import {
  createMetricWithValue,
  createMissingMetric,
  createNotApplicableMetric,
} from "../../shared/views/metric-values";
import { computeDistributionAcrossMembers } from "../../shared/views/shares";
import { getDetailValue } from "../../shared/rest/details";
import type { FlinkSnapshot } from "../model/types";
import { findHarmfulSkew, maxSubtaskSkew } from "../model/ongoing";
import { listActiveJobs, listRegistrations, nameRegistration } from "../snapshot";

export function assessFlinkBalance(snapshot: FlinkSnapshot): readonly ClusterLoadDistribution[] {
  return [assessSlots(snapshot), ...assessSubtasks(snapshot)];
}

/** Uneven slots are never flagged, because by default Flink fills one TaskManager before it uses the next. */
function assessSlots(snapshot: FlinkSnapshot): ClusterLoadDistribution {
  const { report, reportEvidence } = snapshot;
  const shares = (listRegistrations(snapshot) ?? []).map((one) => ({
    member: nameRegistration(snapshot, one),
    amount: createMetricWithValue(one.slots - one.freeSlots, "count", reportEvidence),
  }));
  const list = report.kind === "value" ? report.value.taskManagers : report;
  const amount =
    list.kind === "value"
      ? createNotApplicableMetric(createMessage("flink/table.taskManagers.empty"), reportEvidence)
      : createMissingMetric(list.reason, reportEvidence);
  const sorted = shares.sort((one, other) => one.member.localeCompare(other.member));
  return computeDistributionAcrossMembers(
    "flink/balance.slots",
    "count",
    sorted.length > 0 ? sorted : [{ member: "TaskManagers", amount }],
    (one) => one.amount,
  );
}

/** Skew is flagged only if the busiest subtask is near its limit, because it costs nothing until then. */
function assessSubtasks(snapshot: FlinkSnapshot): readonly ClusterLoadDistribution[] {
  const rates = getDetailValue(snapshot.report)?.subtaskRates ?? null;
  const job = listActiveJobs(snapshot).find(({ id }) => id === rates?.jobId);
  const vertex = job && getDetailValue(job.graph)?.vertices.find(({ id }) => id === rates?.vertexId);
  if (rates === null || job === undefined || vertex === undefined) return [];
  const shares = rates.perSecond.map((rate, at) => ({
    member: `#${at} ${job.name}: ${vertex.name}`,
    amount:
      rate === null
        ? createMissingMetric(createMessage("flink/metrics-pending"), snapshot.reportEvidence)
        : createMetricWithValue(rate, "per-second", snapshot.reportEvidence),
  }));
  const tolerance = findHarmfulSkew(job)?.vertex.id === vertex.id ? maxSubtaskSkew : null;
  return [
    computeDistributionAcrossMembers("flink/balance.subtasks", "per-second", shares, ({ amount }) => amount, {
      tolerance,
    }),
  ];
}
