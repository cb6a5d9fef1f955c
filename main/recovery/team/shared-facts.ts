import { hostname } from "node:os";
import { createMessage } from "../../../contract/i18n/message";
import { getDismissalCode } from "../../../contract/logic/findings";
import { formatSharedReason } from "../../../contract/logic/shared-text";
import type { Assessment } from "../../../contract/model/assessment";
import type { Finding } from "../../../contract/model/health";
import type { Cluster } from "../../../contract/model/inventory";
import type { Maintenance } from "../../../contract/model/maintenance";
import type { Preferences } from "../../../contract/model/preferences";
import type { RunRecord } from "../../../contract/model/recovery";
import type { Clock } from "../../base/clock";
import type { AnyEngine } from "../../engines/api/engine";
import { logUnlessClosed } from "../../monitor/poll/peer-check";
import { settlesWithin } from "../../base/settles-within";
import type { SharedFactsPort } from "../runner/ports";
import type { SshConnectionPool } from "../../remote/ssh/access";
import type { StoredDocument } from "../../base/store/state";
import type { LastLeaderStore } from "../../monitor/poll/leader-store";
import { RequestError } from "../../base/ipc/request-error";
import type { CoreDeps } from "../../base/ipc/port";
import { getOperatorName } from "../../base/ipc/caller";
import { listFactsOfAnyAccount, listOpenFacts } from "./fact-model";
import {
  type FactView,
  acceptFact,
  closeFact,
  draftRunFacts,
  findFactHold,
  listFactFindings,
  listFactWarnings,
  listRejoinedFacts,
  listSharedMaintenance,
  wasMaintenanceEnded,
  watcherRenewalMs,
} from "./fact-rules";
import { type FactDraft, createHostFactStore } from "./fact-store";
import { buildFactKey, referToHost, resolveHostReference, resolveMemberReference } from "./references";
import { findReadOnlyScope } from "../../../contract/logic/read-only";

interface SharedFactsContext {
  readonly core: CoreDeps;
  readonly clock: Clock;
  readonly operator: string;
  readonly preferences: StoredDocument<Preferences>;
  readonly maintenance: StoredDocument<Maintenance[]>;
  readonly leaders: LastLeaderStore;
  readonly engineMemory: { adoptLeader(clusterId: string, member: string, timeline: number | null): boolean };
  readonly findCluster: (clusterId: string) => Cluster | null;
  readonly getEngineForCluster: (cluster: Cluster) => AnyEngine;
}

interface SharedFactsDeps {
  readonly access: SshConnectionPool;
  readonly listRuns: (clusterId: string) => readonly RunRecord[];
  /** Called when a fact appears or changes. */
  readonly changed: (clusterId: string) => void;
}

/** The least time between two reads in routine polls. A plan always reads. */
const readEveryMs = { healthy: 20_000, troubled: 2_000 };
const closeWaitMs = 4_000;

export type SharedFacts = ReturnType<typeof createSharedFacts>;

