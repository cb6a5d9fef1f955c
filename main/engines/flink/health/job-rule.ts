import type { DetectedProblem, FindingRule } from "../../api/rules";
import { listActiveJobsWithMemory, nameJobInFinding, type ActiveJob } from "../model/jobs";
import type { FlinkSnapshot, Job } from "../model/types";
import type { JobFacts } from "./facts";

export type Detection = Partial<Pick<DetectedProblem, "facts" | "level">>;

/**
 * Builds a finding about a job. It names no member, because the job outlives its leader, and maintenance on the leader's
 * host must not hide it.
 */
export function describeJobProblem(
  snapshot: FlinkSnapshot,
  { id, name }: Pick<Job, "id" | "name">,
  { facts, level }: Detection = {},
): DetectedProblem {
  return {
    subject: { kind: "object", object: id, member: "" },
    facts: { job: nameJobInFinding(snapshot, { id, name }), id, ...facts } satisfies JobFacts,
    evidence: [snapshot.reportEvidence],
    ...(level !== undefined && { level }),
  };
}

/** Creates a rule that checks each job that has not ended. */
export function createJobRule(
  detect: (job: ActiveJob, snapshot: FlinkSnapshot) => Detection | null,
): FindingRule<FlinkSnapshot> {
  return (snapshot) =>
    listActiveJobsWithMemory(snapshot).flatMap((job) => {
      const seen = detect(job, snapshot);
      return seen === null ? [] : [describeJobProblem(snapshot, job, seen)];
    });
}

/** Creates a rule about the whole cluster. */
export function createClusterRule(
  detect: (snapshot: FlinkSnapshot) => (Detection & Partial<Pick<DetectedProblem, "evidence">>) | null,
): FindingRule<FlinkSnapshot> {
  return (snapshot) => {
    const seen = detect(snapshot);
    return seen === null
      ? []
      : [{ subject: { kind: "cluster" }, facts: {}, evidence: [snapshot.reportEvidence], ...seen }];
  };
}
