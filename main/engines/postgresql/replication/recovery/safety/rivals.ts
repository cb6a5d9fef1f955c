import type { EngineMemory } from "../../../../api/parts/reading";
import { isMemberStateUnknown } from "../../../../shared/process/member-process";
import { rememberLastLeader } from "../../../../shared/safety/last-leader";
import type { LeaderClaim, Rivalry } from "../../../../shared/safety/split-brain";
import { compareTimelines } from "../../model/history/timelines";
import { findServer } from "../../model/server-lookup";
import {
  type PostgresClusterSnapshot,
  type PostgresServerSnapshot,
  findSolePrimary,
  findUpstreamServer,
  listPrimaries,
  listStandbys,
} from "../../snapshot";

/** Only a later timeline shows that one server has replaced another. */
export function describeRivalry(snapshot: PostgresClusterSnapshot, member: string): Rivalry {
  const target = findServer(snapshot, member);
  const others = new Set([findSurvivingPrimary(snapshot, member) ?? [], snapshot.servers].flat());
  return {
    target: describeClaim(snapshot, member),
    rivals: [...others]
      .filter((other) => other !== target)
      .map((other) => ({
        ...describeClaim(snapshot, other.member),
        history: target !== null && compareTimelines(target, other) < 0 ? "older-term" : "not-older-term",
      })),
    wording: {
      refused: "postgresql/not-proven-replaced",
      unproven: "postgresql/warning.fences-newer",
      followed: "postgresql/warning.fences-followed",
    },
  };
}

function describeClaim(snapshot: PostgresClusterSnapshot, member: string): LeaderClaim {
  return {
    member,
    wasLastLeader: findServer(snapshot, member)?.ledLast != null,
    followers: listStandbys(snapshot)
      .filter(
        ({ memberState: { state } }) =>
          state.receiver?.status === "streaming" && findUpstreamServer(state, snapshot.servers)?.member === member,
      )
      .map((standby) => standby.member),
  };
}

/**
 * Orders the primaries by timeline, with the one to fence first. The last sole primary comes last while it alone has
 * standbys, because a standby that is promoted by mistake also gets a later timeline.
 */
export function rankByStaleness(snapshot: PostgresClusterSnapshot): readonly PostgresServerSnapshot[] {
  const primaries = listPrimaries(snapshot).toSorted(compareTimelines);
  const [followed, ...alsoFollowed] = primaries.filter(
    ({ member }) => describeClaim(snapshot, member).followers.length > 0,
  );
  if (followed === undefined || alsoFollowed.length > 0 || !hasKeptLeading(followed)) return primaries;
  return [...primaries.filter((one) => one !== followed), followed];
}

/** A primary that has restarted since it was last seen alone may have been replaced while this computer was not looking. */
function hasKeptLeading({ ledLast, state }: PostgresServerSnapshot): boolean {
  if (ledLast === null) return false;
  return ledLast.startedAt === undefined || (state.kind === "value" && state.value.startedAt === ledLast.startedAt);
}

/** Returns the primary with the latest timeline, excluding the one to be fenced. */
export function findSurvivingPrimary(
  snapshot: PostgresClusterSnapshot,
  fenced: string,
): PostgresServerSnapshot | undefined {
  return listPrimaries(snapshot)
    .filter(({ member }) => member !== fenced)
    .sort(compareTimelines)
    .at(-1);
}

export function rememberPrimary(snapshot: PostgresClusterSnapshot): EngineMemory {
  const [last, primary] = [snapshot.servers.find(({ ledLast }) => ledLast !== null), findSolePrimary(snapshot)];
  return rememberLastLeader({
    last: last?.ledLast
      ? {
          record: last.ledLast,
          isDemoted: last.memberState.kind === "standby",
          isAbsent: isMemberStateUnknown(last.memberState),
        }
      : null,
    leader: primary && {
      member: primary.member,
      timeline: primary.memberState.state.timeline,
      startedAt: primary.memberState.state.startedAt,
    },
    replicas: listStandbys(snapshot).map(({ member }) => member),
  });
}
