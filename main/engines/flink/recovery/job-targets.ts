import { createMessage, type Message } from "../../../../contract/i18n/message";
import type { RememberedJob } from "../model/memory";
import type { FlinkSnapshot } from "../model/types";
import { findLatestRestorePoint } from "../model/remember-jobs";
import { shortenJobId } from "../reading/rest/jobs";
import { listActiveJobs } from "../snapshot";
import { refuse } from "./lookups";

export interface JobTarget {
  readonly target: string;
  readonly job: RememberedJob;
}

/** The name of an SQL job lists all its sinks, and the operator has to type the target to confirm. */
const maxNameLength = 60;

/** Names each job by its name, adding a part of its ID if the name alone is not enough. */
function nameJobs(jobs: readonly RememberedJob[]): readonly JobTarget[] {
  const named = jobs.map((job) => {
    const name = job.name
      .replace(/\s+/g, " ")
      .slice(0, maxNameLength)
      .replace(/\p{Surrogate}$/u, "")
      .trim();
    return { job, name, withId: `${name} (${shortenJobId(job.id)})` };
  });
  const counts = new Map<string, number>();
  for (const text of named.flatMap(({ name, withId }) => [name, withId])) counts.set(text, (counts.get(text) ?? 0) + 1);
  return named.map(({ job, name, withId }) => {
    if (name !== "" && name === job.name && counts.get(name) === 1) return { target: name, job };
    return { target: counts.get(withId) === 1 ? withId : `${name} (${job.id})`, job };
  });
}

export function listActiveJobTargets(snapshot: FlinkSnapshot): readonly JobTarget[] {
  const active = new Set(listActiveJobs(snapshot).map(({ id }) => id));
  return nameJobs(snapshot.rememberedJobs.filter(({ id }) => active.has(id)));
}

/** Lists the streaming jobs that are not seen running and have no successor. Not all of them are proven to have ended. */
export function listAbsentJobTargets(snapshot: FlinkSnapshot): readonly JobTarget[] {
  const active = new Set(listActiveJobs(snapshot).map(({ id }) => id));
  // The active jobs are named too, so that an ended job is not mistaken for a running namesake.
  return nameJobs(
    snapshot.rememberedJobs
      .filter((job) => active.has(job.id) || (!job.isBatch && job.replacedBy === null && !hasFinishedUnseen(job)))
      .sort((one, other) => other.lastActiveAtMs - one.lastActiveAtMs),
  ).filter(({ job }) => !active.has(job.id));
}

/** A job that finished between two polls and left no state is a batch job or a short query. */
function hasFinishedUnseen(job: RememberedJob): boolean {
  return job.outcome === "finished" && job.vertices.length === 0 && findLatestRestorePoint(job) === null;
}

export function requireTargetJob(targets: readonly JobTarget[], target: string): RememberedJob {
  return (
    targets.find((one) => one.target === target)?.job ?? refuse(createMessage("recovery/target-unknown", { target }))
  );
}

export function listUnreadJobsBlockers({ report }: FlinkSnapshot): readonly Message[] {
  return report.kind === "value" ? [] : [report.reason];
}

/** Returns the parameters by which a condition names a job. */
export function toJobParams({ id, name }: Pick<RememberedJob, "id" | "name">): { job: string; name: string } {
  return { job: id, name };
}
