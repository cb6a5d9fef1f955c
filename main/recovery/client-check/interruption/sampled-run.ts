// Samples a cluster's service during a change of leader, and records the interruption in the run.
import { once } from "node:events";
import type { Interruption } from "../../../../contract/model/leader-change";
import type { RunRecord } from "../../../../contract/model/recovery";
import { wasStepSent } from "../../runner/journal/run-state";
import type { RecoveryRunner } from "../../runner/runner";
import type { CanaryMeasurement } from "./by-canary";
import { chooseSamplePauseMs, measureInterruption, type ServiceSample, type ServiceSampler } from "./measure";

export interface SamplingDeps {
  readonly pause: (ms: number) => Promise<void>;
  readonly runner: RecoveryRunner;
  /** Aborted when Evenkeel exits. */
  readonly closing: AbortSignal;
  /** Resolves to null if the cluster has no canary. */
  readonly startMeasuring?: (clusterId: string) => Promise<CanaryMeasurement | null>;
}

interface SampledRun {
  readonly run: RunRecord;
  readonly samples: readonly ServiceSample[];
  /** The canary's measurement, which replaces what the samples suggest. */
  readonly measured: Interruption | null;
}

const maxBaselineAttempts = 4;
const retryPauseMs = 1_000;
/** A run that fails can end before clients are directed to the new leader. Sentinels, for example, tell each other every 2 s. */
const defaultServiceWaitMs = 5_000;

/** After the run, samples continue until clients are served again, for at most `serviceWaitMs`. */
export async function startSampledRun(
  deps: SamplingDeps,
  clusterId: string,
  sample: ServiceSampler,
  approve: () => Promise<RunRecord>,
  serviceWaitMs = defaultServiceWaitMs,
): Promise<{ readonly run: RunRecord; readonly ended: Promise<SampledRun> }> {
  const over = new AbortController();
  const baseline = await takeBaseline(deps, sample);
  const finishMeasuring = await deps.startMeasuring?.(clusterId);
  const sampling = sampleUntil(deps, sample, baseline, over.signal, serviceWaitMs);
  const conclude = async (ending: Promise<RunRecord>): Promise<SampledRun> => {
    const finished = Promise.all([ending.finally(() => over.abort()), sampling]);
    // The canary must return to its usual pace however the run ends.
    await Promise.allSettled([finished]);
    const measured = (await finishMeasuring?.()) ?? null;
    const [run, samples] = await finished;
    return { run, samples, measured };
  };
  try {
    const run = await approve();
    return { run, ended: conclude(deps.runner.ended(run.runId)) };
  } catch (error) {
    over.abort();
    await Promise.all([sampling, finishMeasuring?.()]);
    throw error;
  }
}

/** Passes over the first sample, which fills the cache of slow readings, and over a momentary fault such as a late replica. */
async function takeBaseline(deps: SamplingDeps, sample: ServiceSampler): Promise<ServiceSample> {
  await sample();
  for (let attempt = 1; ; attempt += 1) {
    const taken = await sample();
    if (taken.fault === null || attempt === maxBaselineAttempts) return taken;
    await deps.pause(retryPauseMs);
  }
}

async function sampleUntil(
  deps: SamplingDeps,
  sample: ServiceSampler,
  first: ServiceSample,
  over: AbortSignal,
  serviceWaitMs: number,
): Promise<readonly ServiceSample[]> {
  const samples = [first];
  const ending = once(over, "abort");
  for (let isOver = false; !isOver; samples.push(await sample())) {
    await Promise.race([deps.pause(chooseSamplePauseMs(samples)), ending]);
    isOver = over.aborted;
    if (deps.closing.aborted) return samples;
  }
  for (let waitedMs = 0; waitedMs < serviceWaitMs && samples.at(-1)?.clients !== "served";) {
    const pauseMs = chooseSamplePauseMs(samples);
    await deps.pause(pauseMs);
    if (deps.closing.aborted) break;
    const taken = await sample();
    samples.push(taken);
    waitedMs += pauseMs + Math.max(0, taken.endedAt - taken.startedAt);
  }
  return samples;
}

export function recordInterruption(
  deps: SamplingDeps,
  { run, samples, measured }: SampledRun,
  clientAddress: string | null,
): { readonly run: RunRecord; readonly service: ServiceSample } {
  deps.closing.throwIfAborted();
  const [first, service] = [samples[0], samples.at(-1)];
  if (first === undefined || service === undefined) throw new Error("a run has at least one sample");
  const writesPausedAt = run.steps.find((one) => one.pausesWrites && wasStepSent(one))?.startedAt ?? null;
  const interruption = measured ?? measureInterruption({ samples, writesPausedAt, clientAddress });
  const { from = null, to = null } = run.handover ?? {};
  const elected = service.leader === from ? null : service.leader;
  return { run: deps.runner.amend(run.runId, { handover: { from, to: to ?? elected, interruption } }), service };
}
