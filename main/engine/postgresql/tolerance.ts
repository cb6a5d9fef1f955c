import type { Tolerance } from "../../../contract/model/tolerance";
import { sentence } from "../../../contract/i18n/message";
import { waitedFor } from "./commits";
import { followersOfClones } from "./strangers";
import { mayBePrimary } from "./recovery/judges";
import { isStreamingFrom, solePrimary, standbysOf, whyPrimaryElsewhere, type ServersSnapshot } from "./snapshot";

/** What may still fail: counted on standbys proven to stream from this primary, not on those that are configured. */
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

/** Every server was read, none is one, and none elsewhere may be. */
export function hasNoPrimary(snapshot: ServersSnapshot): boolean {
  return !snapshot.servers.some(mayBePrimary) && whyPrimaryElsewhere(snapshot) === null;
}

/** `has`: servers that are the primary or could become it now; null where that is not known. */
function ofService(has: number | null, limitingDomain: string | null, evidence: Tolerance["evidence"]): Tolerance {
  const tolerates = has === null ? null : has - 1;
  return { object: sentence("postgresql/tolerance.service"), needs: 1, has, tolerates, limitingDomain, evidence };
}
