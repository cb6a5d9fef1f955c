// The requests that plan a canary, and set the client check of a cluster.
import { createMessage, type Message } from "../../../contract/i18n/message";
import type { ClientCheckSettings, ClientQuery } from "../../../contract/model/client-check";
import type { Cluster } from "../../../contract/model/inventory";
import type { AnyEngine } from "../../engines/api/engine";
import type { SharedHandlerFunctions } from "../../fleet/inventory/request-helpers";
import type { IpcRequestHandlers } from "../../base/ipc/dispatch";
import { RequestError } from "../../base/ipc/request-error";
import type { Services } from "../../services";
import { withdrawApproval } from "./canary/approval";
import { canaryInstallation, canaryRemoval } from "./canary/plans";
import { findStatementFault, trimStatement } from "./query/statement";

type HandlerDeps = Pick<Services, "inventory" | "runner" | "monitor" | "core" | "fleet" | "getEngineForCluster">;
type RequestName = Extract<keyof IpcRequestHandlers, `client-check:${string}`>;

export function createClientCheckHandlers(
  deps: HandlerDeps,
  { getCluster, note }: SharedHandlerFunctions,
): Pick<IpcRequestHandlers, RequestName> {
  async function change<K extends keyof ClientCheckSettings>(
    { clusterId, name, clientCheck }: Cluster,
    key: K,
    value: ClientCheckSettings[K] | null,
  ): Promise<void> {
    const [before, after] = [clientCheck?.[key], value].map((one) => (one == null ? null : JSON.stringify(one)));
    if (before === after) return;
    note(name, name, [{ name: key, before: before ?? null, after: after ?? null }]);
    const apply = (one: Cluster): Cluster => ({
      ...one,
      clientCheck: { ...one.clientCheck, [key]: value ?? undefined },
    });
    await deps.inventory.update((clusters) => clusters.map((one) => (one.clusterId === clusterId ? apply(one) : one)));
    if (deps.core.watch) deps.monitor.refreshSoon(clusterId);
  }

  return {
    "client-check:read": ({ clusterId }) => {
      const { clientCheck = {}, canary = null } = getCluster(clusterId);
      return Promise.resolve({ settings: clientCheck, approval: canary });
    },
    "client-check:plan-canary": async ({ clusterId, isInstalling }) => {
      deps.fleet.syncLogins();
      const cluster = getCluster(clusterId);
      requireCanary(deps.getEngineForCluster(cluster));
      const response = await deps.runner.plan(cluster, isInstalling ? canaryInstallation : canaryRemoval, cluster.name);
      const isGone = response.state === "refused" && response.objections[0]?.code === "recovery/nothing-to-do";
      if (!isGone) return response;
      await withdrawApproval(deps.inventory, clusterId);
      return { state: "refused", objections: [createMessage("access/canary.not-installed")] };
    },
    "client-check:set-canary": async ({ clusterId, isWanted, intervalSeconds }) => {
      requireCanary(deps.getEngineForCluster(getCluster(clusterId)));
      if (isWanted !== undefined) await change(getCluster(clusterId), "wantsCanary", isWanted);
      if (intervalSeconds !== undefined) await change(getCluster(clusterId), "canaryIntervalSeconds", intervalSeconds);
    },
    "client-check:set-query": async ({ clusterId, query }) => {
      const cluster = getCluster(clusterId);
      await change(cluster, "query", query && checkQuery(deps.getEngineForCluster(cluster), query));
    },
  };
}

export function requireCanary(engine: AnyEngine): void {
  if (engine.open(({ clients }) => clients?.canary === undefined)) refuse(createMessage("access/canary.none"));
}

/** Returns the query as it is stored. */
export function checkQuery(engine: AnyEngine, query: ClientQuery): ClientQuery {
  if (engine.open((opened) => opened.clients?.buildQuery === undefined)) refuse(createMessage("access/query.none"));
  const statement = trimStatement(query.statement);
  const fault = findStatementFault(statement);
  return fault === null ? { ...query, statement } : refuse(fault);
}

function refuse(reason: Message): never {
  throw new RequestError("refused", reason);
}
