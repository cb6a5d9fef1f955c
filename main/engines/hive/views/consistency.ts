import { createMessage } from "../../../../contract/i18n/message";
import { groupBy } from "../../../../contract/logic/lists";
import type { ClusterConsistencyReport, ConsistencyDetailsTable } from "../../../../contract/model/consistency";
import { buildDetailTable } from "../../shared/views/detail-table";
import { checkMembersAgreeOnValue } from "../../shared/views/member-agreement";
import { isFailed, listOfKind, type Daemon, type HiveSnapshot, type TimedCompaction } from "../snapshot";
import { readRequest } from "./metrics";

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
