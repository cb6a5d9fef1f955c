// Answers the requests about jobs.
import { createMessage } from "../../../contract/i18n/message";
import type { IncidentSummary } from "../../../contract/model/history/incident";
import type { Cluster } from "../../../contract/model/inventory";
import type { JobGroup, JobRun, JobsOverview, RunTimeline } from "../../../contract/model/jobs";
import type { IpcRequestHandlers } from "../../base/ipc/dispatch";
import { RequestError } from "../../base/ipc/request-error";
import { findPlatformGraph } from "../../fleet/inventory/platform-graph";
import type { Services } from "../../services";
import type { JobRules } from "./names";
import { buildJobsOverview } from "./overview";
import { findLister, listSharers, suppliesRuns } from "./related";
import { requireJobs, type JobTracker } from "./start";
import { buildRunTimeline, getRunInterval } from "./timeline";

type JobDeps = Services & { readonly jobs: JobTracker };

interface JobHelpers {
  readonly getCluster: (clusterId: string) => Cluster;
  readonly listIncidents: (fromMs: number) => Promise<readonly IncidentSummary[]>;
}

export function createJobHandlers(
  deps: JobDeps,
  { getCluster, listIncidents }: JobHelpers,
): Pick<IpcRequestHandlers, "jobs:read" | "jobs:read-whole" | "jobs:mark" | "jobs:group"> {
  function getClusterWithJobs(clusterId: string): Cluster {
    const cluster = getCluster(clusterId);
    requireJobs(cluster);
    return cluster;
  }

  return {
    "jobs:read": async ({ clusterId, search }) => {
      const overview = await readOverview(deps, getClusterWithJobs(clusterId), search);
      const run = overview.jobs.flatMap(({ runs }) => runs).find(({ id }) => id === search);
      if (run === undefined) return overview;
      const incidents = await listIncidents(run.submittedAt);
      return { ...overview, timeline: await readTimeline(deps, clusterId, run, incidents) };
    },
    "jobs:read-whole": async ({ clusterId, runId }) =>
      deps.jobs.readWholeError(await pollLister(deps, getClusterWithJobs(clusterId)), runId),
    "jobs:mark": ({ clusterId, job, isImportant }) =>
      changeRule(deps, getClusterWithJobs(clusterId), "importantJobs", job, isImportant),
    "jobs:group": ({ clusterId, job, isGrouped }) =>
      changeRule(deps, getClusterWithJobs(clusterId), "jobGroups", job, isGrouped),
  };
}

/** Resolves to null for an engine that supplies no runs. */
export function findJobsOverview(deps: JobDeps, cluster: Cluster): Promise<JobsOverview | null> {
  return suppliesRuns(cluster) ? readOverview(deps, cluster, undefined) : Promise.resolve(null);
}

/** Returns the cluster that lists this one's runs. Only a poll says which of its servers does that. */
async function pollLister(deps: JobDeps, cluster: Cluster): Promise<Cluster> {
  const lister = findLister(deps.inventory.read(), cluster);
  if (deps.monitor.latest(lister.clusterId) === null) await deps.monitor.refresh(lister.clusterId);
  return lister;
}

async function readOverview(deps: JobDeps, cluster: Cluster, search: string | undefined): Promise<JobsOverview> {
  const lister = await pollLister(deps, cluster);
  const overview = buildJobsOverview(await deps.jobs.read(lister), search);
  return lister === cluster ? overview : { ...overview, listedBy: { clusterId: lister.clusterId, name: lister.name } };
}

async function readTimeline(
  { inventory, past, clock }: JobDeps,
  clusterId: string,
  run: JobRun,
  incidents: readonly IncidentSummary[],
): Promise<RunTimeline> {
  const interval = getRunInterval(run, clock.nowMs());
  const related = findPlatformGraph(inventory.read(), clusterId).clusters;
  const ownFirst = related.toSorted(
    (one, other) => Number(other.clusterId === clusterId) - Number(one.clusterId === clusterId),
  );
  const reads = ownFirst.map(async ({ clusterId: id, name }) => ({
    ...(await past.read(id, interval.fromMs, interval.untilMs)),
    clusterId: id,
    name,
  }));
  return buildRunTimeline(run.id, interval, await Promise.all(reads), incidents);
}

/** A rule is replaced or removed on whichever of the clusters that share their runs has it. */
async function changeRule(
  deps: JobDeps,
  cluster: Cluster,
  field: keyof JobRules,
  job: JobGroup,
  isSet: boolean,
): Promise<void> {
  const lister = findLister(deps.inventory.read(), cluster);
  const sharers = listSharers(deps.inventory.read(), lister);
  const isSame = ({ name, owner }: JobGroup): boolean => name === job.name && owner === job.owner;
  const holder = sharers.find((one) => one[field]?.some(isSame));
  if (!isSet && holder === undefined) {
    const code = field === "importantJobs" ? "jobs/not-marked" : "jobs/not-grouped";
    throw new RequestError("not-found", createMessage(code, { job: job.name, name: cluster.name }));
  }
  const change = (one: Cluster): Cluster => {
    const rules = [...(one[field] ?? []).filter((rule) => !isSame(rule)), ...(isSet ? [job] : [])];
    return { ...one, [field]: rules.length === 0 ? undefined : rules };
  };
  const { clusterId } = holder ?? cluster;
  await deps.inventory.update((clusters) => clusters.map((one) => (one.clusterId === clusterId ? change(one) : one)));
  deps.monitor.expeditePoll(lister.clusterId);
}
