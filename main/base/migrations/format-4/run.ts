// Adds to a run of formats 1 to 3 what later code reads from fields, and earlier code read from names and titles.
import { hasRecoveryTrait, isLeaderChange } from "../../../../contract/logic/traits";
import type { Handover } from "../../../../contract/model/leader-change";
import { runRecordSchema, type PlanStep, type RunRecord, type StepTask } from "../../../../contract/model/recovery";
import { isRecord } from "../../files/format-version";
import { listStoredTraits } from "./stored-names";
import { addFindingTraits } from "./traits";

/** The keys of a step's conditions in format 1. */
const renamedKeys: Readonly<Partial<Record<string, string>>> = {
  stillSafe: "preconditions",
  achieved: "postconditions",
};

/** A run that is not valid is returned as it is, for the caller to report. */
export function upgradeRun(stored: unknown): unknown {
  const parsed = runRecordSchema.safeParse(addFindingTraits(renameKeys(stored)));
  if (!parsed.success) return stored;
  const run = { ...parsed.data, traits: parsed.data.traits ?? listStoredTraits(parsed.data.action, "recovery") };
  const operationId = run.operationId ?? inferOperationId(run);
  const handover = run.handover ?? (isLeaderChange(run) ? inferHandover(run) : undefined);
  return {
    ...run,
    ...(operationId !== undefined && { operationId }),
    ...(handover && { handover }),
    // Runs from before `traits` may predate `effects` too.
    ...(parsed.data.traits === undefined && { areEffectsUnknown: true }),
    steps: run.steps.map((one) => {
      const task = inferTask(one.step);
      return task === undefined ? one : { ...one, step: { ...one.step, task } };
    }),
  };
}

function renameKeys(value: unknown): unknown {
  if (Array.isArray(value)) return value.map(renameKeys);
  if (!isRecord(value)) return value;
  const rename = (name: string): string => ("stillSafe" in value ? (renamedKeys[name] ?? name) : name);
  return Object.fromEntries(Object.entries(value).map(([name, own]) => [rename(name), renameKeys(own)]));
}

function inferOperationId(run: RunRecord): string | undefined {
  const standsForItself = run.rolling !== undefined || hasRecoveryTrait(run, "rebuilds-from-backup");
  return standsForItself ? run.runId : run.rehearsal?.rehearsalId;
}

/** These runs name the members only in effects and steps, if at all. */
function inferHandover({ effects = [], steps, target, ...run }: RunRecord): Handover {
  const from = effects.find(({ unsentBy }) => unsentBy !== undefined)?.unsentBy ?? null;
  const promoted = steps.findLast(({ promotes }) => promotes !== undefined)?.promotes;
  // The target of any other leader change may be the leader that gives way.
  return { from, to: promoted ?? (hasRecoveryTrait(run, "needs-redirect") ? target : null) };
}

function inferTask({ title: { code, facts } }: PlanStep): StepTask | undefined {
  const { member, version, savesJob } = facts;
  if (savesJob !== undefined) return { kind: "save-job", job: String(savesJob) };
  switch (code) {
    case "recovery/step.command":
      return { kind: "command" };
    case "restore/rebuild.step.set-aside":
      return { kind: "set-aside", member: String(member) };
    case "restore/rebuild.step.install":
      return version === undefined ? undefined : { kind: "install", version: String(version) };
    default:
      return undefined;
  }
}
