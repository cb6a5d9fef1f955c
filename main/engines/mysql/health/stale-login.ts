import type { ReplicaFacts } from "../../../../contract/model/finding-facts";
import type { FindingGroup } from "../../api/findings";
import { findServerByAddress, type MysqlSnapshot } from "../snapshot";
import { createRunningServerRule } from "./rules";

export const staleLoginFindings = {
  "mysql/ReplicationLoginStale": {
    level: "watch",
    consequences: ["replication-stops on-leader-change", "replication-stops on-restart"],
    find: createRunningServerRule(({ node, staleReaders }, { servers }) => {
      const [first, ...others] = staleReaders.kind === "value" ? staleReaders.value : [];
      if (first === undefined) return null;
      const { user, fault } = first;
      const names = [first, ...others.filter((one) => one.user === user)].map(
        ({ host }) => findServerByAddress(servers, node, host, null)?.member ?? host,
      );
      const replicas = [...new Set(names)].toSorted().join(", ");
      return { facts: { user, replicas, fault } satisfies ReplicaFacts, of: "staleReaders" };
    }),
  },
} satisfies FindingGroup<"mysql", MysqlSnapshot>;
