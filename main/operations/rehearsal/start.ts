import { randomUUID } from "node:crypto";
import { createMessage } from "../../../contract/i18n/message";
import type { Cluster } from "../../../contract/model/inventory";
import type { ClientCheck } from "../../recovery/client-check/start";
import { refuse, type OperationController } from "../shared/controller";
import type { IpcRequestHandlers } from "../../base/ipc/dispatch";
import { RequestError } from "../../base/ipc/request-error";
import { createProbeRunner } from "../../remote/probe/run-probes";
import type { Services } from "../../services";
import { createQuerySender } from "../../monitor/verify/io";
import type { RehearsalDeps } from "./deps";
import { draftRehearsal, type RehearsalDraft } from "./plan";
import { readClusterState } from "./read-state";
import { rehearsalKind } from "./operation";
import { startRehearsal } from "./run";
import { createServiceSampler } from "../../recovery/client-check/interruption/sample";

export interface Rehearsals {
  readonly requests: Pick<IpcRequestHandlers, Extract<keyof IpcRequestHandlers, `rehearsal:${string}`>>;
}

type RehearsalServices = Pick<
  Services,
  "clock" | "access" | "wire" | "monitor" | "fleet" | "findCluster" | "getEngineForCluster"
> &
  Pick<ClientCheck, "startMeasuring">;

export function startRehearsals(services: RehearsalServices, operations: OperationController): Rehearsals {
  const { clock, access, wire, monitor, getEngineForCluster } = services;
  const take = createProbeRunner({ clock, wire });
  const deps: RehearsalDeps = {
    ...operations.deps,
    newId: randomUUID,
    observer: monitor,
    findCluster: services.findCluster,
    getEngineForCluster,
    readState: (cluster) => readClusterState(monitor, createQuerySender(services, operations.deps.closing), cluster),
    createSampler: (cluster, group) =>
      createServiceSampler({ clock, access, take }, getEngineForCluster(cluster), cluster, group),
    startMeasuring: services.startMeasuring,
  };
  return { requests: createRehearsalHandlers(deps, operations, () => services.fleet.syncLogins()) };
}

export function createRehearsalHandlers(
  deps: RehearsalDeps,
  operations: OperationController,
  syncLogins: () => void,
): Rehearsals["requests"] {
  const drafts = new Map<string, RehearsalDraft>();
  const ledger = operations.register(rehearsalKind);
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
      operations.refuseWhileBusy([cluster]);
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
      operations.refuseWhileBusy([draft.cluster]);
      const run = await startRehearsal(deps, { operations, ledger }, draft, { typed, reason });
      drafts.delete(planId);
      return run;
    },
  };
}
