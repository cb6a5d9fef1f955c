import type { FindingGroup } from "../../../../api/findings";
import { toAffectedMember, wholeClusterResource } from "../../health/subjects";
import { findSolePrimary, type PostgresClusterSnapshot } from "../../snapshot";
import { findRepmgrCluster, isDaemonRunning, isDaemonWanted, listActualRegistrations, listWrongNodes } from "./records";

export const repmgrFindings = {
  "postgresql/RepmgrRecordsWrong": {
    level: "degraded",
    traits: ["run-effect"],
    consequences: ["replication-stops on-leader-change"],
    checks: "states-its-cause",
    find: (snapshot) => {
      const cluster = findRepmgrCluster(snapshot);
      // Only the primary's copy is current, and without a primary there is nothing to register.
      if (cluster === null || cluster.source !== findSolePrimary(snapshot)) return [];
      const wrong = listWrongNodes(cluster, listActualRegistrations(snapshot, cluster));
      if (wrong.length === 0) return [];
      const members = wrong.map(({ server, record }) => server?.member ?? record.name).join(", ");
      return [{ subject: wholeClusterResource, facts: { members }, evidence: [cluster.source.repmgr.evidence.id] }];
    },
  },
  "postgresql/RepmgrdNotRunning": {
    level: "degraded",
    kind: "other",
    traits: ["run-effect"],
    consequences: ["replication-stops on-leader-change"],
    checks: "states-its-cause",
    find: (snapshot) => {
      const cluster = findRepmgrCluster(snapshot);
      return (cluster?.nodes ?? []).flatMap((node) => {
        const { server } = node;
        if (cluster === null || server?.state.kind !== "value") return [];
        if (isDaemonRunning(server) !== false || !isDaemonWanted(cluster, node)) return [];
        return [
          {
            subject: toAffectedMember(server),
            facts: { member: server.member },
            evidence: [server.repmgrd.evidence.id],
          },
        ];
      });
    },
  },
} satisfies FindingGroup<"postgresql", PostgresClusterSnapshot>;
