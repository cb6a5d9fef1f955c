// The findings about the replication and repair of keyspaces.
import { createMessage } from "../../../../contract/i18n/message";
import type { FindingGroup } from "../../api/findings";
import type { ConfirmedOrSuspectedProblem } from "../../api/rules";
import { repairHistoryTtlMs } from "../model/repair/repair-history";
import { listRepairableTables, getLastRepairTime } from "../model/repair/repair-status";
import { getReplicationFactor } from "../model/ring";
import { listKeyspacesUsedByClients, type CassandraSnapshot } from "../snapshot";
import { listDataCentresWithoutNodes } from "./service";

export const keyspaceFindings = {
  "cassandra/RepairOverdue": {
    level: "degraded",
    kind: "data",
    consequences: ["data-lost eventually"],
    checks: "states-its-cause",
    find: (snapshot) =>
      listRepairableTables(snapshot).flatMap((table): readonly ConfirmedOrSuspectedProblem[] => {
        const { keyspace, table: name, graceMs, createdAt } = table;
        const [history] = snapshot.nodes.flatMap(({ readings: { repairHistory } }) =>
          repairHistory.kind === "value" ? [repairHistory.evidence] : [],
        );
        const nowMs = history?.takenAt ?? snapshot.nodes[0]?.local.evidence.takenAt ?? 0;
        if (createdAt !== null && nowMs - createdAt <= graceMs) return [];
        const repaired = getLastRepairTime(snapshot, table);
        if (typeof repaired === "number" && nowMs - repaired <= graceMs) return [];
        const seen = {
          subject: { kind: "object", object: `${keyspace}.${name}`, member: "" } as const,
          facts: { table: `${keyspace}.${name}`, keyspace, graceMs },
          evidence: history === undefined ? [] : [history.id],
        };
        if (typeof repaired === "object" && repaired !== null) return [{ ...seen, unconfirmedReason: repaired }];
        return repaired === null && graceMs > repairHistoryTtlMs
          ? [{ ...seen, unconfirmedReason: createMessage("cassandra/history-too-short") }]
          : [seen];
      }),
  },
  "cassandra/OneCopy": {
    level: "watch",
    consequences: ["some-clients-refused on-failure", "data-lost on-failure"],
    find: (snapshot) =>
      snapshot.ringMembers.length < 2
        ? []
        : listKeyspacesUsedByClients(snapshot)
            .filter(({ replication }) => getReplicationFactor(replication) === 1)
            .map(({ name }) => ({
              subject: { kind: "object", object: name, member: "" },
              facts: { keyspace: name },
              evidence: snapshot.nodes.map(({ readings }) => readings.keyspaces.evidence.id),
            })),
  },
  "cassandra/TooFewNodes": {
    level: "watch",
    consequences: [],
    find: (snapshot) =>
      listKeyspacesUsedByClients(snapshot)
        .filter((keyspace) => listDataCentresWithoutNodes(snapshot, keyspace).length === 0)
        .flatMap(({ name, replication, replicas }) => {
          const [copies, actualCopies] = [getReplicationFactor(replication), replicas[0]?.length ?? 0];
          if (replicas.length === 0 || actualCopies >= copies) return [];
          return [
            {
              subject: { kind: "object", object: name, member: "" } as const,
              facts: { keyspace: name, copies, kept: actualCopies },
              evidence: snapshot.nodes.map(({ readings }) => readings.keyspaces.evidence.id),
            },
          ];
        }),
  },
} satisfies FindingGroup<"cassandra", CassandraSnapshot>;
