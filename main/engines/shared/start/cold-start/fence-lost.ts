// Members that the cluster went on without are still a majority of the old cluster, and can elect a second leader.
import { createMessage } from "../../../../../contract/i18n/message";
import { mergePartialRecoveryPlans, type PartialRecoveryPlan } from "../../../api/plan-parts";
import type { PlanLookup, RecoveryAction } from "../../../api/recovery";
import type { ServerEngineId } from "../../messages";
import { filterFile, findLabelledNumbers, type ServerOnHost } from "../server-files/read";
import { defineMemberAction } from "../../plans/member-action";
import type { MemberWithProcess } from "../../process/member-process";
import { buildHaltSteps } from "./steps";

/** The members that one member with a quorum counts as its cluster. */
export interface MembershipView {
  readonly viewer: string;
  readonly members: readonly string[];
}

interface FenceDefinition<S, M> {
  readonly engine: ServerEngineId;
  readonly listMembers: (snapshot: S) => readonly M[];
  readonly listViews: (snapshot: S) => readonly MembershipView[];
  readonly isLocked: (member: M, lookUp: PlanLookup) => boolean;
  /** Makes every start of the member fail, and keeps its data. */
  readonly planLock: (member: M) => PartialRecoveryPlan;
}

export const lockNotice = "Fenced by Evenkeel.";

export function hasLockNotice(server: ServerOnHost, lookUp: PlanLookup, path: string | null): boolean {
  return (
    findLabelledNumbers(
      filterFile(server, lookUp, path, `echo notices $(grep -cF '${lockNotice}')`),
      "notices",
    )?.[0] === 1
  );
}

/** The old cluster also counts the member in, so it has rejoined only if everyone in its cluster says so. */
export function judgeReturnedMember(
  member: string,
  views: readonly MembershipView[],
): "outside" | "rejoined" | "unknown" {
  const others = views.filter(({ viewer }) => viewer !== member);
  if (others.some(({ members }) => !members.includes(member))) return "outside";
  const isHeard = (name: string): boolean => name === member || others.some(({ viewer }) => viewer === name);
  return others.length > 0 && others.every(({ members }) => members.every(isHeard)) ? "rejoined" : "unknown";
}

export function createLostMemberFence<S, M extends MemberWithProcess>({
  engine,
  listMembers,
  listViews,
  isLocked,
  planLock,
}: FenceDefinition<S, M>): RecoveryAction<S> {
  // The lock comes first, because a host that is booting may be about to start the server.
  const planFence = (server: M): PartialRecoveryPlan =>
    mergePartialRecoveryPlans(planLock(server), {
      steps: buildHaltSteps(engine, server, [], true),
      goal: [createMessage(`${engine}/holds.stopped`, { member: server.member })],
    });
  return defineMemberAction<S, M>({
    action: `${engine}/fence-lost-member`,
    baseEffect: "interruption",
    answers: [],
    verifyWithinMs: 60_000,
    listMembers: (snapshot) => {
      const views = listViews(snapshot);
      return listMembers(snapshot).filter(
        ({ member, memberState }) =>
          !["stopped", "unseen"].includes(memberState.kind) && judgeReturnedMember(member, views) === "outside",
      );
    },
    plan: (_snapshot, server) => planFence(server),
    planDeferredFence: (snapshot, member, _promoted, lookUp = () => null) => {
      const server = listMembers(snapshot).find((one) => one.member === member);
      const standing = judgeReturnedMember(member, listViews(snapshot));
      if (server === undefined || standing === "rejoined") return mergePartialRecoveryPlans();
      if (server.memberState.kind === "stopped" && isLocked(server, lookUp)) return mergePartialRecoveryPlans();
      return mergePartialRecoveryPlans(
        standing === "unknown" || server.memberState.kind === "unseen"
          ? { blockers: [createMessage("outage/side-unknown", { member })] }
          : planFence(server),
      );
    },
  });
}
