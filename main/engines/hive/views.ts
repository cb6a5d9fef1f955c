import { createMessage } from "../../../contract/i18n/message";
import { groupBy } from "../../../contract/logic/lists";
import type { ClusterLoadDistribution } from "../../../contract/model/balance";
import type { ClusterConsistencyReport, ConsistencyDetailsTable } from "../../../contract/model/consistency";
import type { ObservedMetric } from "../../../contract/model/metric";
import type { EngineMember } from "../api/member";
import { buildDetailTable } from "../shared/views/detail-table";
import { checkMembersAgreeOnValue } from "../shared/views/member-agreement";
import {
  createMetricWithValue,
  createMissingMetric,
  createNotApplicableMetric,
  extractMetric,
} from "../shared/views/metric-values";
import { buildRoleMetric } from "../shared/views/role-metric";
import { computeDistributionAcrossMembers } from "../shared/views/shares";
import { isFailed } from "./health";
import { serviceNames } from "./settings";
import { listOfKind, type Daemon, type HiveSnapshot, type TimedCompaction } from "./snapshot";

export function listHiveMembers({ daemons }: HiveSnapshot): readonly EngineMember[] {
  return daemons.map((daemon) => {
    const { member, node, kind, answer, failure } = daemon;
    const figures = {
      service: createMetricWithValue(serviceNames[kind], "text", answer.evidence.id),
      responseTime: readRequest(daemon, "duration", () => answer.evidence.tookMs),
      connections: measureConnections(daemon),
      ...(kind === "hiveserver2" && {
        heap: measureHeap(daemon),
        version: readRequest(daemon, "text", ({ version }) => version),
      }),
    };
    return {
      member,
      node,
      role:
        failure === null
          ? buildRoleMetric("hive", daemon, answer)
          : createMetricWithValue("hive/role.failing", "text", answer.evidence.id),
      figures: Object.entries(figures).map(([name, figure]) => ({ name: `hive/figure.${name}`, figure })),
    };
  });
}

function readRequest(
  { readings: { request }, answer, memberState, member, memberConfig }: Daemon,
  unit: "duration" | "text",
  pick: (outcome: { readonly version: string | null; readonly databaseId: string | null }) => string | number | null,
): ObservedMetric {
  const { transport } = memberConfig.settings;
  if (request === undefined)
    return createMissingMetric(createMessage("hive/not-tried", { transport }), answer.evidence.id);
  return extractMetric(request, unit, (outcome) => {
    if (memberState.kind === "stopped" || memberState.kind === "starting")
      return createMessage("hive/does-not-run", { member });
    if (outcome.error !== null) return createMessage("hive/refused", { error: outcome.error });
    return pick(outcome) ?? { none: createMessage("probe/not-told") };
  });
}

function measureConnections({ readings: { sockets }, memberState, member, liveness }: Daemon): ObservedMetric {
  if (sockets === undefined || memberState.kind === "stopped")
    return createMissingMetric(createMessage("hive/does-not-run", { member }), liveness.evidence.id);
  return extractMetric(sockets, "count", ({ clientCount }) => clientCount);
}

function measureHeap({ readings: { heap }, answer }: Daemon): ObservedMetric {
  if (heap === undefined) return createNotApplicableMetric(createMessage("hive/no-web-server"), answer.evidence.id);
  return extractMetric(heap, "ratio", ({ ratio }) => ratio);
}

/** Clients choose a server at random and then keep it, so no spread is called uneven. */
export function assessHiveBalance(snapshot: HiveSnapshot): readonly ClusterLoadDistribution[] {
  return (["hiveserver2", "metastore"] as const).flatMap((kind) => {
    const all = listOfKind(snapshot, kind);
    return all.length === 0
      ? []
      : computeDistributionAcrossMembers(`hive/balance.${kind}`, "count", all, measureConnections);
  });
}

export function assessHiveConsistency(snapshot: HiveSnapshot): ClusterConsistencyReport {
  const [metastores, servers] = [listOfKind(snapshot, "metastore"), listOfKind(snapshot, "hiveserver2")];
  const registering = servers.filter(({ readings }) => readings.registry !== undefined);
  const claims = [
    ["hive/claim.database", metastores, (one: Daemon) => readRequest(one, "text", ({ databaseId }) => databaseId)],
    ["hive/claim.version", servers, (one: Daemon) => readRequest(one, "text", ({ version }) => version)],
  ] as const;
  return {
    witnesses: claims.flatMap(([claim, daemons, read]) =>
      daemons.length === 0 ? [] : checkMembersAgreeOnValue(claim, daemons, read),
    ),
    tables: [
      ...(registering.length === 0 ? [] : [buildRegistryTable(registering)]),
      ...(metastores.length === 0 ? [] : [buildCompactionTable(snapshot, metastores)]),
    ],
    maps: [],
  };
}

function buildRegistryTable(servers: readonly Daemon[]): ConsistencyDetailsTable {
  const rows = servers.map((of) => ({ subject: of.member, from: (of.readings.registry ?? of.answer).evidence.id, of }));
  return buildDetailTable({
    name: "hive/table.registry",
    complete: servers.every(({ isRegistered }) => isRegistered !== null),
    evidence: rows.map(({ from }) => from),
    rows,
    columns: [
      ["hive/column.registered", "flag", ({ isRegistered }) => isRegistered ?? createMessage("hive/registry-unread")],
    ],
  });
}

const maxTables = 200;

function buildCompactionTable({ compactions }: HiveSnapshot, metastores: readonly Daemon[]): ConsistencyDetailsTable {
  const unfinished = compactions?.last.filter(({ state }) => state !== "succeeded" && state !== "refused") ?? [];
  const byTable = groupBy(unfinished, ({ table }) => table).toSorted((one, other) => other.length - one.length);
  const countIn = (wanted: string) => (own: readonly TimedCompaction[]) =>
    own.filter(({ state }) => state === wanted).length;
  return buildDetailTable({
    name: "hive/table.compactions",
    complete: compactions !== null,
    evidence: compactions === null ? metastores.map(({ answer }) => answer.evidence.id) : [compactions.evidence],
    rows: byTable.slice(0, maxTables).map((of) => ({ subject: of[0].table, from: compactions?.evidence ?? "", of })),
    columns: [
      ["hive/column.queued", "count", countIn("initiated")],
      ["hive/column.working", "count", countIn("working")],
      ["hive/column.cleaning", "count", countIn("ready for cleaning")],
      ["hive/column.failed", "count", (own) => own.filter(isFailed).length],
    ],
  });
}
