// Says how far a primary's WAL has come, and on which timelines. After a promotion or a crash, the same positions hold other commits.
import type { SqlRow } from "../../../../remote/probe/parse/rows";
import type { DataPosition } from "../../../api/data-position";

export interface WalMarks {
  /** Where the WAL ended when the server was promoted, or had recovered from a crash. Null after a clean start. */
  readonly recoveredBytes: number | null;
  /** Changes whenever a transaction that has written ends. */
  readonly commitMark: string;
}

export const walMarksSelectSql = `pg_last_wal_replay_lsn() - '0/0' AS recovered_bytes,
 hashtext(txid_current_snapshot()::text) AS commit_mark`;

/** Older recordings have neither column. */
export function readWalMarks(row: SqlRow): { readonly walMarks?: WalMarks } {
  if (!row.has("commit_mark")) return {};
  return { walMarks: { recoveredBytes: row.numberOrNull("recovered_bytes"), commitMark: row.text("commit_mark") } };
}

/** The position at which a server's history left a timeline. */
export interface Fork {
  readonly timeline: number;
  readonly endBytes: number;
}

export interface PrimaryWal {
  readonly member: string;
  readonly versionNumber: number;
  readonly writtenBytes: number;
  readonly timeline: number | null;
  /** Empty if the timeline's history cannot be read. */
  readonly forks: readonly Fork[];
  readonly marks: WalMarks | undefined;
  readonly waitsForReplica: boolean;
  /** How far each synchronous standby has flushed. */
  readonly confirmedBytes: readonly number[];
  /** How many of them a commit waits for. */
  readonly requiredCount: number;
}

interface Lineage {
  readonly timeline: number | null;
  readonly recoveredBytes: number | null;
  readonly forks: readonly Fork[];
}

const maxStoredForks = 16;

/** WAL positions go on across a promotion, and begin again after a major upgrade. */
export function describeWalPosition(wal: PrimaryWal): DataPosition {
  const { member, versionNumber, writtenBytes, timeline, marks, waitsForReplica } = wal;
  // A list that was read earlier than the timeline may still have an entry for it.
  const forks = wal.forks.filter((fork) => fork.timeline < (timeline ?? 0));
  const own = { timeline, recoveredBytes: marks?.recoveredBytes ?? null, forks };
  return {
    member,
    scope: "",
    history: `PostgreSQL ${Math.floor(versionNumber / 10_000)}`,
    position: writtenBytes,
    unit: "bytes",
    lineage: formatLineage(own),
    countMissing: ({ position, lineage }) => Math.max(0, position - findSharedEnd(parseLineage(lineage), own)),
    commitMark: marks?.commitMark,
    waitsForReplica,
    confirmedPosition: wal.confirmedBytes.toSorted((one, other) => other - one)[wal.requiredCount - 1],
  };
}

/** Returns the position up to which both have the same WAL, or Infinity if nothing shows that they have parted. */
function findSharedEnd(earlier: Lineage, now: Lineage): number {
  const partings = [...new Set([...earlier.forks, ...now.forks].map(({ timeline }) => timeline))].flatMap(
    (timeline) => {
      const [one, other] = [findTimelineEnd(earlier, timeline), findTimelineEnd(now, timeline)];
      return one === null || other === null || one === other ? [] : Math.min(one, other);
    },
  );
  const hasRecoveredSince = now.recoveredBytes !== earlier.recoveredBytes;
  return Math.min(...partings, (hasRecoveredSince ? now.recoveredBytes : null) ?? Infinity);
}

/** The current timeline has no end. Returns null for one that is not known to be in the history. */
function findTimelineEnd(lineage: Lineage, timeline: number): number | null {
  if (timeline === lineage.timeline) return Infinity;
  return lineage.forks.find((fork) => fork.timeline === timeline)?.endBytes ?? null;
}

function formatLineage({ timeline, recoveredBytes, forks }: Lineage): string {
  const ended = forks.slice(-maxStoredForks).map((fork) => `${fork.timeline}:${fork.endBytes}`);
  return [timeline ?? "-", recoveredBytes ?? "-", ...ended].join(" ");
}

/** `3 83886240 1:50331808 2:83886240` */
function parseLineage(text: string): Lineage {
  const [timeline, recovered, ...ended] = text.split(" ");
  const parseNumber = (word = "-"): number | null => (word === "-" ? null : Number(word));
  const forks = ended
    .map((word) => word.split(":"))
    .map(([id, end]) => ({ timeline: Number(id), endBytes: Number(end) }));
  return { timeline: parseNumber(timeline), recoveredBytes: parseNumber(recovered), forks };
}
