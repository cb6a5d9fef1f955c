import { createMessage } from "../../../contract/i18n/message";
import { hasRecoveryTrait } from "../../../contract/logic/traits";
import type { Assessment } from "../../../contract/model/assessment";
import type { Cluster } from "../../../contract/model/inventory";
import type { RunRecord } from "../../../contract/model/recovery";
import type { DriftReport } from "../../../contract/model/verification";
import { dataDiffersCode } from "../../../contract/logic/verification";
import { isLockHeld } from "../../base/store/lock";
import { findDueVerification } from "./schedule";
import { findEngine } from "../../engines/find-engine";
import type { IpcRequestHandlers } from "../../base/ipc/dispatch";
import { RequestError } from "../../base/ipc/request-error";
import type { ComparisonDeps } from "./deps";
import { createDifferingPlaces } from "./differing-places";
import { createListings } from "./listings";
import { createDriftReader } from "./drift-reader";
import { estimateVerification, listMissingGrants } from "./run-verification";
import { createVerifier } from "./verifier";
import { logStoreFailure } from "../../base/store/store-error";

/** Data verification and configuration drift: their requests, and what they do by themselves while clusters are watched. */
export interface Comparisons {
  readonly requests: Pick<
    IpcRequestHandlers,
    Extract<keyof IpcRequestHandlers, `verify:${string}` | "drift:read" | "server-settings:read">
  >;
  /** Compares the settings now, on the servers that the last poll saw. */
  readDrift(cluster: Cluster): Promise<DriftReport>;
  notePoll(assessment: Assessment): void;
  noteRun(run: RunRecord): void;
  close(): Promise<void>;
}

export function startComparisons(services: Omit<ComparisonDeps, "differingPlaces">): Comparisons {
  const deps: ComparisonDeps = { ...services, differingPlaces: createDifferingPlaces() };
  const { comparisons, clock } = deps;
  const verifier = createVerifier(deps);
  const listings = createListings(deps, (clusterId) => verifier.read(clusterId).units);
  const drift = createDriftReader(deps);
  const tasks = new Map<string, Promise<void>>();
  const runInBackground = (name: string, task: () => Promise<void>): void => {
    if (tasks.has(name)) return;
    tasks.set(
      name,
      task()
        .catch((error: unknown) => logStoreFailure(name, error))
        .finally(() => tasks.delete(name)),
    );
  };
  const getCluster = (clusterId: string): Cluster => {
    const cluster = deps.findCluster(clusterId);
    if (cluster === null)
      throw new RequestError("not-found", createMessage("request/cluster-unknown", { cluster: clusterId }));
    return cluster;
  };
  const getDataCluster = (clusterId: string): Cluster => {
    requireData(getCluster(clusterId));
    return getCluster(clusterId);
  };

  /** A rebuilt member has the leader's data, and a repaired keyspace the same everywhere, so the old differences are gone. */
  async function forgetRebuiltCopy({ clusterId, action, target, approvedAt }: RunRecord): Promise<void> {
    const isRebuild = findEngine(getCluster(clusterId)).open(({ recovery }) =>
      recovery.actions.some((one) => one.action === action && one.answers.includes(dataDiffersCode)),
    );
    if (!isRebuild) return;
    await comparisons.update(clusterId, ({ differences }) => ({
      differences: differences.flatMap((one) => {
        if (one.foundAt > approvedAt) return one;
        const peers = one.peers.filter((peer) => !one.wasLeader || peer !== target);
        return [one.member, one.unit].includes(target) || peers.length === 0 ? [] : { ...one, peers };
      }),
    }));
    await verifier.discardProgress(clusterId);
  }

  return {
    requests: {
      "verify:read": ({ clusterId }) =>
        Promise.resolve(storesData(getCluster(clusterId)) ? verifier.read(clusterId) : null),
      "verify:estimate": ({ clusterId, only = [] }) => estimateVerification(deps, getDataCluster(clusterId), only),
      "verify:grants": ({ clusterId }) => listMissingGrants(deps, getCluster(clusterId)),
      "verify:list-differences": ({ clusterId, ...request }) => listings.read(getDataCluster(clusterId), request),
      "verify:start": ({ clusterId, ...options }) => verifier.start(getDataCluster(clusterId), options),
      "verify:pause": ({ clusterId }) => verifier.pause(getDataCluster(clusterId).clusterId),
      "verify:schedule": ({ clusterId, everyMs }) =>
        comparisons.update(getDataCluster(clusterId).clusterId, () => ({ everyMs })),
      "drift:read": ({ clusterId, isFresh }) => drift.read(getCluster(clusterId), isFresh),
      "server-settings:read": ({ clusterId, isFresh, topic }) => drift.readTable(getCluster(clusterId), isFresh, topic),
    },
    readDrift: (cluster) => drift.compare(cluster),
    notePoll: (assessment) => {
      const { clusterId, level } = assessment;
      if (deps.runner.isRecoveryActive(clusterId)) return;
      // A poll's readings may have been discarded by now, as they are after a sleep.
      if (deps.monitor.findLastReadings(clusterId) === undefined) return;
      if (drift.isDue(assessment))
        runInBackground("settings", async () => drift.recordChanges(getCluster(clusterId), assessment));
      const due = findDueVerification(comparisons.read(clusterId), clock.nowMs());
      if (due === null || level === "critical" || verifier.isBusy() || isLockHeld(comparisons.getLockPath(clusterId)))
        return;
      if (assessment.nodes.some(({ reachability }) => reachability.state === "connecting")) return;
      runInBackground("verification", async () =>
        verifier.start(getCluster(clusterId), { isThrottled: true, ...(due === "start" && { only: [] }) }),
      );
    },
    noteRun: (run) => {
      if (hasRecoveryTrait(run, "changes-setting")) drift.forget(run.clusterId);
      if (run.endedAt === null) for (const reader of [verifier, listings]) reader.yieldToRecovery(run.clusterId);
      else if (
        run.state === "done" &&
        comparisons.read(run.clusterId).differences.some(({ foundAt }) => foundAt <= run.approvedAt)
      )
        runInBackground(run.runId, () => forgetRebuiltCopy(run));
    },
    close: async () => {
      drift.close();
      listings.close();
      await Promise.all(tasks.values());
      await verifier.close();
    },
  };
}

function storesData(cluster: Cluster): boolean {
  return findEngine(cluster).open((engine) => engine.verify?.planData !== undefined);
}

export function requireData(cluster: Cluster): void {
  if (!storesData(cluster)) throw new RequestError("refused", createMessage("verify/no-data"));
}
