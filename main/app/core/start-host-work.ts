import type { Notifier } from "../../reporting/alerts/notifier";
import type { ClientCheck } from "../../recovery/client-check/start";
import type { ConnectionsAndCredentials } from "../../fleet/credentials/connections";
import type { SettingsFollower } from "../../fleet/discover/follow/start";
import { createSharedHandlerFunctions } from "../../fleet/inventory/request-helpers";
import { createMaintenanceHandlers } from "../../recovery/team/maintenance";
import type { OperationController } from "../../operations/shared/controller";
import { startPatching, type Patching } from "../../operations/patch/start";
import type { ReadinessChecker } from "../../operations/readiness/checker";
import type { Services } from "../../services";
import type { SharedFacts } from "../../recovery/team/shared-facts";

export interface HostWork {
  readonly maintenanceRequests: ReturnType<typeof createMaintenanceHandlers>;
  readonly patching: Patching;
}

interface Features {
  readonly clientCheck: ClientCheck;
  readonly facts: SharedFacts;
  readonly follower: SettingsFollower;
  readonly notifier: Notifier;
  readonly operations: OperationController;
  readonly readiness: ReadinessChecker;
}

/** Connects maintenance windows, and the patching that opens them. */
export function startHostWork(
  services: Services & Pick<ConnectionsAndCredentials, "resolve">,
  features: Features,
): HostWork {
  const { clientCheck, facts, follower, notifier, operations, readiness } = features;
  const { clock, core, inventory, monitor } = services;
  const maintenanceRequests = createMaintenanceHandlers({
    ...services,
    facts,
    document: services.maintenance,
    clusters: () => inventory.read(),
    latest: (clusterId) => monitor.latest(clusterId),
    note: createSharedHandlerFunctions(services).note,
    changed: (clusters) => {
      if (core.watch) for (const { clusterId } of clusters) monitor.refreshSoon(clusterId);
    },
    announce: (all) => services.announce("maintenance:changed", all),
  });
  const patching = startPatching({
    ...operations.deps,
    ...services,
    operations,
    startMeasuring: clientCheck.startMeasuring,
    findRegression: clientCheck.findRegression,
    listHostLabels: () => readiness.store.labels.read(),
    followSettings: (clusterId) => follower.catchUp(clusterId),
    notify: (cluster, messages) => notifier.noteRecovery(cluster, messages, false),
    windows: {
      isOpen: (node) => facts.listMaintenance().some((one) => one.node === node && one.untilMs > clock.nowMs()),
      begin: (node, forMs, reason) => maintenanceRequests["maintenance:begin"]({ node, forMs, reason }),
      end: (node) => maintenanceRequests["maintenance:end"]({ node }),
    },
  });
  return { maintenanceRequests, patching };
}
