// Looks for a backup when a replica pauses or falls behind.
import type { Assessment } from "../../../../contract/model/assessment";
import type { Cluster } from "../../../../contract/model/inventory";
import { resolveLookups } from "../../../engines/api/lookups";
import { logUnlessClosed } from "../../poll/peer-check";
import type { Probe, Reading } from "../../../remote/probe/probe";
import { createProbeRunner } from "../../../remote/probe/run-probes";
import type { Services } from "../../../services";
import type { SeenBackup } from "../circumstances";
import { backupGraceMs, findBackupSuspect } from "./rules";

export interface SearchDeps extends Pick<Services, "clock" | "access" | "wire" | "getEngineForCluster"> {
  readonly findLastReadings: Services["monitor"]["findLastReadings"];
}

export interface BackupSearch {
  /** The last backup that was seen on each member. */
  readonly seen: ReadonlyMap<string, SeenBackup>;
  /** It can start a process on the host, so it searches only while the finding is new or a backup explains it. */
  notePoll(cluster: Cluster, assessment: Assessment): void;
}

const searchPauseMs = 5_000;

/** Creates the search of one cluster. */
export function createBackupSearch(deps: SearchDeps): BackupSearch {
  const seen = new Map<string, SeenBackup>();
  const nextSearchAtMs = new Map<string, number>();

  function remember(member: string, name: string | null, atMs: number): void {
    if (name === null) return;
    const last = seen.get(member);
    const continues = last !== undefined && atMs - last.lastSeenAtMs <= backupGraceMs;
    seen.set(member, { name, firstSeenAtMs: continues ? last.firstSeenAtMs : atMs, lastSeenAtMs: atMs });
  }

  function notePoll(cluster: Cluster, { findings, takenAt }: Assessment): void {
    const due = findings.filter((one) =>
      one.expected === undefined ? takenAt - one.firstSeenAt < backupGraceMs : one.expected.during === "backup",
    );
    for (const member of due.flatMap((one) => findBackupSuspect(one) ?? [])) {
      if (deps.clock.monotonicMs() < (nextSearchAtMs.get(member) ?? 0)) continue;
      nextSearchAtMs.set(member, Infinity);
      void readRunningBackup(deps, cluster, member)
        .then((name) => remember(member, name, takenAt), logUnlessClosed)
        .finally(() => nextSearchAtMs.set(member, deps.clock.monotonicMs() + searchPauseMs));
    }
  }

  return { seen, notePoll };
}

/** Returns the name of a backup that runs on the member. What cannot be read explains nothing, so the alert is sent. */
async function readRunningBackup(deps: SearchDeps, cluster: Cluster, member: string): Promise<string | null> {
  const members = deps.findLastReadings(cluster.clusterId);
  if (members === undefined) return null;
  const read = async (node: string, probe: Probe<unknown>): Promise<Reading<unknown>> => {
    const { work } = await createProbeRunner(deps)(deps.access.node(node), member, { work: probe }, new Map());
    if (work === undefined) throw new Error("the probe runner returned no reading");
    return work.reading;
  };
  const readings = await deps.getEngineForCluster(cluster).open((engine) => {
    const snapshot = engine.reading.snapshot(members);
    return resolveLookups(
      read,
      (lookUp) => engine.recovery.safety?.readWorkInFlight(snapshot, { member, kind: "stop" }, lookUp) ?? [],
    );
  });
  const work = readings.flatMap((one) => (one?.kind === "value" ? one.value : []));
  return work.find(({ kind }) => kind === "backup")?.name ?? null;
}
