import { getNamedMember } from "../../../../contract/i18n/facts";
import { createMessage, type Message } from "../../../../contract/i18n/message";
import { findSuccessCaveat } from "../../../../contract/logic/run-caveat";
import { getStateAfterRollback } from "../plan/guards";
import { pollClusterBeforeSteps } from "./check-step";
import {
  endRun,
  redactMessage,
  type ExecutionDeps,
  type ActiveRecoveryRunHandle,
  type RunExecutionContext,
} from "./live-run";
import { wasStepSent } from "../journal/run-state";
import { concludeRun, listFailedParts } from "./partial-goal";
import type { Condition } from "../../../engines/api/recovery";
import type { SnapshotConditionChecker } from "./observe";
import { createCutOffCheck } from "./watch-cut-off";
import { createReturnedLeaderCheck } from "./watch-returns";
import { isHarmless, isSharedMessage } from "../../../../contract/logic/traits";
import { awaitNewBackup } from "./follow-task";

/**
 * How long a run that has reached its goal waits for a critical problem to clear. A started replica, for example, needs
 * a moment before its leader counts it.
 */
const criticalSettleMs = 5_000;
/** The rest of a goal may depend on a part that was left undone, as commits do on a replica. The operator must hear of that soon. */
const partialGoalWaitMs = 15_000;
/** Clients cannot write while their address has not followed, and a rehearsal can end that by going back. */
const rehearsalAddressWaitMs = 45_000;
/** A server may open its port, and a cluster accept writes, a little after its own report says so. */
const clientWaitMs = 20_000;

/**
 * Verifies that the cluster has reached the recovery's intended end state, in two consecutive polls. If the plan sets a
 * watch period, the state must also hold in every poll during that period.
 */
export async function verifyRecoveryGoalReached(
  deps: ExecutionDeps,
  live: ActiveRecoveryRunHandle,
  work: RunExecutionContext,
): Promise<void> {
  const until = deps.clock.monotonicMs() + work.verifyWithinMs + work.watchMs;
  const isPartial = !work.isUndo && listFailedParts(live.run()).length > 0;
  const partialUntil = isPartial
    ? deps.clock.monotonicMs() + Math.min(partialGoalWaitMs, work.verifyWithinMs / 2)
    : Infinity;
  const addressUntil =
    live.run().rehearsal?.half === "out" ? deps.clock.monotonicMs() + rehearsalAddressWaitMs : Infinity;
  const hasLeaderReturned = createReturnedLeaderCheck(deps.clock, live.run());
  const findCutOff = createCutOffCheck(deps, live.run());
  // A run in a host's scope has no server that a second poll could read.
  const neededPasses = work.cluster.members.length === 0 ? 1 : 2;
  let consecutivePasses = 0;
  let passingSince = 0;
  let missing: Message = createMessage("recovery/not-verified");
  let success: Message | null;
  const sent = live.run().steps.filter(wasStepSent);
  do {
    if (live.run().gaveWay && isHarmless(live.run())) return giveWay(deps, live);
    const seen = await pollClusterBeforeSteps(
      deps,
      work.cluster,
      sent.map(({ step }) => step),
      work.goal,
    );
    if (seen.kind === "elsewhere")
      return endRun(deps, live, "in-doubt", createMessage("recovery/judged-elsewhere", seen.way));
    const exit = seen.kind === "read" ? work.exits.findExit(seen.observation, work.goal, [live.run().target]) : null;
    if (exit !== null) return endRun(deps, live, "failed", exit);
    const reason = seen.kind === "unread" ? seen.reason : seen.observation.missing(work.goal);
    const isAddressLate = seen.kind === "read" && deps.clock.monotonicMs() >= addressUntil;
    const misrouted = isAddressLate ? seen.observation.missing(work.goal.filter(isAboutClientAddress)) : null;
    if (misrouted !== null) return endRun(deps, live, "failed", misrouted);
    const isCutShort = seen.kind === "read" && hasLeaderReturned(seen.observation) && reason !== null;
    if (isCutShort && !isPartial) return endRun(deps, live, "in-doubt", reason);
    if (seen.kind === "read" && reason !== null && (isCutShort || deps.clock.monotonicMs() >= partialUntil))
      return endRun(
        deps,
        live,
        "failed",
        createMessage("recovery/done-partly-critical", { ...reason.facts, finding: reason.code }),
      );
    const awaited = seen.kind === "read" && !work.isUndo ? findAwaitedHost(seen.observation, work.goal) : undefined;
    const cutOff = seen.kind === "read" && awaited !== undefined ? await findCutOff(seen.observation, awaited) : null;
    if (cutOff !== null)
      return endRun(
        deps,
        live,
        "failed",
        createMessage("recovery/done-partly-critical", { ...cutOff.facts, finding: cutOff.code }),
      );
    consecutivePasses = reason === null ? consecutivePasses + 1 : 0;
    if (consecutivePasses === 1) passingSince = deps.clock.monotonicMs();
    missing = reason ?? missing;
    const passingMs = deps.clock.monotonicMs() - passingSince;
    if (seen.kind === "read" && consecutivePasses >= neededPasses && passingMs >= work.watchMs) {
      if (work.isUndo) return endRun(deps, live, getStateAfterRollback(live.run()), describeVerifiedUndo(work));
      recordElectedLeader(live, seen.observation);
      success = seen.observation.describeSuccess();
      if (findSuccessCaveat({ verdict: success }) === null || passingMs >= criticalSettleMs) break;
    } else success = null;
    await deps.pause(deps.pollEveryMs);
  } while (deps.clock.monotonicMs() < until);
  if (success === null) endRun(deps, live, "in-doubt", missing);
  else await concludeWithClients(deps, live, work, success);
}

