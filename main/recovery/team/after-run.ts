import type { Message } from "../../../contract/i18n/message";
import type { Cluster } from "../../../contract/model/inventory";
import type { RunRecord } from "../../../contract/model/recovery";
import type { Monitor } from "../../monitor/poll/monitor";
import { assessComparison, describeLoss } from "../../../contract/logic/data-loss";
import { compareReplacedLeader } from "../runner/plan/compare-replaced";
import type { RecoveryRunner } from "../runner/runner";
import type { RecoveryStepExecutor } from "../runner/ports";
import type { LocalServices } from "../../services";
import { draftRunFacts } from "./fact-rules";
import { buildFactKey, referToMember } from "./references";
import { type SharedFacts, isFenceAction } from "./shared-facts";
import { recallIfLedLast } from "../../engines/shared/safety/last-leader";

interface AfterRunDeps {
  readonly facts: SharedFacts;
  readonly monitor: Monitor;
  readonly performer: Pick<RecoveryStepExecutor, "read">;
  readonly addComparison: RecoveryRunner["addComparison"];
}

export type RunFactRecorder = ReturnType<typeof createRunFactRecorder>;

/** Leaves on the hosts what a run has brought about: its summary, a new leader, and the writes on a fenced member. */
export function createRunFactRecorder(
  context: LocalServices,
  { facts, monitor, performer, addComparison }: AfterRunDeps,
) {
  const { store } = facts;

  /** Compares a fenced member with its successor, and says what was lost. The list is empty if there is nothing to compare. */
  async function compareFenced(cluster: Cluster, member: string): Promise<readonly Message[]> {
    const found = await context.getEngineForCluster(cluster).open(async (engine) => {
      if (engine.recovery.safety?.describeStrandedWrites === undefined) return null;
      return compareReplacedLeader(performer, engine.recovery.safety, await monitor.observe(engine, cluster), member);
    });
    if (found === null) return [];
    const { comparison, command = "", doubtedCount = 0 } = found;
    const { successor, count, unit } = comparison;
    addComparison(cluster.clusterId, comparison);
    if (count !== null && count + doubtedCount > 0) {
      const reference = referToMember(cluster, store.machines, member);
      const key = buildFactKey("stranded", reference.machine ?? member, String(reference.port));
      const extent = count > 0 ? { lostCount: count } : { lostCount: doubtedCount, isDoubted: true };
      const content = { kind: "stranded", member: reference, successor, ...extent, unit, command } as const;
      await store.publish(cluster, [{ key, content }]);
      if (context.core.watch) monitor.refreshSoon(cluster.clusterId);
    }
    return describeLoss(assessComparison(comparison));
  }

  async function recordLeader(cluster: Cluster, { runId, operator }: RunRecord, member: string): Promise<void> {
    const memory = await context.getEngineForCluster(cluster).open(async (engine) => {
      const { snapshot } = await monitor.observe(engine, cluster);
      return engine.reading.remember?.(snapshot).value;
    });
    const timeline = recallIfLedLast(memory, member)?.timeline ?? null;
    await store.publish(cluster, [
      {
        key: "leader",
        operator,
        content: { kind: "leader", runId, member: referToMember(cluster, store.machines, member), timeline },
      },
    ]);
  }

  async function record(cluster: Cluster, run: RunRecord): Promise<void> {
    const isFirstEnd = run.acts.at(-1)?.kind !== "acknowledged" && run.acts.at(-1)?.kind !== "settle-asked";
    if (!isFirstEnd) await facts.refresh(cluster);
    await store.publish(cluster, draftRunFacts(facts.getView(cluster), run));
    if (!isFirstEnd || run.fencesFor !== undefined) return;
    const promoted = run.steps.findLast(({ state, promotes }) => state === "kept" && promotes !== undefined)?.promotes;
    if (promoted !== undefined) await recordLeader(cluster, run, promoted);
    if (run.state === "done" && isFenceAction(context.getEngineForCluster(cluster), run.action))
      await compareFenced(cluster, run.target);
  }

  return {
    compareFenced,
    noteEnd: (run: RunRecord): void => {
      const cluster = context.findCluster(run.clusterId);
      if (cluster !== null && run.leaseId !== null) facts.track(record(cluster, run));
    },
  };
}
