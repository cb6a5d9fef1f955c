import { createMessage } from "../../../../contract/i18n/message";
import { createWarning, toWarnings, type Warning } from "../../../../contract/model/warning";
import { getTextOptionValue } from "../../../../contract/logic/recovery-options";
import { createStateOwnerFinder } from "../model/jobs";
import type { RememberedJob, RestorePoint } from "../model/memory";
import { findLatestRestorePoint } from "../model/remember-jobs";
import { catchRefusal, refuse, type PlanContext } from "./lookups";
import { isSameStatePath, isUsableStatePath, normalizeStatePath, lacksJobDirectory } from "./paths";
import { canListState, listStoredStates, type StoredState } from "./state-listing";
import { requireSubmitMember } from "./submit-options";
import { isVersionAtLeast } from "./checkpoint-settings";

export interface ChosenState {
  readonly path: string;
  readonly warnings: readonly Warning[];
}

/** Chooses the state from which a dead job is resubmitted: the newest that exists, unless the operator names one. */
export function chooseRestorePoint(context: PlanContext, job: RememberedJob): ChosenState {
  const { path, warnings } = locateBeforeAbandonedSavepoint(context, job) ?? locateRestorePoint(context, job);
  return { path, warnings: [...listForeignStateWarnings(context, job, path), ...warnings] };
}

/**
 * A job that went back behind a savepoint has written those records again, so the savepoint's transactions must not be
 * committed. Returns null if that did not happen, or if only the savepoint is left.
 */
function locateBeforeAbandonedSavepoint(context: PlanContext, job: RememberedJob): ChosenState | null {
  const path = job.abandonedSavepoint;
  if (findLatestRestorePoint(job)?.path !== path || getTextOptionValue("checkpoint", context.options) !== "")
    return null;
  const found = catchRefusal(() => locateRestorePoint(context, { ...job, savepoint: null }, path));
  if ("blockers" in found) return null;
  return { ...found, warnings: [...found.warnings, createWarning("flink/warning.savepoint-abandoned", [], { path })] };
}

/** Jobs of one program can restore each other's state without an error, and then read from the wrong positions. */
function listForeignStateWarnings(
  { snapshot: { rememberedJobs } }: PlanContext,
  job: RememberedJob,
  path: string,
): readonly Warning[] {
  const owner = createStateOwnerFinder(rememberedJobs)(path);
  const runs = new Set([job.id]);
  for (const id of runs) for (const earlier of rememberedJobs) if (earlier.replacedBy === id) runs.add(earlier.id);
  if (owner === undefined || runs.has(owner.id)) return [];
  return [createWarning("flink/warning.foreign-state", [], { name: job.name, other: owner.name, id: owner.id })];
}

function locateRestorePoint(context: PlanContext, job: RememberedJob, abandonedPath?: string): ChosenState {
  const { name } = job;
  const given = getTextOptionValue("checkpoint", context.options).replace(/\/(?:_metadata)?$/, "");
  if (given !== "" && !isUsableStatePath(given)) refuse(createMessage("flink/bad-path", { path: given }));
  const known = findLatestRestorePoint(job) ?? job.expectedState;
  const prefixes = listStatePrefixes(context, job);
  const wanted = given || known?.path;
  const member = requireSubmitMember(context);
  const { node } = member;
  const unchecked = {
    path: given,
    warnings: [createWarning("flink/warning.state-unchecked", ["start-fails unchecked"], { path: given })],
  };
  if (wanted !== undefined && !canListState(wanted))
    return given === "" ? refuse(createMessage("flink/state-not-listable", { path: wanted })) : unchecked;
  const exact = [known?.path ?? "", given].filter((path) => path !== "");
  const readings = listStoredStates(context, member, [...new Set([...prefixes, ...exact])].filter(canListState));
  const [failure] = readings.flatMap((one) => (one.kind === "value" ? [] : [one.reason]));
  if (failure !== undefined)
    return given === ""
      ? refuse(createMessage("flink/state-not-listed", { name, node, path: known?.path ?? "" }), failure)
      : { ...unchecked, warnings: [...unchecked.warnings, ...toWarnings([], failure)] };
  const listed = readings.flatMap((one) => (one.kind === "value" ? one.value : []));
  const abandonedAtMs = listed.find(({ path }) => isSameStatePath(abandonedPath, path))?.writtenAtMs ?? -1;
  const stored = listed.filter(({ path, writtenAtMs }) => /\/chk-\d+$/.test(path) || writtenAtMs > abandonedAtMs);
  const isOwn = ({ path }: StoredState): boolean =>
    isSameStatePath(known?.path, path) ||
    prefixes.some((prefix) => normalizeStatePath(path).startsWith(normalizeStatePath(prefix)));
  const newest = findNewestState(stored.filter(isOwn), known);
  const chosen =
    given === ""
      ? requireNewestState(job, node, newest, known)
      : (stored.find(({ path }) => isSameStatePath(path, given)) ??
        refuse(createMessage("flink/no-metadata", { path: given, node })));
  if (!isUsableStatePath(chosen.path)) refuse(createMessage("flink/bad-path", { path: chosen.path }));
  const savedAtMs = (isSameStatePath(known?.path, chosen.path) ? known?.triggeredAtMs : null) ?? chosen.writtenAtMs;
  const ageMs = Math.max(0, context.snapshot.nowMs - savedAtMs);
  // Since Flink 1.15, a restart goes back to the last checkpoint even if a savepoint is newer.
  const mayBeSkipped =
    !/\/chk-\d+$/.test(chosen.path) &&
    job.outcome !== "finished" &&
    job.checkpoint !== null &&
    isVersionAtLeast(context.snapshot.version, "1.15");
  const hasNewer =
    newest !== undefined && !isSameStatePath(newest.path, chosen.path) && newest.writtenAtMs >= chosen.writtenAtMs;
  return {
    path: chosen.path,
    warnings: [
      createWarning("flink/warning.state-age", [], { name, path: chosen.path, ageMs, at: savedAtMs }),
      ...(mayBeSkipped ? [createWarning("flink/warning.savepoint-skipped", [], { name })] : []),
      ...(hasNewer ? [createWarning("flink/warning.newer-state", [], { path: newest.path })] : []),
    ],
  };
}

