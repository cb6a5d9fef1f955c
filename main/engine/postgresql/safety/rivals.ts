import type { EngineMemory } from "../../api/engine";
import { isMemberStateUnknown } from "../../shared/process/member-process";
import { rememberLastLeader } from "../../shared/safety/last-leader";
import type { LeaderClaim, Rivalry } from "../../shared/safety/split-brain";
import { compareTimelines } from "../history/timelines";
import { findServer } from "../server-lookup";
import {
  type PostgresClusterSnapshot,
  type PostgresServerSnapshot,
  findSolePrimary,
  findUpstreamServer,
  listPrimaries,
  listStandbys,
} from "../snapshot";

/** Only a later timeline shows that one server has replaced another. */
export function describeRivalry(snapshot: PostgresClusterSnapshot, member: string): Rivalry {
  const target = findServer(snapshot, member);
  const describeClaim = (name: string): LeaderClaim => ({
    member: name,
    wasLastLeader: findServer(snapshot, name)?.ledLast != null,
    followers: listStandbys(snapshot)
      .filter(
        ({ memberState: { state } }) =>
          state.receiver?.status === "streaming" && findUpstreamServer(state, snapshot.servers)?.member === name,
      )
      .map((standby) => standby.member),
  });
  const others = new Set([findSurvivingPrimary(snapshot, member) ?? [], snapshot.servers].flat());
  return {
    target: describeClaim(member),
    rivals: [...others]
      .filter((other) => other !== target)
      .map((other) => ({
        ...describeClaim(other.member),
        history: target !== null && compareTimelines(target, other) < 0 ? "older-term" : "not-older-term",
      })),
    wording: {
      refused: "postgresql/not-proven-replaced",
      unproven: "postgresql/warning.fences-newer",
      followed: "postgresql/warning.fences-followed",
    },
  };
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
    leader: primary && { member: primary.member, timeline: primary.memberState.state.timeline },
    replicas: listStandbys(snapshot).map(({ member }) => member),
  });
}
