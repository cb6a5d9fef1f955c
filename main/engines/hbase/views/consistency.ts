import { createMessage } from "../../../../contract/i18n/message";
import type { ClusterConsistencyReport, ConsistencyDetailsTable } from "../../../../contract/model/consistency";
import { buildDetailTable } from "../../shared/views/detail-table";
import { checkMembersAgreeOnValue } from "../../shared/views/member-agreement";
import { extractMetric } from "../../shared/views/metric-values";
import { listQueuesByPeer } from "../health/replication";
import { getValue } from "../reading/probes";
import { reportCounts } from "../reading/beans";
import { type Daemon, type HbaseSnapshot, isDown } from "../snapshot";
import { describeOnlineRegions } from "./online-regions";

/** With thousands of tables, those that need attention and the largest are enough. */
const maxTables = 200;

export function assessHbaseConsistency(snapshot: HbaseSnapshot): ClusterConsistencyReport {
  const { leader, masters, servers } = snapshot;
  const running = servers.filter(({ answer }) => answer.kind === "value");
  const reporters = [...(leader === null ? masters : [leader]), ...running];
  const readClusterId = ({ readings }: Daemon) => (getValue(readings.master) ?? getValue(readings.server))?.clusterId;
  return {
    witnesses: [
      checkMembersAgreeOnValue("hbase/claim.clusterId", reporters, (one) =>
        extractMetric(one.answer, "text", () => readClusterId(one) ?? createMessage("hbase/no-leader")),
      ),
    ],
    tables: [
      buildReportTable(snapshot),
      ...(leader === null ? [] : [buildRegionTable(snapshot, leader), ...listPeerTables(snapshot, leader)]),
    ],
    maps: [],
    headline: describeOnlineRegions(snapshot),
  };
}

/** The Master does not say when it last scanned hbase:meta, only how often it does. */
function buildReportTable({ leader, metrics, masters }: HbaseSnapshot): ConsistencyDetailsTable {
  const isJanitorOff = getValue(leader?.readings.isJanitorOn) === false;
  const age = isJanitorOff ? createMessage("hbase/janitor-off") : leader?.memberConfig.settings.catalogScanMs;
  const notTold = { none: createMessage("probe/not-told") };
  return buildDetailTable({
    name: "hbase/table.report",
    complete: metrics !== null && !isJanitorOff,
    evidence: masters.map(({ answer }) => answer.evidence.id),
    rows:
      leader === null || metrics === null
        ? []
        : [{ subject: "hbase:meta", from: leader.answer.evidence.id, of: metrics.report }],
    columns: [
      ...reportCounts.map(
        (count) =>
          [
            `hbase/column.${count}`,
            "count",
            (of: NonNullable<typeof metrics>["report"]) => of[count] ?? notTold,
          ] as const,
      ),
      ["hbase/column.reportAge", "duration", () => age ?? notTold],
    ],
  });
}

function buildRegionTable({ status, servers }: HbaseSnapshot, { readings, answer }: Daemon): ConsistencyDetailsTable {
  const from = (readings.status ?? answer).evidence.id;
  const enabled = (status?.tables ?? []).filter(({ total }) => total > 0);
  const shown = enabled
    .toSorted((one, other) => other.total - other.open - (one.total - one.open) || other.total - one.total)
    .slice(0, maxTables);
  const unnoticed = servers.find((one) => one.liveName !== null && isDown(one));
  const doubt = unnoticed && createMessage("hbase/counted-as-open", { member: unnoticed.member });
  return buildDetailTable({
    name: "hbase/table.tables",
    complete: status !== null,
    evidence: [from],
    rows: shown.map((of) => ({ subject: of.table, from, of })),
    columns: [
      ["hbase/column.regions", "count", ({ total }) => total],
      ["hbase/column.notOpen", "count", ({ total, open }) => doubt ?? total - open],
    ],
  });
}

function listPeerTables(snapshot: HbaseSnapshot, { readings, answer }: Daemon): readonly ConsistencyDetailsTable[] {
  const evidence = snapshot.servers.slice(0, 3).flatMap((one) => one.readings.replication?.evidence.id ?? []);
  const disabled = getValue(readings.disabledPeers);
  const rows = [...listQueuesByPeer(snapshot)].map(([subject, queues]) => ({
    subject,
    from: evidence[0] ?? answer.evidence.id,
    of: { subject, queues },
  }));
  const table = buildDetailTable({
    name: "hbase/table.peers",
    complete: snapshot.servers.every((one) => !one.isServing || one.readings.replication?.kind === "value"),
    evidence,
    rows,
    columns: [
      [
        "hbase/column.enabled",
        "flag",
        ({ subject }) => (disabled === null ? createMessage("probe/not-told") : !disabled.includes(subject)),
      ],
      ["hbase/column.queuedWals", "count", ({ queues }) => queues.reduce((sum, { walCount }) => sum + walCount, 0)],
    ],
  });
  return rows.length === 0 ? [] : [table];
}
