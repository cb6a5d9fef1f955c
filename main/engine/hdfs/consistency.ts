import type { Consistency, DataStates, FactTable } from "../../../contract/model/consistency";
import type { Figure } from "../../../contract/model/figure";
import type { Level } from "../../../contract/model/health";
import { sentence, type Sentence } from "../../../contract/i18n/message";
import { factTable } from "../shared/fact-table";
import { figureOf, known, missing, none } from "../shared/figure-of";
import { compareWitnesses } from "../shared/witnesses";
import type { NameNodeView } from "./name-node";
import {
  activeAmong,
  activeOf,
  dataNodeMember,
  fileSystemOf,
  isAt,
  silentWatchMs,
  type DataNode,
  type HdfsSnapshot,
} from "./snapshot";

export function hdfsConsistency(snapshot: HdfsSnapshot): Consistency {
  const { nameNodes, journalNodes, dataNodes } = snapshot;
  const all = [...nameNodes, ...journalNodes, ...dataNodes];
  return {
    witnesses: [
      // A standby reports only its own state. Each DataNode learns from both NameNodes which one is active.
      compareWitnesses(
        "hdfs/claim.active",
        [
          ...activeByOwnWord(snapshot),
          ...dataNodes.map((one) => ({ member: one.member, says: activeSaidBy(snapshot, one) })),
        ],
        ({ says }) => says,
      ),
      ...lockWitnesses(snapshot),
      compareWitnesses("hdfs/claim.epoch", journalNodes, ({ answer }) =>
        figureOf(answer, "count", ({ epoch }) => epoch),
      ),
      compareWitnesses("hdfs/claim.cluster", all, ({ answer }) =>
        figureOf<{ readonly clusterId: string }>(answer, "text", ({ clusterId }) => clusterId),
      ),
    ],
    tables: [transactionTable(snapshot), dataNodeTable(snapshot), ...lostFiles(snapshot)],
    maps: [],
    states: [countBlocks(snapshot)],
  };
}