/** Lists the beginnings of the paths at which the job's own checkpoints and savepoints can be. */
function listStatePrefixes(
  { snapshot: { configuration } }: PlanContext,
  { id, checkpoint, savepoint }: RememberedJob,
): readonly string[] {
  const getParent = (path: string | undefined): string | undefined => path?.replace(/\/[^/]+$/, "");
  const seenIn = getParent(checkpoint?.path);
  // The remembered checkpoint may be one that the job restored from its predecessor's directory.
  const checkpointDirectories = [
    seenIn?.replace(/\/[0-9a-f]{32}$/, `/${id}`),
    configuration?.checkpointDirectory?.replace(/\/*$/, `/${id}`),
  ];
  // A savepoint's name has only the first six digits of the job's ID, which application mode can make the same for all jobs.
  const savepointDirectories = /^(?:0{6}|f{6})/.test(id)
    ? []
    : [getParent(savepoint?.path), configuration?.savepointDirectory?.replace(/\/+$/, "")];
  return [
    ...checkpointDirectories.flatMap((directory) => (directory === undefined ? [] : [`${directory}/chk-`])),
    ...savepointDirectories.flatMap((directory) =>
      directory === undefined ? [] : [`${directory}/savepoint-${id.slice(0, 6)}-`],
    ),
  ];
}

function getCheckpointId({ path }: StoredState, known: RestorePoint | null): number | null {
  if (known !== null && isSameStatePath(known.path, path)) return known.id;
  const id = /\/chk-(\d+)$/.exec(path)?.[1];
  return id === undefined ? null : Number(id);
}

/** Orders by time, and by ID if the times are equal. A checkpoint then wins against a savepoint of unknown ID. */
function findNewestState(states: readonly StoredState[], known: RestorePoint | null): StoredState | undefined {
  const getRank = (state: StoredState): number => getCheckpointId(state, known) ?? -1;
  return states.toSorted((one, other) => other.writtenAtMs - one.writtenAtMs || getRank(other) - getRank(one))[0];
}

/** Falling back to an older state repeats more work than the operator expects, so that is never done unasked. */
function requireNewestState(
  { id, name }: RememberedJob,
  node: string,
  newest: StoredState | undefined,
  known: RestorePoint | null,
): StoredState {
  if (newest === undefined)
    return refuse(
      known === null
        ? createMessage("flink/no-state-known", { name })
        : createMessage("flink/state-deleted", { name, node, path: known.path }),
    );
  if (known === null || isSameStatePath(known.path, newest.path)) return newest;
  // In application mode, Flink 1.14 gives every job the ID 0, so jobs can share one checkpoint directory.
  if (/^0+$/.test(id) || lacksJobDirectory(newest.path))
    refuse(createMessage("flink/state-ambiguous", { name, path: known.path, found: newest.path }));
  const foundId = getCheckpointId(newest, known);
  const isNewer = foundId === null ? newest.writtenAtMs >= (known.triggeredAtMs ?? 0) : foundId > known.id;
  return isNewer
    ? newest
    : refuse(createMessage("flink/only-older-state", { name, path: known.path, found: newest.path }));
}
