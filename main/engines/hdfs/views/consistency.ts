import type {
  ClusterConsistencyReport,
  PartitionOrBlockCounts,
  ConsistencyDetailsTable,
} from "../../../../contract/model/consistency";
import type { ObservedMetric } from "../../../../contract/model/metric";
import type { HealthLevel } from "../../../../contract/model/health";
import { createMessage, type Message } from "../../../../contract/i18n/message";
import { buildDetailTable } from "../../shared/views/detail-table";
import {
  extractMetric,
  createMetricWithValue,
  createMissingMetric,
  createNotApplicableMetric,
} from "../../shared/views/metric-values";
import { checkMembersAgreeOnValue } from "../../shared/views/member-agreement";
import type { NameNodeStatus } from "../reading/name-node";
import {
  listActiveNameNodes,
  findActiveNameNode,
  findDataNodeMemberName,
  getActiveNameNodeStatus,
  isNameNodeAddress,
  dataNodeHeartbeatWarningMs,
  type DataNode,
  type HdfsSnapshot,
} from "../snapshot";

export function assessHdfsConsistency(snapshot: HdfsSnapshot): ClusterConsistencyReport {
  const { nameNodes, journalNodes, dataNodes } = snapshot;
  const all = [...nameNodes, ...journalNodes, ...dataNodes];
  return {
    witnesses: [
      // Compares which NameNode each daemon considers active. Only active NameNodes and DataNodes are included, because
      // a standby reports only its own state.
      checkMembersAgreeOnValue(
        "hdfs/claim.active",
        [
          ...listSelfReportedActive(snapshot),
          ...dataNodes.map((one) => ({ member: one.member, says: getReportedActive(snapshot, one) })),
        ],
        ({ says }) => says,
      ),
      ...compareLockViews(snapshot),
      checkMembersAgreeOnValue("hdfs/claim.epoch", journalNodes, ({ answer }) =>
        extractMetric(answer, "count", ({ epoch }) => epoch),
      ),
      checkMembersAgreeOnValue("hdfs/claim.cluster", all, ({ answer }) =>
        extractMetric<{ readonly clusterId: string }>(answer, "text", ({ clusterId }) =>
          // The JournalNodes of older releases do not report it.
          clusterId === "" ? createMessage("probe/not-told") : clusterId,
        ),
      ),
    ],
    tables: [buildTransactionTable(snapshot), buildDataNodeTable(snapshot), ...buildLostFilesTables(snapshot)],
    maps: [],
    states: [countBlocks(snapshot)],
  };
}

/**
 * Returns the active NameNode's counts of missing, corrupt, under-replicated and total blocks. The counts overlap: a
 * missing block is usually also corrupt and under-replicated.
 */
function countBlocks(snapshot: HdfsSnapshot): PartitionOrBlockCounts {
  const status = findActiveNameNode(snapshot)?.answer;
  const count = (
    state: string,
    level: HealthLevel,
    pick: (view: NameNodeStatus) => number | Message,
  ): PartitionOrBlockCounts["counts"][number] => ({
    state,
    level,
    count:
      status === undefined
        ? createMissingMetric(createMessage("hdfs/no-one-active"), null)
        : extractMetric(status, "count", pick),
  });
  // Returns a getter for one of the NameNode's block counts. While DataNodes are still reporting their blocks, the
  // getter returns "unknown" instead of zero, because a NameNode in startup safe mode counts no blocks as missing.
  const afterReports =
    (name: "missing" | "corrupt" | "lowRedundancy") =>
    ({ blocks }: NameNodeStatus): number | Message =>
      blocks.unreported > 0 && blocks[name] === 0 ? createMessage("report/blocks-unreported") : blocks[name];
  return {
    of: "blocks",
    counts: [
      count("missing", "critical", afterReports("missing")),
      count("corrupt", "degraded", afterReports("corrupt")),
      count("under-replicated", "watch", afterReports("lowRedundancy")),
      count("total", "ok", ({ blocks }) => blocks.total),
    ],
  };
}

/**
 * Compares the NameNode that reports itself as active with the holder of the ZooKeeper election lock. The lock is read
 * from each failover controller's host, using the first ZooKeeper server that responds.
 */
function compareLockViews(snapshot: HdfsSnapshot): ClusterConsistencyReport["witnesses"] {
  const describeHolder = (id: unknown): string | Message =>
    id === ""
      ? createMessage("hdfs/lock-free")
      : (snapshot.nameNodes.find(({ memberConfig }) => memberConfig.settings.nameNodeId === id)?.member ?? String(id));
  const read = snapshot.controllers.flatMap(({ member, servers }) => {
    const server = servers.find(({ lock }) => lock.kind === "value") ?? servers[0];
    return server === undefined ? [] : [{ member, says: extractMetric(server.lock, "text", describeHolder) }];
  });
  return read.length === 0
    ? []
    : [checkMembersAgreeOnValue("hdfs/claim.lock", [...listSelfReportedActive(snapshot), ...read], ({ says }) => says)];
}

