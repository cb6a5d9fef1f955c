// Starts the restore tests that an administrator has approved in advance.
import { createMessage, type Message } from "../../../contract/i18n/message";
import { isSameBackupSource } from "../../../contract/logic/backups";
import type { Cluster } from "../../../contract/model/inventory";
import { logStoreFailure } from "../../base/store/store-error";
import { catchRefusal, Refusal } from "./deps";
import { createCopy, planCopy, startCopy, type PlannedCopy, type RestoreServices } from "./operations";
import { isTestDue } from "./schedule";
import { putCopy, type StoredSchedule } from "./store";

const checkEveryMs = 10_000;

/** Returns the function that stops it. */
export function startTestScheduler(deps: RestoreServices): () => void {
  let [isBusy, isClosed] = [false, false];

  async function startDueTests(): Promise<void> {
    const store = deps.copies.getStore();
    for (const entry of store.read().schedules) {
      const cluster = deps.findCluster(entry.clusterId);
      const source = cluster?.backups?.find((one) => isSameBackupSource(one, entry.source));
      if (!cluster || !source || deps.runner.isRecoveryActive(cluster.clusterId)) continue;
      if (!isTestDue(store.read(), entry, deps.clock.nowMs())) continue;
      const planned = await catchRefusal(() => planScheduledTest(deps, cluster, { ...entry, source }));
      if (isClosed) return;
      if (planned instanceof Refusal) await recordRefusal(deps, entry, planned.sentence);
      else
        await startCopy(deps, planned, {
          fingerprint: planned.plan.fingerprint,
          reason: `scheduled by ${entry.approvedBy}`,
          isAutomatic: true,
        });
    }
  }

  const timer = setInterval(() => {
    if (isBusy || deps.runner.barred() !== null || deps.findDataBlocker() !== null) return;
    isBusy = true;
    void startDueTests()
      .catch((error: unknown) => logStoreFailure("restore test", error))
      .finally(() => (isBusy = false));
  }, checkEveryMs).unref();
  return () => {
    isClosed = true;
    clearInterval(timer);
  };
}

async function planScheduledTest(deps: RestoreServices, cluster: Cluster, entry: StoredSchedule): Promise<PlannedCopy> {
  const {
    clusterId,
    source,
    schedule: { copyNode, directory },
  } = entry;
  const planned = await planCopy(deps, cluster, {
    clusterId,
    source: source.name,
    node: copyNode,
    directory,
    purpose: { kind: "test" },
  });
  if (planned.plan.steps[0]?.reachedAs !== entry.reachedAs)
    throw new Refusal(createMessage("restore/route-changed", { copyNode }));
  if (planned.known.reference.leaderNode === copyNode && !entry.isOnLeader)
    throw new Refusal(createMessage("restore/now-leader", { copyNode }));
  return planned;
}

async function recordRefusal(
  deps: RestoreServices,
  { clusterId, source, schedule: { copyNode } }: StoredSchedule,
  problem: Message,
): Promise<void> {
  const nowMs = deps.clock.nowMs();
  const test = createCopy({
    source: source.name,
    copyNode,
    isTest: true,
    title: createMessage("restore/test"),
    startedAt: nowMs,
  });
  const copy = { ...test, state: "not-run", endedAt: nowMs, problem } as const;
  await deps.copies.getStore().update((stored) => putCopy(stored, { clusterId, source, copy }));
}
