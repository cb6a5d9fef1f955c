// Runs what clients may notice, and adds its measured length to the report.
import { createMessage, type Message } from "../../../contract/i18n/message";
import { describeMove } from "../../../contract/logic/patch";
import type { Cluster } from "../../../contract/model/inventory";
import type { RunRecord } from "../../../contract/model/recovery";
import { findClientAddress } from "../../engines/shared/client-routing/client-address";
import { createProbeRunner } from "../../remote/probe/run-probes";
import { wasStepSent } from "../../recovery/runner/journal/run-state";
import { measureInterruption, type ServiceSampler } from "../../recovery/client-check/interruption/measure";
import { createServiceSampler } from "../../recovery/client-check/interruption/sample";
import { recordInterruption, startSampledRun } from "../../recovery/client-check/interruption/sampled-run";
import type { PatchDeps } from "./deps";
import type { PatchExecution } from "./execution";
import type { ClusterView } from "./read";
import type { StoredPatch } from "./record";
import { uniteIntervals } from "../../../contract/logic/history/intervals";

/** A stop ends with the process, and the elections that it causes can go on. */
const electionWaitMs = 30_000;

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
    electionWaitMs,
  );
  const { run, samples, measured } = await ended;
  const length =
    measured ?? measureInterruption({ samples, writesPausedAt: null, clientAddress: null, movesLeads: true });
  if (run.steps.some(wasStepSent)) patch.interruptions.push({ name: cluster.name, at: run.approvedAt, cause, length });
  return run;
}

/** A canary also feels what no run measures, such as commits that wait for a stopped synchronous replica. */
export async function recordOtherPauses(
  { deps, patch }: PatchExecution,
  { clusterId, node, at }: Pick<StoredPatch["stopped"][number], "clusterId" | "node" | "at">,
): Promise<void> {
  const { name } = deps.getCluster(clusterId);
  if (patch.interruptions.some((one) => one.name === name && one.at >= at)) return;
  const { episodes } = await deps.past.read(clusterId, at, deps.clock.nowMs());
  const pauses = episodes.filter(({ told, fromMs }) => told.kind === "pause" && fromMs >= at);
  const cause = createMessage("patch/outage-of", { node });
  const clientAddress = deps.monitor.latest(clusterId)?.clientCheck?.canary?.address ?? null;
  for (const { fromMs, untilMs } of uniteIntervals(pauses)) {
    const length = { durationMs: untilMs - fromMs, isBelowResolution: false, clientAddress };
    patch.interruptions.push({ name, at: fromMs, cause, length: { ...length, state: "measured", isByCanary: true } });
  }
}
