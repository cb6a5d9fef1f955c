import { createIncidentHandlers } from "../../../reporting/incidents/handlers";
import { createNoteHandlers } from "../../../reporting/incidents/notes";
import { createJobHandlers, findJobsOverview } from "../../../monitor/jobs/handlers";
import { createLoadHandlers } from "../../../monitor/activity/handlers";
import type { IpcRequestHandlers } from "../../../base/ipc/dispatch";
import { createPlatformHandlers } from "../../../operations/platform/handlers";
import { createTaskHandlers } from "../../../operations/tasks/handlers";
import { createLocateHandlers } from "../../../operations/terminal/locate";
import { createTerminalHandlers } from "../../../operations/terminal/sessions";
import { createReadinessHandlers } from "../../../operations/readiness/handlers";
import { createBackupHandlers } from "../../../monitor/backups/handlers";
import { createAcceptanceHandlers } from "../../../operations/acceptance/handlers";
import { createClientCheckHandlers } from "../../../recovery/client-check/handlers";
import { createClusterHandlers } from "../../../fleet/inventory/edit-cluster";
import { createRediscoveryHandlers, type PendingFences } from "../../../fleet/discover/rediscover";
import { getFenceKey } from "../../../recovery/team/fact-rules";
import type { HandlerDeps } from "./handler-deps";
import { createApplicationHandlers } from "./application";
import { createCredentialHandlers } from "../../../fleet/credentials/handlers";
import { createDesktopHandlers } from "./desktop";
import { createHostHandlers } from "../../../fleet/import/handlers";
import { createInventoryHandlers } from "./inventory";
import { createClusterDataHandlers } from "./readings";
import { createRecoveryHandlers } from "./recovery";
import { listRemnants } from "./remnants";
import { createSharedHandlerFunctions } from "../../../fleet/inventory/request-helpers";
import { createAutomaticRecoveryHandlers, createFenceHandlers } from "../../../operations/automatic/handlers";
import { createCertificateHandlers } from "../../../fleet/credentials/certificate-handlers";
import { createReadOnlyHandlers } from "../../../fleet/inventory/read-only";
import { createThresholdHandlers } from "../../../fleet/inventory/thresholds";
import { createConfigHandlers } from "../../config/handlers";
import { createRestoreHandlers } from "../../../operations/restore/handlers";

/** Creates the handler for each request that the core accepts. */
export function createHandlers(deps: HandlerDeps): IpcRequestHandlers {
  const helpers = createSharedHandlerFunctions(deps);
  const inventory = createInventoryHandlers(deps, helpers);
  const readings = createClusterDataHandlers(deps, helpers);
  const recoveries = createRecoveryHandlers(deps, helpers);
  const incidents = createIncidentHandlers(deps, { ...readings, ...recoveries });
  const handlers: IpcRequestHandlers = {
    ...createApplicationHandlers(deps),
    ...createDesktopHandlers(deps.core.shell.desktop),
    ...inventory,
    ...readings,
    ...createHostHandlers(deps, helpers),
    ...createCredentialHandlers(deps, helpers),
    ...createBackupHandlers(deps, helpers),
    ...createRestoreHandlers(deps, helpers),
    ...recoveries,
    ...incidents,
    ...createNoteHandlers(deps),
    "findings:investigate": async ({ clusterId, maxAgeMs }) => [
      ...(await deps.investigator.investigateNow(helpers.getCluster(clusterId).clusterId, maxAgeMs)),
    ],
    ...createLoadHandlers(deps, helpers.getCluster, (cluster) => findJobsOverview(deps, cluster)),
    ...createJobHandlers(deps, {
      getCluster: helpers.getCluster,
      listIncidents: async (fromMs) => (await incidents["incidents:list"]({ clusterId: null, fromMs })).incidents,
    }),
    ...createPlatformHandlers(deps, helpers),
    ...createClusterHandlers({ ...deps, ...helpers }),
    ...createClientCheckHandlers(deps, helpers),
    ...createThresholdHandlers(deps, helpers),
    ...createReadOnlyHandlers(deps, helpers),
    ...createAcceptanceHandlers(deps, helpers),
    ...createCertificateHandlers(deps, helpers),
    ...createAutomaticRecoveryHandlers(deps, helpers),
    "cluster:list-remnants": ({ clusterId }) => listRemnants(deps, helpers.getCluster(clusterId)),
    ...createFenceHandlers(deps, helpers),
    ...deps.alerting.requests,
    ...deps.comparing.requests,
    ...createReadinessHandlers(deps, helpers),
    ...deps.operations.requests,
    ...deps.rehearsals.requests,
    ...createRediscoveryHandlers(deps, helpers, describePendingFences(deps)),
    ...deps.maintenanceRequests,
    ...deps.patching.requests,
    ...createTaskHandlers(deps, helpers),
    ...createLocateHandlers(deps, helpers),
    ...createTerminalHandlers(deps, (name, argument) => handlers[name](argument)),
    ...createConfigHandlers({ ...deps, editing: helpers }, () => handlers),
  };
  return handlers;
}

function describePendingFences({ fences, facts }: HandlerDeps): PendingFences {
  return {
    listMembers: async (cluster) => {
      // A command that does not poll has not read the hosts' records yet.
      await facts.refresh(cluster);
      return fences.listUnsettled(cluster).map(({ member }) => member);
    },
    drop: async (cluster, members) => {
      const dropped = fences.listUnsettled(cluster).filter(({ member }) => members.includes(member));
      if (dropped.length > 0) await facts.closeFacts(cluster, dropped.map(getFenceKey));
    },
  };
}
