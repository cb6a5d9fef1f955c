import type { DetectedProblem, FindingRule } from "../../api/rules";
import { standbySilenceLimitMs } from "../../shared/postgresql-server/stalls";
import {
  getReceivedWalPosition,
  findSolePrimary,
  listStandbys,
  findUpstreamServer,
  type PostgresClusterSnapshot,
} from "../snapshot";
import { toAffectedMember } from "./subjects";

/** Detects a broken replication link while both servers respond and the connection still shows as streaming. */
export const stalledReplicationRules: readonly FindingRule<PostgresClusterSnapshot>[] = [
  {
    code: "postgresql/StandbySilent",
    find: (snapshot) => {
      const primary = findSolePrimary(snapshot);
      // Compare the standbys with the primary's WAL position from the previous poll. The current position could make a
      // healthy standby look behind, because the standby may have been queried just before the primary's latest write.
      const sentBytes = primary?.previousState?.flushBytes ?? null;
      if (primary === null || sentBytes === null) return [];
      return listStandbys(snapshot).flatMap((server): readonly DetectedProblem[] => {
        const { state } = server.memberState;
        const lastContactMs = state.receiverIdleMs ?? 0;
        const bytes = sentBytes - (getReceivedWalPosition(server) ?? sentBytes);
        if (state.receiver?.status !== "streaming" || lastContactMs < standbySilenceLimitMs || bytes <= 0) return [];
        const upstream = (findUpstreamServer(state, snapshot.servers) ?? primary).member;
        const params = { member: server.member, upstream, silentMs: lastContactMs, bytes };
        return [
          {
            subject: toAffectedMember(server),
            facts: params,
            evidence: [server.state.evidence.id, primary.state.evidence.id],
          },
        ];
      });
    },
  },
];
