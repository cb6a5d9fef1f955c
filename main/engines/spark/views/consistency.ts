import { type Message, createMessage } from "../../../../contract/i18n/message";
import type { ClusterConsistencyReport, ConsistencyDetailsTable } from "../../../../contract/model/consistency";
import type { ObservedMetric } from "../../../../contract/model/metric";
import { listActiveMasters } from "../../shared/daemons/masters";
import { findMountOfPath } from "../../shared/storage/mounts";
import { buildDetailTable } from "../../shared/views/detail-table";
import { checkMembersAgreeOnValue } from "../../shared/views/member-agreement";
import { createMetricWithValue, createMissingMetric, extractMetric } from "../../shared/views/metric-values";
import { getValue } from "../reading/probes";
import { formatStore } from "../reading/configuration";
import { type SparkMember, type SparkSnapshot, findMasterAt, findRegistration } from "../snapshot";
import { formatExecutor } from "./balance";

export function assessSparkConsistency(snapshot: SparkSnapshot): ClusterConsistencyReport {
  const { members, masters, leader } = snapshot;
  const workers = members.filter(({ kind, answer }) => kind === "worker" && answer.kind === "value");
  const nameLeader = (one: SparkMember): string | Message => {
    const address = getValue(one.readings.worker)?.master;
    if (address === "") return createMessage("spark/not-registered", { member: one.member });
    return address === undefined ? one.member : (findMasterAt(snapshot, one, address)?.member ?? address);
  };
  const isListed = (one: SparkMember): boolean =>
    one === leader || (findRegistration(snapshot, one.member)?.state ?? "DEAD") !== "DEAD";
  return {
    witnesses: [
      checkMembersAgreeOnValue("spark/claim.leader", [...listActiveMasters(members), ...workers], (one) =>
        extractMetric(one.answer, "text", () => nameLeader(one)),
      ),
      ...(leader?.kind === "master"
        ? [
            checkMembersAgreeOnValue("spark/claim.membership", [leader, ...workers], (one) =>
              extractMetric(leader.answer, "flag", () => isListed(one)),
            ),
          ]
        : []),
      ...(masters.length > 0 ? [checkMembersAgreeOnValue("spark/claim.store", masters, describeStore)] : []),
    ],
    tables: listTables(snapshot),
    maps: [],
  };
}

/** The same path on the local disks of two hosts is not the same store. */
function describeStore({ member, node, store, readings, answer }: SparkMember): ObservedMetric {
  const { id } = (readings.configuration ?? answer).evidence;
  if (store === null) return createMissingMetric(createMessage("spark/store-unread", { member }), id);
  const isLocal =
    store.mode !== "ZOOKEEPER" && findMountOfPath(getValue(readings.mounts) ?? [], store.directory)?.isRemote === false;
  return createMetricWithValue(`${formatStore(store)}${isLocal ? ` (${node})` : ""}`, "text", id);
}

function listTables({ leader, masters, workers, applications }: SparkSnapshot): ConsistencyDetailsTable[] {
  if (leader === null) return [];
  const from = leader.answer.evidence.id;
  const fromDrivers = leader.readings.reports?.evidence.id ?? from;
  const common = { complete: true, evidence: [from, fromDrivers] };
  const notReported = { none: createMessage("probe/not-told") };
  const optional = [
    buildDetailTable({
      ...common,
      name: "spark/table.streams",
      rows: applications.flatMap(({ label, report }) =>
        (report?.streams ?? []).map((of) => ({ subject: `${of.name} · ${label}`, from: fromDrivers, of })),
      ),
      columns: [
        ["spark/column.inputRate", "per-second", ({ inputRate }) => inputRate ?? notReported],
        ["spark/column.processingRate", "per-second", ({ processingRate }) => processingRate ?? notReported],
        ["spark/column.delay", "duration", ({ delayMs }) => delayMs ?? notReported],
        ["spark/column.waitingBatches", "count", ({ waitingBatches }) => waitingBatches ?? notReported],
      ],
    }),
    buildDetailTable({
      ...common,
      name: "spark/table.stages",
      rows: applications.flatMap(({ label, report }) =>
        report?.skew ? [{ subject: `${report.skew.stage} · ${label}`, from: fromDrivers, of: report.skew }] : [],
      ),
      columns: [
        ["spark/column.medianTime", "duration", ({ median }) => median.runMs],
        ["spark/column.slowest", "duration", ({ slowest }) => slowest.runMs],
        ["spark/column.slowestOn", "text", ({ slowest }) => formatExecutor(slowest)],
        ["spark/column.medianRecords", "count", ({ median }) => median.records],
        ["spark/column.largest", "count", ({ largest }) => largest.records],
        ["spark/column.largestOn", "text", ({ largest }) => formatExecutor(largest)],
      ],
    }),
  ];
  const workerTable = buildDetailTable({
    ...common,
    name: "spark/table.workers",
    rows: (workers ?? []).map((of) => ({ subject: of.member, from, of })),
    columns: [
      ["spark/column.state", "text", ({ state }) => state],
      ["spark/column.heard", "duration", ({ silentMs }) => silentMs],
      ["spark/column.cores", "count", ({ cores }) => cores],
      ["spark/column.memory", "bytes", ({ memoryBytes }) => memoryBytes],
    ],
  });
  const applicationTable = buildDetailTable({
    ...common,
    name: "spark/table.applications",
    rows: applications.map((of) => ({ subject: of.label, from, of })),
    columns: [
      ["spark/column.state", "text", ({ state }) => state],
      ["spark/column.user", "text", ({ user }) => user || notReported],
      ["spark/column.elapsed", "duration", ({ elapsedMs }) => elapsedMs],
      ["spark/column.cores", "count", ({ cores }) => cores ?? notReported],
      [
        "spark/column.executors",
        "count",
        ({ report, unreadReason }) =>
          report?.executors
            ? createMetricWithValue(report.executors.filter(({ isActive }) => isActive).length, "count", fromDrivers)
            : (unreadReason ?? notReported),
      ],
    ],
  });
  return [
    ...(masters.length > 0 ? [workerTable] : []),
    applicationTable,
    ...optional.filter(({ rows }) => rows.length > 0),
  ];
}
