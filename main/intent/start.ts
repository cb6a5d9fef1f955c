// Adds to each poll what was done on purpose, and looks for a backup when a replica pauses.
import type { Assessment } from "../../contract/model/assessment";
import type { Cluster } from "../../contract/model/inventory";
import type { RunRecord } from "../../contract/model/recovery";
import { resolveLookups } from "../engine/api/lookups";
import { logUnlessClosed } from "../monitor/peer-check";
import type { Probe, Reading } from "../probe/probe";
import { createProbeRunner } from "../probe/run-probes";
import type { Services } from "../services";
import { isFenceAction } from "../team/shared-facts";
import { backupGraceMs, findBackupSuspect, markExpected } from "./expectations";
import { markFenced } from "./fences";
import { rememberPoll, type IntentMemory } from "./memory";

interface IntentDeps extends Pick<
  Services,
  "core" | "clock" | "access" | "wire" | "findCluster" | "getEngineForCluster"
> {
  readonly findLastReadings: Services["monitor"]["findLastReadings"];
  readonly listRuns: (clusterId: string) => readonly RunRecord[];
}

const backupSearchPauseMs = 5_000;

export function createIntentMarker(deps: IntentDeps): (assessment: Assessment) => Assessment {
  const memories = new Map<string, IntentMemory>();
  const nextSearchAtMs = new Map<string, number>();

  /** It can start a process on the host, so it runs only while the finding is new or a backup explains it. */
  function searchForBackups(cluster: Cluster, { findings, takenAt }: Assessment, { backups }: IntentMemory): void {
    const due = findings.filter((one) =>
      one.expected === undefined ? takenAt - one.firstSeenAt < backupGraceMs : one.expected.during === "backup",
    );
    for (const member of due.flatMap((one) => findBackupSuspect(one) ?? [])) {
      const key = `${cluster.clusterId} ${member}`;
      if (deps.clock.monotonicMs() < (nextSearchAtMs.get(key) ?? 0)) continue;
      nextSearchAtMs.set(key, Infinity);
      const remember = (name: string | null): void => {
        if (name === null) return;
        const last = backups.get(member);
        const continues = last !== undefined && takenAt - last.lastSeenAtMs <= backupGraceMs;
        backups.set(member, { name, firstSeenAtMs: continues ? last.firstSeenAtMs : takenAt, lastSeenAtMs: takenAt });
      };
      void readRunningBackup(deps, cluster, member)
        .then(remember, logUnlessClosed)
        .finally(() => nextSearchAtMs.set(key, deps.clock.monotonicMs() + backupSearchPauseMs));
    }
  }

  return (assessment) => {
    const { clusterId } = assessment;
    const memory = rememberPoll(memories.get(clusterId), assessment);
    memories.set(clusterId, memory);
    const cluster = assessment.findings.length === 0 ? null : deps.findCluster(clusterId);
    if (cluster === null) return assessment;
    const runs = deps.listRuns(clusterId);
    const isFence = (action: string): boolean => isFenceAction(deps.getEngineForCluster(cluster), action);
    const findings = markExpected({ ...memory, assessment, runs }).map((one) => markFenced(one, runs, isFence));
    // A copy would compute the assessment's recovery offers.
    const marked = findings.every((one, at) => one === assessment.findings[at])
      ? assessment
      : { ...assessment, findings };
    if (deps.core.watch) searchForBackups(cluster, marked, memory);
    return marked;
  };
}

/** Returns the name of a backup that runs on the member. What cannot be read explains nothing, so the alert is sent. */
async function readRunningBackup(deps: IntentDeps, cluster: Cluster, member: string): Promise<string | null> {
  const members = deps.findLastReadings(cluster.clusterId);
  if (members === undefined) return null;
  const read = async (node: string, probe: Probe<unknown>): Promise<Reading<unknown>> => {
    const { work } = await createProbeRunner(deps)(deps.access.node(node), member, { work: probe }, new Map());
    if (work === undefined) throw new Error("the probe runner returned no reading");
    return work.reading;
  };
  const readings = await deps.getEngineForCluster(cluster).open((engine) => {
    const snapshot = engine.snapshot(members);
    return resolveLookups(
      read,
      (lookUp) => engine.safety?.readWorkInFlight(snapshot, { member, kind: "stop" }, lookUp) ?? [],
    );
  });
  const work = readings.flatMap((one) => (one?.kind === "value" ? one.value : []));
  return work.find(({ kind }) => kind === "backup")?.name ?? null;
}
