// Chooses the leader change to rehearse, and finds what one poll shows of its way back.
import { createMessage, type Message } from "../../../contract/i18n/message";
import { hasRecoveryTrait } from "../../../contract/logic/traits";
import type { Engine } from "../../engines/api/engine";
import type { RecoveryAction, RecoveryTarget, WayBack } from "../../engines/api/recovery";
import { rankTakeoverGroups } from "../../engines/shared/safety/candidate-ranking";
import { listPromotionBlockers } from "../../engines/shared/safety/takeover";

export type RehearsedEngine<S> = Pick<Engine<never, never, S>, "recovery">;

export interface TrialRestart {
  readonly action: string | null;
  readonly member: string;
}

export interface Route {
  readonly action: string;
  readonly target: string;
  readonly from: string;
  /** Null if the cluster chooses. */
  readonly to: string | null;
  /** The members that may lead after the first half. */
  readonly successors: readonly string[];
  /** The leader and all its candidates. */
  readonly group: readonly string[];
  readonly wayBack: WayBack;
  /** If the first half stops the leader, the way back stops its successor. These restarts are planned on trial. */
  readonly restarts: readonly TrialRestart[];
  /** If it only disconnects the leader's clients, the same trials show what work the way back would end. */
  readonly disconnections: readonly TrialRestart[];
}

type Refusal = { readonly objections: readonly Message[] };

export function chooseRoute<S>(engine: RehearsedEngine<S>, snapshot: S, wanted?: string): Route | Refusal {
  const recovery = engine.recovery.actions.find((one) => hasRecoveryTrait(one, "switchover"));
  if (recovery === undefined) return { objections: [createMessage("rehearsal/no-switchover")] };
  const chosen = chooseTarget(recovery, snapshot, wanted);
  if ("objections" in chosen) return chosen;
  const { target, replacedLeader: from } = chosen;
  if (from === undefined) return { objections: [createMessage("rehearsal/no-leader")] };
  const to = target === from ? null : target;
  const { candidates, eligible } = listCandidates(engine, snapshot, from);
  const successors = to === null ? eligible : [to];
  const { steps } = recovery.plan(snapshot, target);
  const trials = successors.map((member) => ({ action: findRestart(engine, snapshot, member), member }));
  return {
    action: recovery.action,
    target,
    from,
    to,
    successors,
    group: [...new Set([from, ...successors, ...candidates])],
    wayBack: recovery.assessWayBack?.(snapshot, from, successors) ?? { blockers: [] },
    restarts: steps.some(({ starts }) => starts === from) ? trials : [],
    disconnections: steps.some(({ disconnects }) => disconnects === from) ? trials : [],
  };
}

function chooseTarget<S>(recovery: RecoveryAction<S>, snapshot: S, wanted?: string): RecoveryTarget | Refusal {
  const blockers = recovery.blockers(snapshot);
  if (blockers.length > 0) return { objections: blockers };
  const all = recovery.targets(snapshot);
  if (all.length === 0) return { objections: [createMessage("rehearsal/no-candidate")] };
  const targets = all.filter(({ target }) => target === (wanted ?? target));
  if (targets.length === 0) {
    const names = all.map(({ target }) => target).join(", ");
    return { objections: [createMessage("rehearsal/target-unknown", { target: wanted ?? "", targets: names })] };
  }
  return targets.find((one) => one.blockers.length === 0) ?? { objections: targets.flatMap((one) => one.blockers) };
}

export function listCandidates<S>(
  { recovery: { safety } }: RehearsedEngine<S>,
  snapshot: S,
  leader: string,
): { readonly candidates: readonly string[]; readonly eligible: readonly string[] } {
  const listGroups = rankTakeoverGroups((now: S) => safety?.listTakeoverGroups(now) ?? []);
  const group = listGroups(snapshot).find((one) => one.leader === leader);
  if (group === undefined) return { candidates: [], eligible: [] };
  const candidates = group.candidates.map(({ member }) => member);
  return { candidates, eligible: candidates.filter((member) => listPromotionBlockers(group, member).length === 0) };
}

function findRestart<S>({ recovery }: RehearsedEngine<S>, snapshot: S, member: string): string | null {
  const offers = recovery.actions
    .filter((one) => hasRecoveryTrait(one, "start"))
    .flatMap((one) =>
      one.targets(snapshot).flatMap((own) => (own.starts === member ? { ...own, action: one.action } : [])),
    );
  return (offers.find(({ blockers }) => blockers.length === 0) ?? offers[0])?.action ?? null;
}
