// The second half of a restart, fitted to what a package or a boot has done meanwhile.
import { createMessage, type Message } from "../../../contract/i18n/message";
import { mergePartialRecoveryPlans } from "../../engines/api/plan-parts";
import type { PlanLookup, Step } from "../../engines/api/recovery";
import { buildWaitStep } from "../../engines/shared/start/cold-start/steps";
import { assessStart } from "../../engines/shared/start/rules";
import type { ComposedRecovery } from "../../recovery/runner/plan/composed";
import type { PatchedEngine } from "./deps";
import { listServers } from "./servers";
import { restorationPart, type SecondHalf } from "./stop-servers";

export function composeStart(halves: readonly SecondHalf[]): ComposedRecovery {
  return {
    action: "patch/start-servers",
    baseEffect: "change",
    plan: (engine, snapshot, lookUp) => {
      const starts = halves.flatMap((half) => chooseStart(engine, snapshot, half) ?? []);
      return mergePartialRecoveryPlans({
        blockers: halves.flatMap((half) => checkSavedRole(engine, snapshot, half, lookUp)),
        steps: [...starts, ...halves.flatMap(({ afterStart }) => afterStart)],
        goal: halves.flatMap(({ start }) => start.postconditions),
      });
    },
  };
}

/** For servers that cannot be started. A setting such as paused shard allocation would keep the cluster from replacing them. */
export function composeRestoration(halves: readonly SecondHalf[]): ComposedRecovery {
  const steps = halves.flatMap(({ afterStart }) => afterStart).filter((one) => one.independentPart === restorationPart);
  return { action: "patch/restore-settings", baseEffect: "change", plan: () => mergePartialRecoveryPlans({ steps }) };
}

/** A server that something else has started is only waited for, and stopped if it has the wrong role. */
function chooseStart<S>(engine: PatchedEngine<S>, snapshot: S, { member, start }: SecondHalf): Step | null {
  if (isStopped(engine, snapshot, member)) return start;
  const isBack = start.postconditions.every((one) => engine.recovery.evaluateCondition(snapshot, one) === null);
  if (isBack && !hasWrongRole(engine, snapshot, start)) return null;
  const wait = buildWaitStep(
    createMessage("patch/step.wait", { member }),
    start.node,
    start.postconditions,
    start.deadlineMs,
  );
  return { ...wait, independentPart: member, ...(start.wrongRole && { wrongRole: start.wrongRole }) };
}

function isStopped<S>(engine: PatchedEngine<S>, snapshot: S, member: string): boolean {
  return listServers(engine, snapshot).some((one) => one.member === member && one.state === "stopped");
}

function hasWrongRole<S>(engine: PatchedEngine<S>, snapshot: S, { wrongRole }: Step): boolean {
  return wrongRole?.when.some((one) => engine.recovery.evaluateCondition(snapshot, one) === null) === true;
}

/** A boot starts a server without asking, so the rules for a start are applied before it, to what the command has left. */
export function listBootObstacles<S>(
  engine: PatchedEngine<S>,
  snapshot: S,
  half: SecondHalf,
  lookUp: PlanLookup,
): readonly Message[] {
  const { member, start } = half;
  if (hasWrongRole(engine, snapshot, start)) return [createMessage("patch/wrong-role", { member })];
  if (!isStopped(engine, snapshot, member)) return [];
  const facts = engine.recovery.safety?.describeStart(snapshot, member, lookUp) ?? null;
  if (facts === null) return [];
  return [...checkSavedRole(engine, snapshot, half, lookUp), ...(assessStart(facts).blockers ?? [])];
}

/** The start was planned before the command ran, which may have replaced the files that make the server a replica. */
function checkSavedRole<S>(
  engine: PatchedEngine<S>,
  snapshot: S,
  { member, start }: SecondHalf,
  lookUp?: PlanLookup,
): readonly Message[] {
  if (start.wrongRole === undefined || start.hasUnsavedRole || !isStopped(engine, snapshot, member)) return [];
  const facts = engine.recovery.safety?.describeStart(snapshot, member, lookUp);
  if (facts?.isSavedAsLeader !== true) return [];
  // The saved role may have gone with the data, as when its file system is not mounted. That is then the cause.
  const missingData = facts.data.kind === "present" ? [] : (assessStart(facts).blockers ?? []);
  return missingData.length > 0 ? missingData : [createMessage("patch/saved-as-leader", { member })];
}
