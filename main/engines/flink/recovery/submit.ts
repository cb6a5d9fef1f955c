import { createMessage, type MessageCode } from "../../../../contract/i18n/message";
import { createWarning, type Warning } from "../../../../contract/model/warning";
import { getOptionValue, getTextOptionValue } from "../../../../contract/logic/recovery-options";
import type { PlanEffect } from "../../../../contract/model/plan-effects";
import type { Condition, Step } from "../../api/recovery";
import { getDetailValue } from "../../shared/rest/details";
import type { RememberedJob } from "../model/memory";
import { shrinksJobsToFit } from "../reading/options";
import { getLastKnownOptions } from "../snapshot";
import { formatCheckpointSettings } from "./checkpoint-settings";
import { conditions } from "./conditions";
import { refuse, type PlanContext } from "./lookups";
import { findOwnCheckpointDirectory } from "./paths";
import { planCommandSubmission } from "./submit-command";
import { formatJarNames, listUploadedJars, planJarSubmission } from "./submit-jar";
import {
  needsNewApplication,
  parallelismOption,
  refusePlaceholders,
  type Submission,
  type SubmitRequest,
} from "./submit-options";
import { requireCapacity } from "./successor/capacity";

export interface JobStart {
  /** The steps that change no job and must come before the old job is stopped. */
  readonly preparations: readonly Step[];
  readonly steps: readonly Step[];
  readonly warnings: readonly Warning[];
  readonly goal: readonly Condition[];
  readonly effects: readonly PlanEffect[];
}

/** Allows for YARN to start the containers and for the tasks to load a large state. */
const startTimeoutMs = 10 * 60_000;

/**
 * Plans the start of a job in the place of `job`, from the state at `statePath`. `heldSlots` become free before the
 * start, and `preconditions` must hold immediately before it.
 */
export function planJobStart(
  context: PlanContext,
  job: RememberedJob,
  statePath: string,
  { heldSlots, preconditions }: { readonly heldSlots: number; readonly preconditions: readonly Condition[] },
): JobStart {
  const { snapshot } = context;
  refusePlaceholders(context);
  const planSubmission = chooseSubmission(context);
  const actual = findFormerParallelism(context, job);
  const chosen = getOptionValue(parallelismOption, context.options);
  // A job that the scheduler has shrunk asks for its full parallelism again, and needs only the slots that it had.
  const wanted = shrinksJobsToFit(getLastKnownOptions(snapshot)) ? job.wantedParallelism : null;
  const formerParallelism = wanted ?? actual;
  const parallelism = chosen || formerParallelism;
  const isShrunk = wanted !== null && parallelism === wanted;
  const request = { job, statePath, formerParallelism, parallelism };
  requireCapacity(context, { job, formerParallelism: actual, parallelism: isShrunk ? actual : parallelism }, heldSlots);
  const { preparations, node, effect, warnings, mayDropState = false } = planSubmission(context, request);
  const params = { name: job.name, path: statePath };
  const settings = job.checkpointConfiguration;
  const directory = findOwnCheckpointDirectory(job);
  const unchanged = [
    ...(parallelism === null || isShrunk ? [] : [conditions.atParallelism({ ...params, parallelism })]),
    ...(settings === null
      ? []
      : [conditions.sameSettings({ ...params, settings: formatCheckpointSettings(settings) })]),
  ];
  const checkpointed = settings?.intervalMs == null ? [] : [conditions.checkpointed(params)];
  const isRunning = [conditions.restored(params), conditions.settingsRead(params)];
  // YARN accepts an application long before its job runs, and goes on retrying one that cannot restore its state.
  const isDeployed = needsNewApplication(snapshot)
    ? [conditions.newApplication({ former: snapshot.yarn?.application?.id ?? "" })]
    : null;
  const submit: Step = {
    title: createMessage("flink/step.submit", params),
    node,
    effect,
    changes: true,
    deadlineMs: startTimeoutMs,
    preconditions,
    postconditions: isDeployed ?? isRunning,
    undo: { kind: "none", reason: createMessage("flink/no-undo.submitted") },
  };
  const awaitStart = buildWaitStep(node, "flink/step.await-start", startTimeoutMs, [], isRunning);
  const confirm = buildWaitStep(
    node,
    checkpointed.length > 0 ? "flink/step.await-checkpoint" : "flink/step.check-job",
    2 * (settings?.intervalMs ?? 0) + (settings?.minPauseMs ?? 0) + (settings?.timeoutMs ?? 60_000),
    unchanged,
    checkpointed,
  );
  const isRescaled = formerParallelism !== null && parallelism !== null && parallelism !== formerParallelism;
  return {
    preparations,
    steps: [submit, ...(isDeployed === null ? [] : [awaitStart]), confirm],
    effects: mayDropState ? [{ kind: "possible-loss", message: createMessage("flink/warning.drops-state") }] : [],
    warnings: [
      ...(isRescaled
        ? [
            createWarning("flink/warning.rescaled", ["start-fails unchecked"], {
              before: formerParallelism,
              after: parallelism,
            }),
          ]
        : []),
      ...(isShrunk ? [createWarning("flink/warning.shrunk", [], { name: job.name, wanted })] : []),
      ...(isMetaspaceFull(snapshot) ? [createWarning("flink/warning.metaspace", ["work-ended eventually"])] : []),
      ...warnings,
      ...(settings === null ? [createWarning("flink/warning.settings-unknown", [], { name: job.name })] : []),
    ],
    goal: [
      conditions.restored(params),
      ...checkpointed,
      ...unchanged,
      ...(directory !== null && checkpointed.length > 0 ? [conditions.sameDirectory({ ...params, directory })] : []),
    ],
  };
}

