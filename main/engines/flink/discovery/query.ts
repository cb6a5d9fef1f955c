import type { HttpLogin } from "../../../remote/probe/probe";
import type { DiscoveryContext } from "../../api/discovery";
import { buildGetCall } from "../../shared/rest/details";
import type { JobManagerConfiguration } from "../model/types";
import { parseCheckpointStatistics } from "../reading/rest/checkpoints";
import { parseJobList } from "../reading/rest/jobs";

const maxSampledJobs = 10;

export function fetchRest(context: DiscoveryContext, login: HttpLogin, path: string): Promise<string> {
  return context.call(buildGetCall(login, path));
}

/** Lists the file systems that some running jobs write to, because a job's own code may choose its checkpoint directory. */
export async function fetchJobStorage(context: DiscoveryContext, login: HttpLogin): Promise<readonly string[]> {
  const { jobs } = parseJobList(await fetchRest(context, login, "/jobs/overview"));
  const paths: string[] = [];
  for (const { id } of jobs.filter(({ state }) => state === "RUNNING").slice(0, maxSampledJobs))
    paths.push(
      parseCheckpointStatistics(await fetchRest(context, login, `/jobs/${id}/checkpoints`))?.completed?.path ?? "",
    );
  return paths;
}

/** Reduces directories to their distinct file systems, such as `hdfs://nn1:8020`, for the `storage` setting. */
export function formatStorage(
  directories: Pick<JobManagerConfiguration, "checkpointDirectory" | "highAvailabilityDirectory">,
  jobPaths: readonly string[],
): string {
  const systems = [directories.checkpointDirectory, directories.highAvailabilityDirectory, ...jobPaths].flatMap(
    (path) => {
      const [, scheme, authority = ""] = /^([a-z][\w+.-]*):(?:\/\/(?:[^/]*@)?([^/]*))?/i.exec(path ?? "") ?? [];
      return scheme === undefined ? [] : [`${scheme}://${authority}`];
    },
  );
  return [...new Set(systems)].sort().join(",");
}
