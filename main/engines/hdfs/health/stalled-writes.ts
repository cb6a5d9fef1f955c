import type { DetectedProblem } from "../../api/rules";
import { listActiveNameNodes } from "../snapshot";
import type { HdfsHealthRule } from "./rules";

/**
 * Reports an active NameNode whose edit log disk hangs. Its health check tests only free space, so no failover follows.
 * Its metrics cannot be used, because they include no synced transaction ID and block once the log is rolled.
 */
export const stalledWritesRule: HdfsHealthRule = {
  code: "hdfs/WritesStalled",
  find: (snapshot) => {
    const active = listActiveNameNodes(snapshot);
    const suspects =
      active.length > 0
        ? active
        : snapshot.nameNodes.filter(({ memberState }) => memberState.kind === "silent" || memberState.kind === "hung");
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
};
