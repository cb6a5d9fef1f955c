import type { FaultTolerance } from "../../../../contract/model/tolerance";
import { createMessage } from "../../../../contract/i18n/message";
import { getSyncStandbyCommitRequirement } from "./commits";
import { mayBePrimary } from "./recovery/role-checks";
import { findSolePrimary, listStandbys, detectUnmonitoredPrimary, type PostgresClusterSnapshot } from "./snapshot";
import { listSuccessorNames } from "./safety/index";
import { mapConnectionsToServers } from "./unmonitored";
import type { WriteQuorum } from "../../shared/prediction/write-quorum";

/** Computes how many failures the cluster can tolerate, counting only the standbys that could take over. */
export function computePostgresqlTolerance(snapshot: PostgresClusterSnapshot): readonly FaultTolerance[] {
  const primary = findSolePrimary(snapshot);
  const evidence = snapshot.servers.map((server) => server.state.evidence.id);
  // Without a primary the service is already lost, however many standbys could be promoted.
  if (hasNoPrimary(snapshot)) return [buildServiceTolerance(0, null, evidence)];
  const candidates =
    primary === null || listStandbys(snapshot).some(({ memberState }) => memberState.state.activity === null)
      ? null
      : listSuccessorNames(snapshot).length;
  const service = buildServiceTolerance(candidates === null ? null : candidates + 1, primary?.node ?? null, evidence);
  const syncRequirement = primary === null ? null : getSyncStandbyCommitRequirement(primary.memberState.state);
  if (primary === null || syncRequirement === null) return [service];
  const { needs } = syncRequirement;
  const has = findCommitConfirmers(snapshot)?.has ?? null;
  const commits: FaultTolerance = {
    object: createMessage("postgresql/tolerance.commits"),
    needs,
    has,
    tolerates: has === null ? null : has - needs,
    limitingDomain: null,
    evidence: [primary.replication.evidence.id],
  };
  return [service, commits];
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

/**
 * Builds the summary of how many server failures the cluster can survive and still have a primary. `has` is the number
 * of servers that are the primary or could be promoted now, or null if unknown.
 */
function buildServiceTolerance(
  has: number | null,
  limitingDomain: string | null,
  evidence: FaultTolerance["evidence"],
): FaultTolerance {
  const tolerates = has === null ? null : has - 1;
  return { object: createMessage("postgresql/tolerance.service"), needs: 1, has, tolerates, limitingDomain, evidence };
}
