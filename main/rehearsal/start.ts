import { randomUUID } from "node:crypto";
import { setTimeout as pause } from "node:timers/promises";
import { createMessage, type Message } from "../../contract/i18n/message";
import type { Cluster } from "../../contract/model/inventory";
import type { ClientCheck } from "../client-check/start";
import { findCaller, runAsCaller } from "../ipc/caller";
import { RequestError, type IpcRequestHandlers } from "../ipc/dispatch";
import { createProbeRunner } from "../probe/run-probes";
import type { Services } from "../services";
import { logStoreFailure } from "../store/store-error";
import { createAbortController } from "../verify/deps";
import { createQuerySender } from "../verify/io";
import type { RehearsalDeps } from "./deps";
import { draftRehearsal, type RehearsalDraft } from "./plan";
import { readClusterState } from "./read-state";
import { startRehearsal, type RehearsalExecution } from "./run";
import { createServiceSampler } from "../client-check/interruption/sample";

export interface Rehearsals {
  readonly requests: Pick<IpcRequestHandlers, Extract<keyof IpcRequestHandlers, `rehearsal:${string}`>>;
  close(): void;
}

type RehearsalServices = Pick<
  Services,
  "clock" | "access" | "wire" | "monitor" | "runner" | "fleet" | "findCluster" | "getEngineForCluster"
> &
  Pick<ClientCheck, "startMeasuring">;

export function startRehearsals(services: RehearsalServices): Rehearsals {
  const { clock, access, wire, monitor, runner, getEngineForCluster } = services;
  const closing = createAbortController();
  const take = createProbeRunner({ clock, wire });
  const deps: RehearsalDeps = {
    clock,
    newId: randomUUID,
    pause,
    runner,
    observer: monitor,
    findCluster: services.findCluster,
    getEngineForCluster,
    refresh: (clusterId) => monitor.refresh(clusterId),
    readState: (cluster) => readClusterState(monitor, createQuerySender(services, closing.signal), cluster),
    createSampler: (cluster, group) =>
      createServiceSampler({ clock, access, take }, getEngineForCluster(cluster), cluster, group),
    startMeasuring: services.startMeasuring,
    closing: closing.signal,
  };
  return { requests: createRehearsalHandlers(deps, () => services.fleet.syncLogins()), close: () => closing.abort() };
}

export function createRehearsalHandlers(deps: RehearsalDeps, syncLogins: () => void): Rehearsals["requests"] {
  const drafts = new Map<string, RehearsalDraft>();
  const executions = new Map<string, RehearsalExecution>();
  const getCluster = (clusterId: string): Cluster => {
    const cluster = deps.findCluster(clusterId);
    if (cluster !== null) return cluster;
    throw new RequestError("not-found", createMessage("request/cluster-unknown", { cluster: clusterId }));
  };
  return {
    "rehearsal:plan": async ({ clusterId, target }) => {
      syncLogins();
      const cluster = getCluster(clusterId);
      const readOnly = deps.runner.explainReadOnly(clusterId);
      if (readOnly !== null) refuse(readOnly);
      const draft = await draftRehearsal(deps, cluster, target);
      if ("objections" in draft) return { state: "refused", objections: [...draft.objections] };
      for (const [planId, { plan }] of drafts) if (plan.out.expiresAt < deps.clock.nowMs()) drafts.delete(planId);
      drafts.set(draft.plan.out.planId, draft);
      return { state: "planned", plan: draft.plan };
    },
    "rehearsal:approve": async ({ planId, fingerprint, typed, reason }) => {
      const draft = drafts.get(planId) ?? refuse(createMessage("recovery/plan-gone"));
      if (fingerprint !== draft.plan.fingerprint) refuse(createMessage("recovery/not-this-plan"));
      // The runner checks the first half again. The way back may have become impossible since the review, too.
      const fresh = await draftRehearsal(deps, getCluster(draft.cluster.clusterId), draft.route.target);
      if ("objections" in fresh) refuse(fresh.objections.at(-1) ?? createMessage("recovery/nothing-to-do"));
      // The second half outlasts this request, and the journal must name the same person for it.
      return new Promise((resolve, reject) => {
        runAsCaller(findCaller(), async () => {
          const execution = await startRehearsal(deps, draft, { typed, reason });
          drafts.delete(planId);
          executions.set(execution.rehearsalId, execution);
          resolve(execution.firstRun);
          await execution.ended.catch((error: unknown) => logStoreFailure("rehearsal", error));
          executions.delete(execution.rehearsalId);
        }).catch(reject);
      });
    },
    "rehearsal:stop": ({ rehearsalId }) =>
      Promise.resolve((executions.get(rehearsalId) ?? refuse(createMessage("rehearsal/not-running"))).stop()),
  };
}

function refuse(reason: Message): never {
  throw new RequestError("refused", reason);
}
