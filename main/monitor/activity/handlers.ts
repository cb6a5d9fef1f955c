import { createMessage } from "../../../contract/i18n/message";
import type { Cluster } from "../../../contract/model/inventory";
import type { JobsOverview } from "../../../contract/model/jobs";
import type { IpcRequestHandlers } from "../../base/ipc/dispatch";
import type { Services } from "../../services";
import { readActivityReport } from "./activity-report";
import { readGroupLag } from "./consumers";
import { readSessions } from "./sessions";
import { readServerLoad, requireMember } from "./server-load";

export function createLoadHandlers(
  deps: Services,
  getCluster: (clusterId: string) => Cluster,
  findJobs: (cluster: Cluster) => Promise<JobsOverview | null>,
): Pick<IpcRequestHandlers, "load:read" | "load:read-whole" | "sessions:read" | "consumers:read" | "activity:read"> {
  return {
    "load:read": ({ clusterId, member, isThorough }) =>
      readServerLoad(deps, getCluster(clusterId), member, { isThorough }),
    "load:read-whole": ({ clusterId, member, isThorough }) =>
      readServerLoad(deps, getCluster(clusterId), member, { isThorough, readsWholeNames: true }),
    "sessions:read": (request) => readSessions(deps, getCluster(request.clusterId), request),
    "consumers:read": ({ clusterId, group }) => readGroupLag(deps, getCluster(clusterId), group),
    "activity:read": async (request) => {
      const cluster = getCluster(request.clusterId);
      const report = await readActivityReport(deps, request);
      // A server that has left the cluster may still have a record.
      if (report.source !== null) return report;
      if (request.member !== undefined) requireMember(cluster, request.member);
      const isCounted = deps
        .getEngineForCluster(cluster)
        .open((engine) => engine.activity?.describeServers !== undefined);
      if (isCounted) return report;
      const jobs = await findJobs(cluster);
      if (jobs === null) return { ...report, headline: createMessage("load/engine-uncounted"), details: [] };
      const pointer = createMessage("jobs/see-command", { name: cluster.name });
      if (jobs.summary === null) return { ...report, headline: pointer, details: [] };
      const problems = jobs.jobs.flatMap(({ problem }) => problem ?? []);
      return { ...report, headline: jobs.summary, details: [...problems, pointer] };
    },
  };
}
