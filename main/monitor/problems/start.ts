// Connects the building of problems to the running core: it gathers each poll's circumstances, and keeps the memory.
import type { Assessment } from "../../../contract/model/assessment";
import type { Finding } from "../../../contract/model/health";
import type { Cluster } from "../../../contract/model/inventory";
import type { Maintenance } from "../../../contract/model/maintenance";
import type { RunRecord } from "../../../contract/model/recovery";
import type { Poll } from "../assess/assess";
import type { ServerReadings } from "../poll/server-readings";
import type { Services } from "../../services";
import { buildProblems } from "./build";
import type { Circumstances, PlatformCircumstances, UnfencedLeader } from "./circumstances";
import { isConclusive, listDueProblems } from "./due";
import { createEventTracker, type EventTracker, type TrackerDeps } from "./events/tracker";
import { emptyProblemMemory, type ProblemMemory } from "./memory";
import { createBackupSearch, type BackupSearch, type SearchDeps } from "./work/backup-search";
import { getActiveMaintenance } from "./work/windows";

interface ProblemDeps extends TrackerDeps, SearchDeps, Pick<Services, "findCluster" | "listAcceptances"> {
  readonly listMaintenance: () => readonly Maintenance[];
  readonly listRuns: (clusterId: string) => readonly RunRecord[];
  readonly listUnfenced: (cluster: Cluster) => readonly UnfencedLeader[];
  readonly isFence: (cluster: Cluster, action: string) => boolean;
  readonly readPlatform: (assessment: Assessment) => Promise<PlatformCircumstances>;
  readonly findDiagnosis: (clusterId: string, finding: Finding) => Finding["diagnosis"];
  /** Queues the investigations that are due, and marks the findings that wait for one. */
  readonly investigate: (assessment: Assessment) => Assessment;
}

export type ProblemBuilder = (polled: Cluster, poll: Poll, readings: ServerReadings) => Promise<Assessment>;

interface FollowedCluster {
  readonly events: EventTracker;
  readonly backups: BackupSearch;
  memory: ProblemMemory;
}

export function startProblemBuilder(deps: ProblemDeps): ProblemBuilder {
  const clusters = new Map<string, FollowedCluster>();

  function follow(clusterId: string): FollowedCluster {
    const followed = clusters.get(clusterId) ?? {
      events: createEventTracker(deps, clusterId),
      backups: createBackupSearch(deps),
      memory: emptyProblemMemory,
    };
    clusters.set(clusterId, followed);
    return followed;
  }

  async function gather(cluster: Cluster, { assessment }: Poll, readings: ServerReadings): Promise<Circumstances> {
    const { clusterId } = cluster;
    const { events, backups } = follow(clusterId);
    const work = {
      windows: getActiveMaintenance(deps.listMaintenance(), deps.clock.nowMs(), cluster),
      acceptances: deps.listAcceptances(clusterId),
      // Most polls never ask for the runs.
      get runs() {
        return deps.listRuns(clusterId);
      },
    };
    const [record, platform] = await Promise.all([
      events.notePoll(cluster, assessment, readings, work),
      deps.readPlatform(assessment),
    ]);
    const isAnyUnread = assessment.members.some(({ role }) => role.state === "missing");
    return {
      windows: work.windows,
      acceptances: work.acceptances,
      runs: assessment.findings.length === 0 ? [] : work.runs,
      backups: backups.seen,
      events: record,
      unfenced: isAnyUnread ? deps.listUnfenced(cluster) : [],
      platform,
      isFence: (action) => deps.isFence(cluster, action),
      findDiagnosis: (finding) => deps.findDiagnosis(clusterId, finding),
    };
  }

  return async (polled, poll, readings) => {
    // The saved cluster has the windows that were set since its polls began.
    const cluster = deps.findCluster(polled.clusterId) ?? polled;
    const followed = follow(cluster.clusterId);
    const circumstances = await gather(cluster, poll, readings);
    const built = buildProblems(poll, circumstances, followed.memory);
    followed.memory = built.memory;

    const investigated = deps.investigate(built.assessment);
    if (!deps.isWatching) return investigated;
    const assessment = followed.events.noteStanding(investigated);
    if (isConclusive(assessment)) followed.events.noteDue(listDueProblems(assessment));
    followed.backups.notePoll(cluster, assessment);
    return assessment;
  };
}
