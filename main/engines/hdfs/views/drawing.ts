import type { ReplicationLink, TopologyLayout } from "../../../../contract/model/topology";
import { groupDaemonsByKind } from "../../shared/daemons/daemon-groups";
import { extractMetric } from "../../shared/views/metric-values";
import { hdfsDaemonDisplayNames } from "../settings";
import { findActiveNameNode, type HdfsSnapshot } from "../snapshot";

export function buildHdfsDiagram(snapshot: HdfsSnapshot): TopologyLayout {
  return {
    figures: ["hdfs/figure.lag", "hdfs/figure.stored", "hdfs/figure.files"],
    parts: groupDaemonsByKind(hdfsDaemonDisplayNames, snapshot.daemons)
      .filter(({ members }) => members.length > 0)
      .map((part) =>
        part.title === hdfsDaemonDisplayNames.namenode ? { ...part, links: listEditLogLinks(snapshot) } : part,
      ),
  };
}

/** The other NameNodes replay the active one's edit log, which they read from the JournalNodes. */
function listEditLogLinks(snapshot: HdfsSnapshot): ReplicationLink[] {
  const active = findActiveNameNode(snapshot);
  if (active?.answer.kind !== "value") return [];
  const written = active.answer.value.transaction;
  return snapshot.nameNodes
    .filter((one) => one !== active)
    .map(({ member, memberState, answer }) => ({
      from: active.member,
      to: member,
      state: memberState.kind === "stopped" ? "cut" : answer.kind === "value" ? "flows" : "unknown",
      lag: extractMetric(answer, "count", ({ transaction }) => Math.max(0, written - transaction)),
    }));
}
