// Runs what clients may notice, and adds its measured length to the report.
import type { Message } from "../../contract/i18n/message";
import { describeMove } from "../../contract/logic/patch";
import type { Cluster } from "../../contract/model/inventory";
import type { RunRecord } from "../../contract/model/recovery";
import { findClientAddress } from "../engine/shared/client-routing/client-address";
import { createProbeRunner } from "../probe/run-probes";
import { wasStepSent } from "../recovery/journal/run-state";
import { measureInterruption, type ServiceSampler } from "../client-check/interruption/measure";
import { createServiceSampler } from "../client-check/interruption/sample";
import { recordInterruption, startSampledRun } from "../client-check/interruption/sampled-run";
import type { PatchDeps } from "./deps";
import type { PatchExecution } from "./execution";
import type { ClusterView } from "./read";

/** A stop ends with the process, and the elections that it causes can go on. */
const maxElectionSampleCount = 30;

function createSampler(deps: PatchDeps, cluster: Cluster, group: readonly string[]): ServiceSampler {
  return createServiceSampler(
    { ...deps, take: createProbeRunner(deps) },
    deps.getEngineForCluster(cluster),
    cluster,
    group,
  );
}

export async function measureSwitchover(
  { deps, patch }: PatchExecution,
  { cluster, snapshot }: ClusterView,
  group: readonly string[],
  approve: () => Promise<RunRecord>,
): Promise<RunRecord> {
  const { ended } = await startSampledRun(deps, cluster.clusterId, createSampler(deps, cluster, group), approve);
  const { run } = recordInterruption(deps, await ended, findClientAddress(snapshot));
  const { handover, approvedAt: at, steps } = run;
  if (steps.some(wasStepSent) && handover?.interruption !== undefined)
    patch.interruptions.push({ name: cluster.name, at, cause: describeMove(handover), length: handover.interruption });
  return run;
}

/** For a run during which the cluster itself moves leads, such as those of partitions, shards or regions. */
export async function measureMovingLeads(
  { deps, patch }: PatchExecution,
  cluster: Cluster,
  cause: Message,
  approve: () => Promise<RunRecord>,
): Promise<RunRecord> {
  const { ended } = await startSampledRun(
    deps,
    cluster.clusterId,
    createSampler(deps, cluster, []),
    approve,
    maxElectionSampleCount,
  );
  const { run, samples, measured } = await ended;
  const length =
    measured ?? measureInterruption({ samples, writesPausedAt: null, clientAddress: null, movesLeads: true });
  if (run.steps.some(wasStepSent)) patch.interruptions.push({ name: cluster.name, at: run.approvedAt, cause, length });
  return run;
}