/** The NameNode's counters overlap: a missing block is usually also counted as corrupt and under-replicated. */
function countBlocks(snapshot: HdfsSnapshot): DataStates {
  const answer = activeOf(snapshot)?.answer;
  const count = (
    state: string,
    level: Level,
    pick: (view: NameNodeView) => number | Sentence,
  ): DataStates["counts"][number] => ({
    state,
    level,
    count: answer === undefined ? missing(sentence("hdfs/no-one-active"), null) : figureOf(answer, "count", pick),
  });
  // In the safe mode after its start a NameNode counts no block as missing, so its zero proves nothing.
  const afterReports =
    (name: "missing" | "corrupt" | "lowRedundancy") =>
    ({ blocks }: NameNodeView): number | Sentence =>
      blocks.unreported > 0 && blocks[name] === 0 ? sentence("report/blocks-unreported") : blocks[name];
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
 * Checks that the active NameNode holds the election lock. Each failover controller's host reads the lock from the
 * first ZooKeeper server that responds.
 */
function lockWitnesses(snapshot: HdfsSnapshot): Consistency["witnesses"] {
  const holder = (id: unknown): string | Sentence =>
    id === ""
      ? sentence("hdfs/lock-free")
      : (snapshot.nameNodes.find(({ site }) => site.settings.nameNodeId === id)?.member ?? String(id));
  const read = snapshot.controllers.flatMap(({ member, servers }) => {
    const server = servers.find(({ lock }) => lock.kind === "value") ?? servers[0];
    return server === undefined ? [] : [{ member, says: figureOf(server.lock, "text", holder) }];
  });
  return read.length === 0
    ? []
    : [compareWitnesses("hdfs/claim.lock", [...activeByOwnWord(snapshot), ...read], ({ says }) => says)];
}

function activeByOwnWord(snapshot: HdfsSnapshot): readonly { readonly member: string; readonly says: Figure }[] {
  return activeAmong(snapshot).map(({ member, answer }) => ({
    member,
    says: known(member, "text", answer.evidence.id),
  }));
}

/** Lists the files with missing blocks. The finding names only the first few. */
function lostFiles(snapshot: HdfsSnapshot): readonly FactTable[] {
  const answer = activeOf(snapshot)?.answer;
  if (answer?.kind !== "value" || answer.value.corruptFiles.length === 0) return [];
  const { corruptFiles, blocks } = answer.value;
  return [
    factTable({
      name: "hdfs/table.lostFiles",
      rows: corruptFiles.map((of) => ({ subject: of.path, from: answer.evidence.id, of })),
      columns: [["hdfs/column.blocks", "count", (file) => file.blocks]],
      complete: blocks.missing <= corruptFiles.reduce((sum, file) => sum + file.blocks, 0),
      evidence: [answer.evidence.id],
    }),
  ];
}

function activeSaidBy({ nameNodes }: HdfsSnapshot, { answer }: DataNode): ReturnType<typeof figureOf> {
  return figureOf(answer, "text", (view) => {
    // A DataNode keeps reporting the last known state of a NameNode that has stopped responding.
    const active = view.nameNodes.filter(({ state, silentMs }) => state === "active" && silentMs < silentWatchMs);
    if (active.length === 0) return sentence("hdfs/knows-no-active");
    return active.map(({ address }) => nameNodes.find(({ site }) => isAt(site, address))?.member ?? address).join(", ");
  });
}

/** Lists the last transaction ID of every NameNode and JournalNode. */
function transactionTable({ nameNodes, journalNodes }: HdfsSnapshot): FactTable {
  const told = [...nameNodes, ...journalNodes];
  return factTable({
    name: "hdfs/table.transactions",
    rows: [
      ...nameNodes.map(({ member, answer }) => ({
        subject: member,
        from: answer.evidence.id,
        of: {
          transaction: figureOf(answer, "count", ({ transaction }) => transaction),
          epoch: none(sentence("hdfs/no-epoch"), answer.evidence.id),
        },
      })),
      ...journalNodes.map(({ member, answer }) => ({
        subject: member,
        from: answer.evidence.id,
        of: {
          transaction: figureOf(answer, "count", ({ transaction }) => transaction),
          epoch: figureOf(answer, "count", ({ epoch }) => epoch),
        },
      })),
    ],
    columns: [
      ["hdfs/column.transaction", "count", ({ transaction }) => transaction],
      ["hdfs/column.epoch", "count", ({ epoch }) => epoch],
    ],
    complete: told.every(({ answer }) => answer.kind === "value"),
    evidence: told.map(({ answer }) => answer.evidence.id),
  });
}

/** Lists the DataNodes as reported by the active NameNode. */
function dataNodeTable(snapshot: HdfsSnapshot): FactTable {
  const from = activeOf(snapshot)?.answer.evidence.id ?? "";
  const view = fileSystemOf(snapshot);
  const whyDead = ({ silentMs }: { readonly silentMs: number }): Sentence => sentence("hdfs/is-dead", { silentMs });
  return factTable({
    name: "hdfs/table.dataNodes",
    rows: (view?.dataNodes ?? []).map((of) => ({ subject: dataNodeMember(snapshot, of) ?? of.name, from, of })),
    columns: [
      ["hdfs/column.state", "text", ({ isDead, state }) => (isDead ? `Dead, ${state}` : state)],
      ["hdfs/column.rack", "text", ({ rack }) => rack],
      ["hdfs/column.heard", "duration", ({ silentMs }) => silentMs],
      ["hdfs/column.used", "bytes", (node) => node.space?.usedBytes ?? whyDead(node)],
      ["hdfs/column.remaining", "bytes", (node) => node.space?.remainingBytes ?? whyDead(node)],
      ["hdfs/column.blocks", "count", (node) => node.blocks ?? whyDead(node)],
    ],
    complete: view !== null,
    evidence: snapshot.nameNodes.map(({ answer }) => answer.evidence.id),
  });
}
