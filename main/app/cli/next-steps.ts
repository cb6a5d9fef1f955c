// What the command line recommends: checked suggestions, and the checklist after a change of leader.
import { createMessage } from "../../../contract/i18n/message";
import { findChecklistRun, listChecklist } from "../../../contract/logic/checklist";
import { needsReview } from "../../../contract/logic/run-caveat";
import { findClientRedirect, isRedirectConfirmed } from "../../../contract/logic/statements/client-redirect";
import type { Assessment } from "../../../contract/model/assessment";
import type { IncidentTask } from "../../../contract/model/history/incident";
import type { RunRecord } from "../../../contract/model/recovery";
import { quoteShellArgs } from "../../remote/ssh/quote";
import { joinSentences, sendCoreRequest, type CommandContext } from "./context";
import { isKnownMessageCode } from "./output";
import { readRuns } from "./read-runs";
import { shortenRunId, stripEnginePrefix } from "./run-text";
import { maxAftermathMs } from "../../../contract/logic/history/outages";

export function formatRecoverCommand(
  cluster: string,
  { action, target }: { readonly action: string; readonly target: string | null },
): string {
  return quoteShellArgs([
    "evenkeel",
    "recover",
    cluster,
    stripEnginePrefix(action),
    ...(target === null ? [] : [target]),
  ]);
}

/** Plans the recommended recoveries on trial. A viewer may not, and gets the results that the server already has. */
export async function checkSuggestions({ core }: CommandContext, assessment: Assessment): Promise<Assessment> {
  if (assessment.findings.length === 0) return assessment;
  const reply = await core.handle("preflight:suggestions", { clusterId: assessment.clusterId });
  return reply.ok ? { ...assessment, recoveries: reply.value } : assessment;
}

/** Makes the results of the trials part of the core's own assessment, from which it builds an incident's tasks. */
export async function refreshSuggestions({ core }: CommandContext, clusterId: string): Promise<void> {
  const reply = await core.handle("preflight:suggestions", { clusterId });
  const isChanged =
    reply.ok && reply.value.some(({ targets }) => targets.some((one) => one.notSuggested !== undefined));
  if (isChanged) await core.handle("cluster:refresh", { clusterId });
}

/** Reads the cluster again after a change of leader, and formats what is left to do. */
export async function formatChecklistAfterRun(context: CommandContext, run: RunRecord): Promise<readonly string[]> {
  const { clusterId, clusterName } = run;
  const refreshed = await context.core.handle("cluster:refresh", { clusterId });
  const read = refreshed.ok ? await context.core.handle("cluster:read", { clusterId }) : refreshed;
  const redirect = [findClientRedirect(run) ?? []].flat();
  // The run's own outcome decides the exit code.
  if (!read.ok) return [...redirect, read.sentence].map(context.translate);
  const checklist = read.value && (await readChecklist(context, await checkSuggestions(context, read.value)));
  return checklist ? formatChecklist(context, clusterName, checklist) : redirect.map(context.translate);
}

export interface Checklist {
  readonly tasks: readonly IncidentTask[];
  /** The runs that keep the next recovery from starting. */
  readonly unacknowledged: readonly RunRecord[];
}

/** Returns null unless a change of leader has left something to do. */
export async function readChecklist(context: CommandContext, assessment: Assessment): Promise<Checklist | null> {
  const runs = await readRuns(context, assessment.clusterId);
  const change = findChecklistRun(assessment, runs);
  if (change === null) return null;
  const isRedirected = await readIsRedirected(context, change);
  const tasks = listChecklist({ assessment, change, runs, isRedirected, has: isKnownMessageCode });
  const unacknowledged = runs.filter((run) => needsReview(run) && run.approvedAt >= change.approvedAt);
  return tasks.length === 0 ? null : { tasks, unacknowledged };
}

async function readIsRedirected(context: CommandContext, change: RunRecord): Promise<boolean> {
  const { clusterId, runId } = change;
  const { incidents } = await sendCoreRequest(context, "incidents:list", {
    clusterId,
    fromMs: Date.now() - maxAftermathMs,
  });
  const incidentId = incidents.find(({ runIds }) => runIds.includes(runId))?.incidentId;
  if (incidentId === undefined) return false;
  return isRedirectConfirmed((await sendCoreRequest(context, "incident:read", { incidentId })).notes, change);
}

/** Puts each command on a line of its own, so that it can be copied. */
export function formatChecklist(
  { translate }: CommandContext,
  cluster: string,
  { tasks, unacknowledged }: Checklist,
): readonly string[] {
  const acknowledgements = unacknowledged.map(({ runId }) => `evenkeel runs acknowledge ${shortenRunId(runId)}`);
  const firstRecovery = tasks.find(({ acts }) => acts.length > 0);
  const lines = tasks.flatMap((task, at) => {
    const commands = [
      ...(task.command === undefined ? [] : [task.command]),
      ...(task === firstRecovery ? acknowledgements : []),
      ...task.acts.slice(0, 1).map((act) => formatRecoverCommand(cluster, act)),
    ];
    return [
      `  ${at + 1}. ${task.messages.map(translate).reduce((text, next) => joinSentences(text, next))}`,
      ...commands.map((one) => `       ${one}`),
    ];
  });
  return [translate(createMessage("cli/next-steps")), ...lines];
}