/** Connects the facts on the hosts to this installation's polls, runs and maintenance windows. */
export function createSharedFacts(context: SharedFactsContext, { access, listRuns, changed }: SharedFactsDeps) {
  const { core, clock, preferences } = context;
  const store = createHostFactStore({
    access,
    clock,
    computer: hostname(),
    getOperator: () => getOperatorName(context.operator),
  });
  const { machines } = store;
  const readAt = new Map<string, number>();
  const pending = new Set<Promise<unknown>>();
  const watcherKey = buildFactKey("watcher", hostname(), core.userDataDirectory);
  const getView = (cluster: Cluster): FactView => ({
    ...{ cluster, machines, facts: store.recall(cluster.clusterId), nowMs: clock.nowMs() },
    // Most polls never ask for the runs.
    get runs() {
      return listRuns(cluster.clusterId);
    },
  });

  /** Lets work finish in the background, and before the connections close. */
  function track(work: Promise<unknown>): void {
    const tracked = work.catch(logUnlessClosed).finally(() => pending.delete(tracked));
    pending.add(tracked);
  }

  async function refresh(cluster: Cluster): Promise<boolean> {
    const { clusterId } = cluster;
    const summarize = (): string =>
      store
        .recall(clusterId)
        .all.flatMap(({ content, revision }) => (content.kind === "watcher" ? [] : revision))
        .join();
    const before = summarize();
    readAt.set(clusterId, clock.monotonicMs());
    const isRead = await store.refresh(cluster);
    if (summarize() === before) return isRead;
    for (const { content } of listOpenFacts(store.recall(clusterId).trusted, "leader")) {
      const member = resolveMemberReference(cluster, machines, content.member)?.member;
      if (member !== undefined && context.engineMemory.adoptLeader(clusterId, member, content.timeline))
        context.leaders.dropReadiness(clusterId);
    }
    changed(clusterId);
    return isRead;
  }

  /** Only a service that may recover the cluster leaves a record, so plain monitoring writes nothing. */
  function draftWatcherFacts(cluster: Cluster): readonly FactDraft[] {
    const { clusterId, automatic = {} } = cluster;
    if (core.isService !== true) return [];
    const last = listOpenFacts(store.recall(clusterId).trusted, "watcher").find(({ key }) => key === watcherKey);
    if (!Object.values(automatic).includes("on") || findReadOnlyScope(preferences.read(), cluster) !== null)
      return last === undefined ? [] : [closeFact(last)];
    return Math.abs(clock.nowMs() - (last?.at ?? 0)) < watcherRenewalMs
      ? []
      : [{ key: watcherKey, operator: context.operator, content: { kind: "watcher" } }];
  }

  /** Another process or installation can end such a window at any time, and the next poll must show that. */
  function hasWindowOnlyOnHosts(cluster: Cluster): boolean {
    if (!store.maintainedClusterIds.has(cluster.clusterId)) return false;
    const own = context.maintenance.read();
    return listSharedMaintenance(getView(cluster)).some(({ node }) => !own.some((one) => one.node === node));
  }

  async function close(cluster: Cluster, keys: readonly string[]): Promise<boolean> {
    return store.publish(
      cluster,
      store
        .recall(cluster.clusterId)
        .all.filter(({ key }) => keys.includes(key))
        .map(closeFact),
    );
  }

  const port: SharedFactsPort = {
    listWarnings: async (cluster, target) => {
      await refresh(cluster);
      return listFactWarnings(getView(cluster), target);
    },
    findHold: async (cluster, { action, target }) => {
      if (!(await refresh(cluster))) return createMessage("team/held.unread");
      return findFactHold(getView(cluster), target, isFenceAction(context.getEngineForCluster(cluster), action));
    },
    noteStart: async (cluster, run) => {
      const written = store.publish(cluster, draftRunFacts(getView(cluster), run));
      track(written);
      if (run.deferredFences !== undefined) await Promise.allSettled([written]);
    },
  };

  return {
    port,
    store,
    getView,
    track,
    refresh,
    closeFacts: close,
    /** A cluster's first poll waits for the hosts. Later ones mostly report what was read before. */
    readFindings: async (polled: Cluster, isHealthy: boolean): Promise<readonly Finding[]> => {
      const cluster = context.findCluster(polled.clusterId) ?? polled;
      const ageMs = clock.monotonicMs() - (readAt.get(cluster.clusterId) ?? -Infinity);
      const isConnected = cluster.nodes.some(({ node }) => access.node(node).state().state === "ready");
      const mayHaveEnded = hasWindowOnlyOnHosts(cluster);
      if (isConnected && (mayHaveEnded || ageMs >= readEveryMs[isHealthy ? "healthy" : "troubled"])) {
        const reading = refresh(cluster);
        if (ageMs === Infinity || mayHaveEnded || !core.watch) await reading;
        else track(reading);
      }
      if (isConnected) track(store.publish(cluster, draftWatcherFacts(cluster)));
      return store.recall(cluster.clusterId).all.length === 0 ? [] : listFactFindings(getView(cluster));
    },
    notePoll: (assessment: Assessment): void => {
      const cluster = context.findCluster(assessment.clusterId);
      if (cluster !== null)
        track(store.publish(cluster, listRejoinedFacts(getView(cluster), assessment).map(closeFact)));
    },
    /** Lists this installation's maintenance windows together with the others'. */
    listMaintenance: (): Maintenance[] => {
      const views = [...store.maintainedClusterIds].flatMap((id) => context.findCluster(id) ?? []).map(getView);
      const own = context.maintenance
        .read()
        .filter((window) => !views.some((view) => wasMaintenanceEnded(view, window)));
      const endingLast = [...views.flatMap(listSharedMaintenance), ...own].toSorted(
        (one, other) => one.untilMs - other.untilMs,
      );
      return [...new Map(endingLast.map((one) => [one.node, one])).values()];
    },
    /** Replaces or ends a host's window, whoever began it. Resolves to false if no host stored the change. */
    shareMaintenance: async (cluster: Cluster, node: string, window: Maintenance | null): Promise<boolean> => {
      await refresh(cluster);
      const key = buildFactKey("maintenance", node);
      const drafts = listFactsOfAnyAccount(store.recall(cluster.clusterId), "maintenance")
        .filter(
          (fact) =>
            resolveHostReference(cluster, machines, fact.content.host) === node &&
            (window === null || fact.key !== key),
        )
        .map(closeFact);
      if (window !== null) {
        const { sinceMs, untilMs, reason } = window;
        drafts.push({
          key,
          content: {
            kind: "maintenance",
            host: referToHost(cluster, machines, node),
            sinceMs,
            untilMs,
            reason: formatSharedReason(reason),
          },
        });
      }
      return store.publish(cluster, drafts);
    },
    /** Ends the findings of the facts that have these codes, for every installation. Returns the codes that it knew. */
    dismiss: async (cluster: Cluster, codes: readonly string[]): Promise<readonly string[]> => {
      const reported = listFactFindings(getView(cluster)).map(getDismissalCode);
      const own = codes.filter((code) => reported.includes(code));
      if (own.length === 0) return [];
      const drafts = store
        .recall(cluster.clusterId)
        .all.filter(({ key }) => own.includes(key))
        .map(acceptFact);
      if (!(await store.publish(cluster, drafts)))
        throw new RequestError("unavailable", createMessage("team/not-stored"));
      changed(cluster.clusterId);
      return own;
    },
    flush: async (): Promise<void> => void (await settlesWithin(Promise.all(pending), closeWaitMs)),
  };
}

export function isFenceAction(engine: AnyEngine, action: string): boolean {
  return engine.open(({ recovery }) =>
    recovery.actions.some((one) => one.action === action && one.planDeferredFence !== undefined),
  );
}