/** A run is not done while a server that should be serving fails a check that it passed before. */
async function concludeWithClients(
  deps: ExecutionDeps,
  live: ActiveRecoveryRunHandle,
  work: RunExecutionContext,
  success: Message,
): Promise<void> {
  const isServing = findSuccessCaveat({ verdict: success }) === null;
  const until = deps.clock.monotonicMs() + clientWaitMs;
  let failure = (await deps.checkClients?.(live.run(), isServing)) ?? null;
  while (failure !== null && deps.clock.monotonicMs() < until) {
    if (live.run().gaveWay && isHarmless(live.run())) return giveWay(deps, live);
    await deps.pause(2 * deps.pollEveryMs);
    // The poll tells the client check which servers run now.
    await pollClusterBeforeSteps(deps, work.cluster, []);
    failure = (await deps.checkClients?.(live.run(), isServing)) ?? null;
  }
  if (failure === null) {
    const backup = await awaitNewBackup(deps, live, work.cluster);
    if (backup === null) return endRun(deps, live, ...concludeRun(live.run(), success));
    return endRun(deps, live, backup.outcome === "missing" ? "failed" : "done", backup.verdict);
  }
  const verdict = createMessage("recovery/clients-refused", { ...failure.facts, finding: failure.code });
  endRun(deps, live, "failed", redactMessage(verdict) ?? verdict);
}

function giveWay(deps: ExecutionDeps, live: ActiveRecoveryRunHandle): void {
  endRun(deps, live, "failed", createMessage("recovery/gave-way.harmless"));
}

function isAboutClientAddress(condition: Condition): boolean {
  return isSharedMessage(condition, "holds.clients-reach-leader");
}

function recordElectedLeader(live: ActiveRecoveryRunHandle, observation: SnapshotConditionChecker): void {
  const { handover } = live.run();
  if (handover?.to !== null) return;
  const [to, ...others] = observation.listLeaders();
  if (to !== undefined && others.length === 0) live.record({ handover: { ...handover, to } });
}

/** Returns the host of the member that the first unmet condition is about. */
function findAwaitedHost(observation: SnapshotConditionChecker, goal: readonly Condition[]): string | undefined {
  const unmet = goal.find((condition) => observation.missing([condition]) !== null);
  return unmet && observation.listProcesses().find(({ member }) => member === getNamedMember(unmet.facts))?.node;
}

function describeVerifiedUndo({ rollback }: RunExecutionContext): Message {
  if (rollback !== null) return createMessage("recovery/taken-back", { step: rollback.from + 1 });
  return createMessage("recovery/verified-undone");
}
