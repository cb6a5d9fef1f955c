import { hideCommandValue } from "../../../contract/logic/custom-commands";
import type { Cluster } from "../../../contract/model/inventory";
import type { ClusterChangeAuditEntry } from "../../../contract/model/settings";
import { createMessage, type MessageCode } from "../../../contract/i18n/message";
import { RequestError } from "../../base/ipc/request-error";
import { getOperatorName } from "../../base/ipc/caller";
import type { Services } from "../../services";

/**
 * Helper functions shared by the request handlers: cluster lookup, audit logging, and checks that reject changes during
 * a recovery.
 */
export interface SharedHandlerFunctions {
  /** Looks up a saved cluster by ID. Throws RequestError if there is none. */
  readonly getCluster: (clusterId: string) => Cluster;
  /** Writes a change to the audit log before it is applied. Throws if the write fails. */
  readonly note: (cluster: string, subject: string, changes: ClusterChangeAuditEntry["changes"]) => void;
  /** Restarts polling of the cluster with its new configuration. */
  readonly changed: (cluster: Cluster) => void;
  /** Throws RequestError if the cluster has a recovery that is running or unresolved. */
  readonly refuseWhileOpen: (cluster: Cluster, code: MessageCode) => void;
  /** Throws RequestError if any cluster has a recovery that is running or unresolved. */
  readonly refuseWhileRecovering: (code: MessageCode) => void;
}

export function createSharedHandlerFunctions(deps: Services): SharedHandlerFunctions {
  const getCluster = (clusterId: string): Cluster => {
    const cluster = deps.inventory.read().find((one) => one.clusterId === clusterId);
    if (cluster === undefined)
      throw new RequestError("not-found", createMessage("request/cluster-unknown", { cluster: clusterId }));
    return cluster;
  };
  /**
   * Builds the error for a request that an unfinished recovery blocks. If this process also cannot write the recovery
   * journal, the error reports that instead, because the user must fix the journal first.
   */
  const createOpenRunError = (open: Cluster, code: MessageCode): RequestError => {
    const blocker = deps.core.mayRecover ? deps.runner.barred() : null;
    return new RequestError("refused", blocker ?? createMessage(code, { name: open.name }));
  };
  const refuseWhileRecovering = (code: MessageCode): void => {
    const open = deps.fleet.findRecovering();
    if (open !== null) throw createOpenRunError(open, code);
  };
  const note = (cluster: string, subject: string, changes: ClusterChangeAuditEntry["changes"]): void => {
    if (changes.length === 0) return;
    deps.log.append({
      at: deps.clock.nowMs(),
      operator: getOperatorName(deps.operator),
      cluster,
      subject,
      changes: changes.map(({ name, before, after }) => ({
        name,
        before: hideCommandValue(name, before),
        after: hideCommandValue(name, after),
      })),
    });
  };
  return {
    refuseWhileRecovering,
    getCluster,
    note,
    refuseWhileOpen: (cluster, code) => {
      if (deps.runner.isRecoveryActive(cluster.clusterId)) throw createOpenRunError(cluster, code);
    },
    changed: (cluster) => {
      deps.fleet.startPolling(cluster);
      if (deps.core.watch) deps.monitor.refreshSoon(cluster.clusterId);
      deps.fleet.publish();
    },
  };
}
