import type { Tolerance } from "../../../contract/model/tolerance";
import { sentence } from "../../../contract/i18n/message";
import { waitedFor } from "./commits";
import { followersOfClones } from "./strangers";
import { mayBePrimary } from "./recovery/judges";
import { isStreamingFrom, solePrimary, standbysOf, whyPrimaryElsewhere, type ServersSnapshot } from "./snapshot";

/**
 * Computes how many failures the cluster can tolerate, counting only the standbys that are confirmed to stream from the
 * primary.
 */
export function postgresqlTolerance(snapshot: ServersSnapshot): readonly Tolerance[] {
  const primary = solePrimary(snapshot);
  const evidence = snapshot.servers.map((server) => server.state.evidence.id);
  if (hasNoPrimary(snapshot)) return [ofService(standbysOf(snapshot).length, null, evidence)];
  const candidates =
    primary === null || standbysOf(snapshot).some(({ standing }) => standing.state.activity === null)
      ? null
      : standbysOf(snapshot).filter(({ standing }) => isStreamingFrom(standing.state, primary.standing.state)).length -
        followersOfClones(snapshot).length;
  const service = ofService(candidates === null ? null : candidates + 1, primary?.node ?? null, evidence);
  const awaited = primary === null ? null : waitedFor(primary.standing.state);
  if (primary === null || awaited === null) return [service];
  const { needs } = awaited;
  const has =
    primary.replication.kind === "value" && primary.standing.state.activity !== null
      ? primary.replication.value.filter(({ state, syncState }) => state === "streaming" && syncState !== "async")
          .length
      : null;
  const commits: Tolerance = {
    object: sentence("postgresql/tolerance.commits"),
    needs,
    has,
    tolerates: has === null ? null : has - needs,
    limitingDomain: null,
    evidence: [primary.replication.evidence.id],
  };
  return [service, commits];
}

/** Returns true if every server is confirmed not to be a primary and there is no sign of an unmonitored primary. */
export function hasNoPrimary(snapshot: ServersSnapshot): boolean {
  return !snapshot.servers.some(mayBePrimary) && whyPrimaryElsewhere(snapshot) === null;
}

/** `has` is the number of servers that are the primary or could be promoted now, or null if that is unknown. */
function ofService(has: number | null, limitingDomain: string | null, evidence: Tolerance["evidence"]): Tolerance {
  const tolerates = has === null ? null : has - 1;
  return { object: sentence("postgresql/tolerance.service"), needs: 1, has, tolerates, limitingDomain, evidence };
}
