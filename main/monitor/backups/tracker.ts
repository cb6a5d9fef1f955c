import { isDeepStrictEqual } from "node:util";
import { isSameBackupSource } from "../../../contract/logic/backups";
import type { BackupSource, BackupStatus } from "../../../contract/model/backups";
import type { Cluster } from "../../../contract/model/inventory";
import type { EvidenceDetail } from "../../../contract/model/metric";
import type { Clock } from "../../base/clock";
import type { BackupReference } from "../../engines/api/backups";
import { createConcurrencyLimiter } from "../../base/limiter";
import type { SourceRecord, SourceRequest } from "./read-source";

/** Reads backup sources on a schedule of their own, and keeps the results for polls, plans and other processes. */
export interface BackupTracker {
  /** Records how to describe the cluster as the poll that began at `polledAt` saw it. */
  notePoll(clusterId: string, polledAt: number, describe: () => BackupReference): void;
  getReference(clusterId: string): BackupReference;
  /** Reads the sources that are due, or all of them. */
  read(cluster: Cluster, options: { readonly isForced?: boolean; readonly isHurried: boolean }): Promise<void>;
  listStatuses(cluster: Cluster): BackupStatus[];
  listEvidence(cluster: Cluster): EvidenceDetail[];
  close(): Promise<void>;
}

interface TrackerDeps {
  readonly clock: Pick<Clock, "nowMs">;
  readonly readSource: (request: SourceRequest) => Promise<SourceRecord>;
  readonly load: () => readonly SourceRecord[];
  /** Never rejects. */
  readonly save: (record: SourceRecord) => Promise<void>;
}

const readIntervalMs = 15 * 60_000;
/** The interval after a failed reading or backup, and after a failover, when the new primary has yet to archive its history. */
const unsettledIntervalMs = 2 * 60_000;
const maxConcurrentReadings = 4;
const maxSlotHoldMs = 10_000;

export function createBackupTracker(deps: TrackerDeps): BackupTracker {
  const polls = new Map<string, { readonly polledAt: number; readonly describe: () => BackupReference }>();
  const pending = new Map<string, Promise<void>>();
  /** This process's own readings, which also serve if they could not be saved. */
  const latest = new Map<string, SourceRecord>();
  const limiter = createConcurrencyLimiter(maxConcurrentReadings);
  let saving = Promise.resolve();
  let isClosed = false;

  const getKey = ({ clusterId }: Cluster, { name }: BackupSource): string => `${clusterId} ${name}`;
  const getReference = (clusterId: string): BackupReference => polls.get(clusterId)?.describe() ?? {};
  const findRecord = (cluster: Cluster, source: BackupSource): SourceRecord | undefined =>
    [latest.get(getKey(cluster, source)) ?? [], deps.load()]
      .flat()
      .filter(({ clusterId, status }) => clusterId === cluster.clusterId && isSameBackupSource(status.source, source))
      .sort((one, other) => other.evidence.takenAt - one.evidence.takenAt)
      .find(({ evidence }) => evidence.takenAt <= deps.clock.nowMs());

  function startReading(cluster: Cluster, source: BackupSource, isHurried: boolean): Promise<void> {
    const key = getKey(cluster, source);
    const read = async (): Promise<void> => {
      if (isClosed) return;
      const [reference, polledAt] = [getReference(cluster.clusterId), polls.get(cluster.clusterId)?.polledAt ?? 0];
      const record = await deps.readSource({
        cluster,
        source,
        reference,
        polledAt,
        isHurried,
        previous: findRecord(cluster, source),
      });
      // Closing the connections fails a reading, which says nothing about the source.
      // oxlint-disable-next-line typescript/no-unnecessary-condition -- the flag can change during the reading
      if (isClosed) return;
      latest.set(key, record);
      saving = saving.then(() => deps.save(record));
    };
    const reading = (pending.get(key) ?? Promise.resolve())
      .then(() => limiter.run(read, maxSlotHoldMs))
      .finally(() => pending.get(key) === reading && pending.delete(key));
    pending.set(key, reading);
    return reading;
  }

  return {
    notePoll: (clusterId, polledAt, describe) => void polls.set(clusterId, { polledAt, describe }),
    getReference,
    read: async (cluster, { isForced = false, isHurried }) => {
      const sources = (cluster.backups ?? []).filter((source) => isForced || !pending.has(getKey(cluster, source)));
      if (sources.length === 0) return;
      const { leaderNode } = getReference(cluster.clusterId);
      const due = sources.filter(
        (source) =>
          isForced ||
          isDue(findRecord(cluster, source), source, leaderNode, deps.clock.nowMs()) ||
          // A command that runs once would otherwise report a failure that a later backup has made good.
          (isHurried && !latest.has(getKey(cluster, source)) && hasLastBackupFailed(findRecord(cluster, source))),
      );
      await Promise.all(due.map((source) => startReading(cluster, source, isHurried)));
    },
    listStatuses: (cluster) =>
      (cluster.backups ?? []).map((source) => ({
        reading: null,
        problem: null,
        evidence: null,
        ...findRecord(cluster, source)?.status,
        source,
      })),
    listEvidence: (cluster) => (cluster.backups ?? []).flatMap((source) => findRecord(cluster, source)?.evidence ?? []),
    close: () => {
      isClosed = true;
      return saving;
    },
  };
}

function hasLastBackupFailed(record: SourceRecord | undefined): boolean {
  const last = record?.status.reading?.backups.find(({ state }) => state !== "running");
  return last?.state === "failed" || last?.state === "truncated";
}

function isDue(
  record: SourceRecord | undefined,
  source: BackupSource,
  leaderNode: string | undefined,
  nowMs: number,
): boolean {
  if (record === undefined || !isDeepStrictEqual(record.status.source, source)) return true;
  if (leaderNode !== undefined && leaderNode !== record.leaderNode) return true;
  const { problem, reading } = record.status;
  const isUnsettled =
    problem !== null ||
    hasLastBackupFailed(record) ||
    Object.values(record.formerLeaders).includes(reading?.readAt ?? 0);
  return nowMs - record.evidence.takenAt >= (isUnsettled ? unsettledIntervalMs : readIntervalMs);
}