function listSelfReportedActive(
  snapshot: HdfsSnapshot,
): readonly { readonly member: string; readonly says: ObservedMetric }[] {
  return listActiveNameNodes(snapshot).map(({ member, answer }) => ({
    member,
    says: createMetricWithValue(member, "text", answer.evidence.id),
  }));
}

/** Builds the table of HDFS files that have missing blocks. */
function buildLostFilesTables(snapshot: HdfsSnapshot): readonly ConsistencyDetailsTable[] {
  const status = findActiveNameNode(snapshot)?.answer;
  if (status?.kind !== "value" || status.value.corruptFiles.length === 0) return [];
  const { corruptFiles, blocks } = status.value;
  return [
    buildDetailTable({
      name: "hdfs/table.lostFiles",
      rows: corruptFiles.map((of) => ({ subject: of.path, from: status.evidence.id, of })),
      columns: [["hdfs/column.blocks", "count", (file) => file.blocks]],
      complete: blocks.missing <= corruptFiles.reduce((sum, file) => sum + file.blocks, 0),
      evidence: [status.evidence.id],
    }),
  ];
}

function getReportedActive({ nameNodes }: HdfsSnapshot, { answer }: DataNode): ReturnType<typeof extractMetric> {
  return extractMetric(answer, "text", (view) => {
    // Keep only the NameNodes that responded to this DataNode recently, because a DataNode keeps reporting a lost
    // NameNode's last known state.
    const active = view.nameNodes.filter(
      ({ state, silentMs }) => state === "active" && silentMs < dataNodeHeartbeatWarningMs,
    );
    if (active.length === 0) return createMessage("hdfs/knows-no-active");
    return active
      .map(
        ({ address }) =>
          nameNodes.find(({ memberConfig }) => isNameNodeAddress(memberConfig, address))?.member ?? address,
      )
      .join(", ");
  });
}

/** Lists the last transaction ID of every NameNode and JournalNode. */
function buildTransactionTable({ nameNodes, journalNodes }: HdfsSnapshot): ConsistencyDetailsTable {
  const reporters = [...nameNodes, ...journalNodes];
  return buildDetailTable({
    name: "hdfs/table.transactions",
    rows: [
      ...nameNodes.map(({ member, answer }) => ({
        subject: member,
        from: answer.evidence.id,
        of: {
          transaction: extractMetric(answer, "count", ({ transaction }) => transaction),
          epoch: createNotApplicableMetric(createMessage("hdfs/no-epoch"), answer.evidence.id),
        },
      })),
      ...journalNodes.map(({ member, answer }) => ({
        subject: member,
        from: answer.evidence.id,
        of: {
          transaction: extractMetric(answer, "count", ({ transaction }) => transaction),
          epoch: extractMetric(answer, "count", ({ epoch }) => epoch),
        },
      })),
    ],
    columns: [
      ["hdfs/column.transaction", "count", ({ transaction }) => transaction],
      ["hdfs/column.epoch", "count", ({ epoch }) => epoch],
    ],
    complete: reporters.every(({ answer }) => answer.kind === "value"),
    evidence: reporters.map(({ answer }) => answer.evidence.id),
  });
}

/** Lists the DataNodes as reported by the active NameNode. */
function buildDataNodeTable(snapshot: HdfsSnapshot): ConsistencyDetailsTable {
  const from = findActiveNameNode(snapshot)?.answer.evidence.id ?? "";
  const view = getActiveNameNodeStatus(snapshot);
  const describeDead = ({ silentMs }: { readonly silentMs: number }): Message =>
    createMessage("hdfs/is-dead", { silentMs });
  return buildDetailTable({
    name: "hdfs/table.dataNodes",
    rows: (view?.dataNodes ?? []).map((of) => ({ subject: findDataNodeMemberName(snapshot, of) ?? of.name, from, of })),
    columns: [
      ["hdfs/column.state", "text", ({ isDead, state }) => (isDead ? `Dead, ${state}` : state)],
      ["hdfs/column.rack", "text", ({ rack }) => rack],
      ["hdfs/column.heard", "duration", ({ silentMs }) => silentMs],
      ["hdfs/column.used", "bytes", (node) => node.space?.usedBytes ?? describeDead(node)],
      ["hdfs/column.remaining", "bytes", (node) => node.space?.remainingBytes ?? describeDead(node)],
      ["hdfs/column.blocks", "count", (node) => node.blocks ?? describeDead(node)],
    ],
    complete: view !== null,
    evidence: snapshot.nameNodes.map(({ answer }) => answer.evidence.id),
  });
}
