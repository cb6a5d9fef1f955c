import type { RunRecord } from "../../contract/model/recovery";
import { sentence, type Sentence } from "../../contract/i18n/message";
import { byHandOf, restingOf, undoObstacle } from "../recovery/plan/guards";
import { isUnsettled } from "../recovery/journal/run-state";
import { interrupted } from "../recovery/execute/settle";
import { ask, fail, type Context } from "./context";
import { isJournalInUse } from "./remote-core";
import { shortenId } from "./run-text";

/**
 * Returns a cluster's runs, oldest first. A run recorded as running is reported as interrupted if no process holds the
 * journal lock.
 */
export async function readRuns(context: Context, clusterId: string): Promise<readonly RunRecord[]> {
  // Check the lock both before and after reading, because a run may start or end in between.
  const wasInUse = isJournalInUse(context.directory);
  const stored = await ask(context, "recovery:runs", { clusterId });
  const nowMs = Date.now();
  const left = wasInUse || isJournalInUse(context.directory) ? [] : interrupted(stored, nowMs);
  const runs = stored.map((run) => left.find(({ runId }) => runId === run.runId) ?? run);
  // Recompute the rollback blocker, because a read-only core reports its own lack of write access as the blocker.
  return runs.map((run) => ({ ...run, undoObstacle: undoObstacle(run, runs, nowMs), byHand: byHandOf(run) }));
}

export async function readAllRuns(context: Context): Promise<readonly RunRecord[]> {
  const fleet = await ask(context, "fleet:read", undefined);
  const runs = await Promise.all(fleet.map(({ clusterId }) => readRuns(context, clusterId)));
  return runs.flat().toSorted((one, other) => one.approvedAt - other.approvedAt);
}

/** Finds a run by its ID or by a unique prefix of it. */
export async function findRun(context: Context, id: string): Promise<RunRecord> {
  const [run, another] = (await readAllRuns(context)).filter(({ runId }) => id !== "" && runId.startsWith(id));
  if (another !== undefined) return fail(context, sentence("cli/run-ambiguous", { id }));
  if (run !== undefined) return run;
  const { problem } = await ask(context, "recovery:journal", undefined);
  return fail(context, sentence("cli/run-unknown", { id }), ...(problem === null ? [] : [problem]));
}

/**
 * Returns the reasons why no plan can be approved on this cluster now, each with the command to run next. The run being
 * rolled back (`undoes`) is ignored.
 */
export async function findClusterBlockers(
  context: Context,
  clusterId: string,
  undoes: string | null = null,
): Promise<readonly Sentence[]> {
  if ((await ask(context, "preferences:read", undefined)).readOnly) return [sentence("cli/read-only")];
  const nowMs = Date.now();
  const others = (await readRuns(context, clusterId)).filter(({ runId }) => runId !== undoes);
  return others.flatMap((run) => {
    const reason = restingOf([run], nowMs);
    const hint = isUnsettled(run) ? "cli/next.show" : "cli/next.acknowledge";
    return reason === null ? [] : [reason, sentence(hint, { id: shortenId(run.runId) })];
  });
}
