import type { FaultTolerance } from "../../../../../contract/model/tolerance";
import { createMessage } from "../../../../../contract/i18n/message";
import { getSyncStandbyCommitRequirement } from "./commits";
import { mayBePrimary } from "../recovery/role-checks";
import {
  findSolePrimary,
  listPrimaries,
  listStandbys,
  detectUnmonitoredPrimary,
  type PostgresClusterSnapshot,
} from "../snapshot";
import { listSuccessorNames } from "../recovery/safety";
import { mapConnectionsToServers } from "./unmonitored";
import type { WriteQuorum } from "../../../shared/prediction/write-quorum";
import { buildTolerance, countPossibleLeaders } from "../../../shared/prediction/tolerance";

/** Computes how many failures the cluster can tolerate, counting only the standbys that could take over. */
export function computePostgresqlTolerance(snapshot: PostgresClusterSnapshot): readonly FaultTolerance[] {
  const primary = findSolePrimary(snapshot);
  const evidence = snapshot.servers.map((server) => server.state.evidence.id);
  const service = buildTolerance(createMessage("postgresql/tolerance.service"), {
    has: countPossiblePrimaries(snapshot),
    limitingDomain: primary?.node,
    evidence,
  });
  const syncRequirement = primary === null ? null : getSyncStandbyCommitRequirement(primary.memberState.state);
  if (primary === null || syncRequirement === null) return [service];
  const commits = buildTolerance(createMessage("postgresql/tolerance.commits"), {
    needs: syncRequirement.needs,
    has: findCommitConfirmers(snapshot)?.has ?? null,
    evidence: [primary.replication.evidence.id],
  });
  return [service, commits];
}

function countPossiblePrimaries(snapshot: PostgresClusterSnapshot): number | null {
  const leaderCount = listPrimaries(snapshot).length;
  // A role that sees only its own sessions cannot tell whether a standby streams.
  const isStreamingHidden = listStandbys(snapshot).some(({ memberState }) => memberState.state.activity === null);
  if (leaderCount === 1 && isStreamingHidden) return null;
  return countPossibleLeaders({
    leaderCount,
    mayMissLeader: !hasNoPrimary(snapshot),
    successorCount: listSuccessorNames(snapshot).length,
    mayMissSuccessor: false,
  });
}

/**
 * Finds the connections that can confirm the primary's commits, or returns null if they could not be read. With FIRST n, a
 * standby in the state `potential` steps in at once. A hung one is still listed until wal_sender_timeout.
 */
export function findCommitConfirmers(
  snapshot: PostgresClusterSnapshot,
): Pick<WriteQuorum, "has" | "confirmers"> | null {
  const primary = findSolePrimary(snapshot);
  if (primary?.replication.kind !== "value" || primary.memberState.state.activity === null) return null;
  const servers = [...mapConnectionsToServers(primary, snapshot.servers, primary.replication.value)]
    .filter(([{ state, syncState }]) => state === "streaming" && syncState !== "async")
    .map(([, server]) => server)
    .filter((server) => server?.memberState.kind !== "hung");
  return { has: servers.length, confirmers: servers.flatMap((server) => server?.member ?? []) };
}

/** Returns true if every server is confirmed not to be a primary and there is no sign of an unmonitored primary. */
export function hasNoPrimary(snapshot: PostgresClusterSnapshot): boolean {
  return !snapshot.servers.some(mayBePrimary) && detectUnmonitoredPrimary(snapshot) === null;
}
