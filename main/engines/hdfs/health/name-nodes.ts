// The findings about the active NameNode and its journal.
import type { FindingGroup } from "../../api/findings";
import { detectNoActiveMaster, createTwoActiveRule, joinMemberNames } from "../../shared/daemons/masters";
import { createDiffersFromMajorityRule } from "../../shared/health/member-rule";
import { checkElection, checkControllerLogs, journalNodesSkippedChecks } from "./diagnostics";
import {
  listActiveNameNodes,
  listFailedJournalNodes,
  getJournalQuorumSize,
  countJournalNodes,
  findActiveNameNode,
  countWritableJournalNodes,
  type HdfsSnapshot,
} from "../snapshot";
import { listUnmonitoredNameNodes } from "../model/unmonitored";
import { wholeClusterResource } from "./rules";

export const nameNodeFindings = {
  "hdfs/NoActiveNameNode": {
    level: "critical",
    traits: ["interruption", "handover"],
    consequences: ["clients-refused now"],
    explains: ["hdfs/NameNodeStopped", "hdfs/NoImage", "hdfs/StandbyNotReady", "hdfs/NoZooKeeper"],
    checks: [checkElection, checkControllerLogs],
    find: (snapshot) =>
      detectNoActiveMaster("hdfs", snapshot.nameNodes, () => listUnmonitoredNameNodes(snapshot, true)),
  },
  "hdfs/OfAnotherCluster": {
    level: "critical",
    kind: "data",
    consequences: ["replication-stops now"],
    checks: "states-its-cause",
    find: createDiffersFromMajorityRule(({ nameNodes, journalNodes, dataNodes }) =>
      [...nameNodes, ...journalNodes, ...dataNodes].flatMap(({ member, answer }) =>
        answer.kind === "value" && answer.value.clusterId !== ""
          ? [{ member, says: answer.value.clusterId, evidence: answer.evidence.id }]
          : [],
      ),
    ),
  },
  "hdfs/TwoActiveNameNodes": {
    level: "critical",
    kind: "data",
    traits: ["split-brain"],
    consequences: ["some-clients-refused now"],
    checks: [checkControllerLogs],
    find: createTwoActiveRule(listActiveNameNodes),
  },
  "hdfs/JournalQuorumLost": {
    level: "critical",
    kind: "data",
    traits: ["interruption"],
    consequences: ["clients-refused now"],
    explains: ["hdfs/JournalNodeStopped", "hdfs/NoActiveNameNode"],
    checks: "states-its-cause",
    find: (snapshot) => {
      const lost = listFailedJournalNodes(snapshot);
      const needs = getJournalQuorumSize(snapshot);
      const count = countJournalNodes(snapshot);
      if (needs === null || count - lost.length >= needs) return [];
      const evidence = lost.map(({ liveness }) => liveness.evidence.id);
      return [{ subject: wholeClusterResource, facts: { gone: joinMemberNames(lost), count, needs }, evidence }];
    },
  },
  "hdfs/JournalNodesSkipped": {
    level: "watch",
    kind: "data",
    traits: ["absence-effect", "run-effect"],
    consequences: ["replication-stops now"],
    checks: journalNodesSkippedChecks,
    find: (snapshot) => {
      const active = findActiveNameNode(snapshot);
      const written = countWritableJournalNodes(snapshot);
      const failedJournalNodes = listFailedJournalNodes(snapshot);
      const count = countJournalNodes(snapshot);
      if (active === null || written === null || written >= count - failedJournalNodes.length) return [];
      return [{ subject: wholeClusterResource, facts: { written, count }, evidence: [active.answer.evidence.id] }];
    },
  },
} satisfies FindingGroup<"hdfs", HdfsSnapshot>;
