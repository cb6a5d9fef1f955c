import type { FindingGroup } from "../../api/findings";
import type { DetectedProblem } from "../../api/rules";
import { listActiveNameNodes, type HdfsSnapshot } from "../snapshot";

/**
 * Reports an active NameNode whose edit log disk hangs. Its health check tests only free space, so no failover follows.
 * Its metrics cannot be used, because they include no synced transaction ID and block once the log is rolled.
 */
export const stalledWritesFindings = {
  "hdfs/WritesStalled": {
    level: "critical",
    consequences: ["clients-refused now"],
    explains: ["hdfs/DaemonNotRead", "hdfs/DaemonPartlyRead", "hdfs/HandlersBusy"],
    checks: "states-its-cause",
    find: (snapshot) => {
      const active = listActiveNameNodes(snapshot);
      const suspects =
        active.length > 0
          ? active
          : snapshot.nameNodes.filter(
              ({ memberState }) => memberState.kind === "silent" || memberState.kind === "hung",
            );
      return suspects.flatMap(({ member, diskStall }): readonly DetectedProblem[] =>
        diskStall === null
          ? []
          : [
              {
                subject: { kind: "member", member },
                facts: { member, forMs: diskStall.forMs },
                evidence: [diskStall.evidence],
              },
            ],
      );
    },
  },
} satisfies FindingGroup<"hdfs", HdfsSnapshot>;