function isMetaspaceFull({ deployment, memory }: PlanContext["snapshot"]): boolean {
  return deployment.mode === "session" && Object.keys(memory.ongoing).some((key) => key.startsWith("metaspace "));
}

/** The operator can stop a step that only waits, and an unmet precondition ends the run at once. */
function buildWaitStep(
  node: string,
  title: MessageCode,
  deadlineMs: number,
  preconditions: readonly Condition[],
  postconditions: readonly Condition[],
): Step {
  return {
    title: createMessage(title),
    node,
    effect: { kind: "run", command: { argv: ["true"] } },
    changes: false,
    deadlineMs,
    preconditions,
    postconditions,
    undo: { kind: "needless", reason: createMessage("flink/no-undo.looked") },
  };
}

/** Flink records neither the jar nor the arguments of a job, so the operator has to name them. */
function chooseSubmission(context: PlanContext): (context: PlanContext, request: SubmitRequest) => Submission {
  const { snapshot, options } = context;
  const has = (name: string): boolean => getTextOptionValue(name, options) !== "";
  if (has("submitCommand"))
    return ["jar", "entryClass", "arguments"].some(has)
      ? refuse(createMessage("flink/jar-and-command"))
      : planCommandSubmission;
  if (snapshot.deployment.mode === "application" || snapshot.endpoint === null)
    return refuse(
      createMessage(
        snapshot.yarn === null ? "flink/needs-command" : "flink/needs-command-on-yarn",
        describeApplication(context),
      ),
    );
  if (has("jar")) return planJarSubmission;
  return refuse(
    createMessage("flink/needs-jar", { jars: formatJarNames(listUploadedJars(context).map(({ name }) => name)) }),
  );
}

function describeApplication({ snapshot }: PlanContext): { readonly application: string } {
  return { application: snapshot.observers[0]?.memberConfig.settings.applicationName ?? "" };
}

/** Returns the job's default parallelism. The highest one of a vertex can be one that the program sets. */
function findFormerParallelism({ snapshot }: PlanContext, { id, parallelism, vertices }: RememberedJob): number | null {
  const execution = getDetailValue(snapshot.report)?.jobs.find((one) => one.id === id)?.execution;
  const configured = (execution && getDetailValue(execution))?.parallelism;
  return vertices.find((one) => one.parallelism === configured)?.parallelism ?? parallelism;
}
