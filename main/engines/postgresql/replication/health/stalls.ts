import type { FindingGroup } from "../../../api/findings";
import type { DetectedProblem } from "../../../api/rules";
import { describeStandbyFindings } from "../../server/health/findings";
import { topology } from "./diagnostics";
import { findStandbySilence } from "../model/silent-standby";
import { findSolePrimary, listStandbys, findUpstreamServer, type PostgresClusterSnapshot } from "../snapshot";
import { toAffectedMember } from "./subjects";

/** Detects a broken replication link while both servers respond and the connection still shows as streaming. */
export const stalledReplicationFindings = {
  "postgresql/StandbySilent": {
    ...describeStandbyFindings(topology).StandbySilent,
    find: (snapshot) => {
      const primary = findSolePrimary(snapshot);
      if (primary === null) return [];
      return listStandbys(snapshot).flatMap((server): readonly DetectedProblem[] => {
        const silence = findStandbySilence(snapshot, server);
        if (silence === null) return [];
        const upstream = (findUpstreamServer(server.memberState.state, snapshot.servers) ?? primary).member;
        const params = { member: server.member, upstream, ...silence };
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
} satisfies FindingGroup<"postgresql", PostgresClusterSnapshot>;
