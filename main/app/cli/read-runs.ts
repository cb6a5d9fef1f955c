import type { RunRecord } from "../../../contract/model/recovery";
import { canGiveWay } from "../../../contract/logic/command-runs";
import { getHostScopeId } from "../../recovery/runner/host-scope";
import { createMessage, type Message } from "../../../contract/i18n/message";
import { isJournalInUse } from "../../base/ipc/control-client";
import { getManualRollbackCommands, findNewRunBlocker, findUndoBlocker } from "../../recovery/runner/plan/guards";
import { isRunUnresolved } from "../../recovery/runner/journal/run-state";
import { closeInterruptedRuns } from "../../recovery/runner/execute/resolve-run";
import { sendCoreRequest, failCommand, type CommandContext } from "./context";
import { shortenRunId } from "./run-text";
import { closeRehearsalsOf } from "../../recovery/runner/journal/run-store";
import { explainReadOnly } from "../../../contract/logic/read-only";

/**
 * Returns a cluster's runs, oldest first. A run recorded as running is reported as interrupted if no process holds the
 * journal lock.
 */
export async function readRuns(context: CommandContext, clusterId: string): Promise<readonly RunRecord[]> {
  // Check the lock both before and after reading, because a run may start or end in between.
  const wasInUse = context.isAttached === true || isJournalInUse(context.directory);
  const stored = await sendCoreRequest(context, "recovery:runs", { clusterId });
  const nowMs = Date.now();
  const isHeld = wasInUse || isJournalInUse(context.directory);
  const closed = isHeld ? [] : closeInterruptedRuns(stored, nowMs);
  const interruptedRuns = isHeld ? [] : [...closeRehearsalsOf(stored, closed, nowMs), ...closed];
  const runs = stored.map((run) => interruptedRuns.find(({ runId }) => runId === run.runId) ?? run);
  // Work out from the run records whether each run can be rolled back. The backend's own answer would always be "no",
  // because this CLI process has opened the journal read-only.
  return runs.map((run) => ({
    ...run,
    undoObstacle: findUndoBlocker(run, runs, nowMs),
    byHand: getManualRollbackCommands(run),
  }));
}

export async function readAllRuns(context: CommandContext): Promise<readonly RunRecord[]> {
  const fleet = await sendCoreRequest(context, "fleet:read", undefined);
  const ids = [...fleet.map(({ clusterId }) => clusterId), ...(await listPatchedHostScopes(context))];
  const runs = await Promise.all(ids.map((clusterId) => readRuns(context, clusterId)));
  return runs.flat().toSorted((one, other) => one.approvedAt - other.approvedAt);
}

async function listPatchedHostScopes(context: CommandContext): Promise<readonly string[]> {
  const hosts = (await sendCoreRequest(context, "patch:list", {})).flatMap((one) => one.hosts);
  return [...new Set(hosts.filter(({ before }) => before !== null).map(({ node }) => getHostScopeId(node)))];
}

/** Finds a run by its ID or by a unique prefix of it. */
export async function findRun(context: CommandContext, id: string): Promise<RunRecord> {
  const [run, another] = (await readAllRuns(context)).filter(({ runId }) => id !== "" && runId.startsWith(id));
  if (another !== undefined) return failCommand(context, createMessage("cli/run-ambiguous", { id }));
  if (run !== undefined) return run;
  const { problem } = await sendCoreRequest(context, "recovery:journal", undefined);
  return failCommand(context, createMessage("cli/run-unknown", { id }), ...(problem === null ? [] : [problem]));
}

/**
 * Returns the reasons why no recovery can start on this cluster, such as read-only mode or an unresolved earlier run.
 * Each reason comes with the CLI command to run next. If `undoes` names a run to roll back, that run does not count as
 * a blocker.
 */
export async function findClusterRecoveryBlockers(
  context: CommandContext,
  clusterId: string,
  undoes: string | null = null,
): Promise<readonly Message[]> {
  const preferences = await sendCoreRequest(context, "preferences:read", undefined);
  if (preferences.readOnly) return [createMessage("cli/read-only")];
  const hasNarrowSetting = (preferences.readOnlyClusters ?? preferences.readOnlyEnvironments) !== undefined;
  const fleet = hasNarrowSetting ? await sendCoreRequest(context, "fleet:read", undefined) : [];
  const readOnly = explainReadOnly(
    preferences,
    fleet.find((one) => one.clusterId === clusterId),
  );
  if (readOnly !== null) return [readOnly];
  const nowMs = Date.now();
  const others = (await readRuns(context, clusterId)).filter((run) => run.runId !== undoes && !canGiveWay(run));
  return others.flatMap((run) => {
    const reason = findNewRunBlocker([run], nowMs);
    const hint = isRunUnresolved(run) ? "cli/next.show" : "cli/next.acknowledge";
    return reason === null ? [] : [reason, createMessage(hint, { id: shortenRunId(run.runId) })];
  });
}
