// Connects the job tracker to the hosts, the store and the other clusters of a platform.
import { createMessage, type Message } from "../../../contract/i18n/message";
import type { Cluster } from "../../../contract/model/inventory";
import type { PlanResponse } from "../../../contract/model/recovery";
import type { ConnectionsAndCredentials } from "../../fleet/credentials/connections";
import { RequestError } from "../../base/ipc/request-error";
import { findPlatformGraph } from "../../fleet/inventory/platform-graph";
import type { Probe, Reading } from "../../remote/probe/probe";
import { createProbeRunner } from "../../remote/probe/run-probes";
import type { LocalServices, Services } from "../../services";
import { listPlatformProblems, nearMs } from "./meanwhile";
import { listJobWarnings } from "./plan-warning";
import { findLister, listAffectedListers, listArchives, listSharers, mergeRules, suppliesRuns } from "./related";
import { createJobTracker, type JobTracker } from "./tracker";

export type { JobTracker };

export function startJobTracking(context: LocalServices, connections: ConnectionsAndCredentials): JobTracker {
  const { inventory } = context;
  const tracker = openTracker(context, connections);
  const withRules = (cluster: Cluster): Cluster => ({
    ...cluster,
    ...mergeRules(listSharers(inventory.read(), cluster)),
  });
  return {
    notePoll: (cluster, source, isOneShot) =>
      findLister(inventory.read(), cluster) === cluster
        ? tracker.notePoll(withRules(cluster), source, isOneShot)
        : Promise.resolve({ findings: [], important: [] }),
    read: (cluster) => tracker.read(withRules(cluster)),
    readWholeError: (cluster, runId) => tracker.readWholeError(withRules(cluster), runId),
    close: () => tracker.close(),
  };
}

function openTracker(context: LocalServices, { access, wire }: ConnectionsAndCredentials): JobTracker {
  const { clock, inventory, jobRuns } = context;
  const take = createProbeRunner({ clock, wire });
  return createJobTracker({
    clock,
    isWatching: context.core.watch,
    ask: async <T>(node: string, probe: Probe<T>) => {
      const results = await take(access.node(node), "jobs", { runs: probe }, new Map());
      // The runner returns a result for every probe, with the value of that probe's parser.
      return results["runs"]?.reading as Reading<T>;
    },
    // A history server that was found while no application ran is a cluster of its own, which only shares hosts.
    listArchives: (clusterId) => listArchives(findPlatformGraph(inventory.read(), clusterId).clusters),
    listProblemsAt: async (clusterId, atMs) => {
      // A command that polls once leaves the history to the process that writes it.
      const clusters = context.core.watch ? findPlatformGraph(inventory.read(), clusterId).clusters : [];
      const reads = clusters.map(async ({ clusterId: id, name }) => {
        const { episodes } = await context.past.read(id, atMs - nearMs.before, atMs + nearMs.after);
        return { name, episodes };
      });
      return listPlatformProblems(await Promise.all(reads));
    },
    load: (clusterId) => jobRuns.list(clusterId),
    // A reading may end after its cluster was removed.
    save: async (clusterId, added, removedIds) => {
      if (context.findCluster(clusterId) !== null) await jobRuns.save(clusterId, added, removedIds);
    },
    failed: (error) => console.error(`jobs: ${String(error)}`),
  });
}

/** Names the important jobs that an interruption of this cluster may disturb. */
function warnOfJobs(
  { inventory, monitor }: Pick<Services, "inventory" | "monitor">,
  clusterId: string,
): readonly Message[] {
  const listers = listAffectedListers(inventory.read(), clusterId);
  return listJobWarnings(listers.flatMap((one) => monitor.latest(one.clusterId) ?? []));
}

export function addJobWarnings(deps: Pick<Services, "inventory" | "monitor">, response: PlanResponse): PlanResponse {
  if (response.state !== "planned") return response;
  const { plan } = response;
  if ((plan.effects ?? []).every(({ kind }) => kind === "change")) return response;
  return { ...response, plan: { ...plan, warnings: [...plan.warnings, ...warnOfJobs(deps, plan.clusterId)] } };
}

export function requireJobs(cluster: Cluster): void {
  if (!suppliesRuns(cluster))
    throw new RequestError("refused", createMessage("jobs/unsupported", { name: cluster.name }));
}
