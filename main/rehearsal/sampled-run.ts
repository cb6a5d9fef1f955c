// Samples a cluster's service during a change of leader, and records the interruption in the run.
import type { RunRecord } from "../../contract/model/recovery";
import { wasStepSent } from "../recovery/journal/run-state";
import type { RehearsalDeps } from "./deps";
import type { EndedHalf } from "./judge";
import { chooseSamplePauseMs, measureInterruption, type ServiceSample, type ServiceSampler } from "./measure";

type SamplingDeps = Pick<RehearsalDeps, "pause" | "runner" | "closing">;
type SampledRun = readonly [RunRecord, readonly ServiceSample[]];

const maxBaselineAttempts = 4;
const retryPauseMs = 1_000;

/** After the run, up to `maxLateSampleCount` more samples wait for the service to return. */
export async function startSampledRun(
  deps: SamplingDeps,
  sample: ServiceSampler,
  approve: () => Promise<RunRecord>,
  maxLateSampleCount = 0,
): Promise<{ readonly run: RunRecord; readonly ended: Promise<SampledRun> }> {
  const over = new AbortController();
  const sampling = sampleUntil(deps, sample, await takeBaseline(deps, sample), over.signal, maxLateSampleCount);
  try {
    const run = await approve();
    return { run, ended: Promise.all([deps.runner.ended(run.runId).finally(() => over.abort()), sampling]) };
  } catch (error) {
    over.abort();
    await sampling;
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
  maxLateSampleCount: number,
): Promise<readonly ServiceSample[]> {
  const samples = [first];
  for (let isOver = false; !isOver; samples.push(await sample())) {
    await deps.pause(chooseSamplePauseMs(samples));
    isOver = over.aborted;
    if (deps.closing.aborted) return samples;
  }
  for (let count = 0; count < maxLateSampleCount && samples.at(-1)?.clients !== "served"; count += 1) {
    await deps.pause(chooseSamplePauseMs(samples));
    if (deps.closing.aborted) break;
    samples.push(await sample());
  }
  return samples;
}

export function recordInterruption(
  deps: SamplingDeps,
  [run, samples]: SampledRun,
  clientAddress: string | null,
): EndedHalf {
  deps.closing.throwIfAborted();
  const [first, service] = [samples[0], samples.at(-1)];
  if (first === undefined || service === undefined) throw new Error("a run has at least one sample");
  const writesPausedAt = run.steps.find((one) => one.pausesWrites && wasStepSent(one))?.startedAt ?? null;
  const interruption = measureInterruption({ samples, writesPausedAt, clientAddress });
  const { from = null, to = null } = run.handover ?? {};
  const elected = service.leader === from ? null : service.leader;
  return { run: deps.runner.amend(run.runId, { handover: { from, to: to ?? elected, interruption } }), service };
}
