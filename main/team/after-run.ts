import { type Message, createMessage } from "../../contract/i18n/message";
import type { Cluster } from "../../contract/model/inventory";
import type { RunRecord } from "../../contract/model/recovery";
import type { Monitor } from "../monitor/monitor";
import { planWithLookups } from "../recovery/plan/lookups";
import type { RecoveryStepExecutor } from "../recovery/ports";
import type { LocalServices } from "../services";
import { draftRunFacts } from "./fact-rules";
import { buildFactKey, referToMember } from "./references";
import { type SharedFacts, isFenceAction } from "./shared-facts";
import { recallIfLedLast } from "../engine/shared/safety/last-leader";

interface AfterRunDeps {
  readonly facts: SharedFacts;
  readonly monitor: Monitor;
  readonly performer: Pick<RecoveryStepExecutor, "read">;
}

export type RunFactRecorder = ReturnType<typeof createRunFactRecorder>;

/** Leaves on the hosts what a run has brought about: its summary, a new leader, and the writes on a fenced member. */
export function createRunFactRecorder(context: LocalServices, { facts, monitor, performer }: AfterRunDeps) {
  const { store } = facts;

  /** Compares a fenced member with its successor. Returns null if the engine has nothing to compare. */
  async function compareFenced(cluster: Cluster, member: string): Promise<Message | null> {
    const found = await context.getEngineForCluster(cluster).open(async (engine) => {
      if (engine.safety?.describeStrandedWrites === undefined) return null;
      const { snapshot } = await monitor.observe(engine, cluster);
      return planWithLookups(
        performer,
        (lookUp) => engine.safety?.describeStrandedWrites?.(snapshot, member, lookUp) ?? null,
      );
    });
    if (found === null) return null;
    if ("problem" in found)
      return createMessage("team/stranded.not-compared", {
        ...found.problem.facts,
        fenced: member,
        comparisonProblem: found.problem.code,
      });
    if (found.lostCount === 0) return createMessage("team/stranded.none", { member, successor: found.successor });
    const reference = referToMember(cluster, store.machines, member);
    const key = buildFactKey("stranded", reference.machine ?? member, String(reference.port));
    await store.publish(cluster, [{ key, content: { kind: "stranded", member: reference, ...found } }]);
    if (context.core.watch) monitor.refreshSoon(cluster.clusterId);
    return createMessage("team/StrandedWrites", { member, ...found });
  }

  async function recordLeader(cluster: Cluster, { runId, operator }: RunRecord, member: string): Promise<void> {
    const memory = await context.getEngineForCluster(cluster).open(async (engine) => {
      const { snapshot } = await monitor.observe(engine, cluster);
      return engine.remember?.(snapshot).value;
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
