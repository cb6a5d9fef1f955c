// What a replaced primary wrote after its successor's timeline had branched off.
import { createMessage, type Message } from "../../../../../../contract/i18n/message";
import { quoteShellArgs } from "../../../../../remote/ssh/quote";
import type { PlanLookup } from "../../../../api/recovery";
import type { FailedComparison, StrandedWrites, WritesCopy } from "../../../../api/safety";
import { findContainer, mapPathToHost } from "../../../../shared/control/container";
import { parseServiceControl } from "../../../../shared/control/service-control";
import { getSegmentName } from "./wal-files";
import { describeWalGap, lookUpWalTail, type StoredWal, type WalTail } from "./wal-tail";

export interface Fork {
  readonly successor: string;
  readonly atBytes: number;
}

export function describeUnknownFork(member: string, successor: string): FailedComparison {
  return { problem: createMessage("postgresql/fork-unknown", { member, successor }) };
}

export function countCommitsAfter(
  stored: StoredWal,
  { successor, atBytes }: Fork,
  crashDoubt: Message | null,
  lookUp: PlanLookup,
): StrandedWrites | FailedComparison {
  const { member } = stored;
  const reading = lookUpWalTail(stored, atBytes, lookUp);
  if (reading === null) return describeUnknownFork(member, successor);
  if (reading.kind !== "value") return { problem: reading.reason };
  const wal = reading.value;
  if (wal.commitCount === 0 && wal.readToBytes === null) return { problem: describeWalGap(wal, member, successor) };
  return {
    successor,
    lostCount: wal.commitCount,
    command: buildListingCommand(stored, atBytes, wal),
    unit: "transactions",
    doubts: wal.readToBytes === null ? [describeWalGap(wal, member, successor)] : [],
    crashDoubt,
  };
}

/**
 * What a server needs to recover and answer queries. Its configuration, signal files and slots are left out, so that a
 * copy neither archives nor replicates. pg_control is in `global`, and must be older than the rest.
 */
const dataFiles =
  `global PG_VERSION base pg_commit_ts pg_dynshmem pg_logical pg_multixact pg_notify pg_serial pg_snapshots
pg_stat pg_subtrans pg_tblspc pg_twophase pg_xact pg_wal`.split(/\s/);

/** WAL yields rows only on top of a base backup, so the whole data directory is saved if the host has room for it. */
export function listCopiesAfter(stored: StoredWal, fork: Fork | null, lookUp: PlanLookup): readonly WritesCopy[] {
  const form = createMessage("postgresql/warning.saved-data", { member: stored.member });
  return listWalCopies(stored, fork, lookUp).flatMap((wal) => [
    { ...wal, directory: wal.dataDirectory, files: dataFiles, form },
    wal,
  ]);
}

/** Lists the copy of the WAL alone, or none if the data directory is not on the host. */
export function listWalCopies(
  stored: StoredWal,
  fork: Fork | null,
  lookUp: PlanLookup,
): readonly (WritesCopy & { readonly dataDirectory: string })[] {
  const { member, settings } = stored;
  const control = parseServiceControl(settings.control);
  const dataDirectory = mapPathToHost(control, settings.dataDirectory);
  if (dataDirectory === null) return [];
  // A container's user may not exist on the host.
  const account = findContainer(control) === null ? settings.account : "root";
  const form = createMessage("postgresql/warning.saved-form", { member });
  const files = listSegmentsAfter(stored, fork, lookUp);
  return [{ account, dataDirectory, directory: `${dataDirectory}/pg_wal`, files, form }];
}

/**
 * Without a fork, or if the WAL's end is unknown, any segment may hold a commit. A replay also needs the earlier segments
 * that the server had not archived.
 */
function listSegmentsAfter(stored: StoredWal, fork: Fork | null, lookUp: PlanLookup): readonly string[] {
  const wal = fork && lookUpWalTail(stored, fork.atBytes, lookUp);
  if (fork === null || wal?.kind !== "value" || wal.value.readToBytes === null) return ["?".repeat(23) + "[0-9A-F]"];
  const { segmentBytes, readToBytes, archivedBytes, oldestBytes } = wal.value;
  const first = Math.floor(Math.min(fork.atBytes, Math.max(archivedBytes, oldestBytes)) / segmentBytes);
  const length = Math.ceil(readToBytes / segmentBytes) - first;
  return Array.from({ length }, (_, at) => getSegmentName(stored.timeline, (first + at) * segmentBytes, segmentBytes));
}

/** The segments are named, because pg_waldump otherwise fails if the first file that it finds is still unused. */
function buildListingCommand({ settings, timeline }: StoredWal, forkBytes: number, wal: WalTail): string {
  const start = [Math.floor(forkBytes / 2 ** 32), forkBytes % 2 ** 32]
    .map((half) => half.toString(16).toUpperCase())
    .join("/");
  const segments = [forkBytes, Math.max(forkBytes, wal.lastCommitBytes)].map((bytes) =>
    getSegmentName(timeline, bytes, wal.segmentBytes),
  );
  const options = ["-p", `${settings.dataDirectory}/pg_wal`, "-t", String(timeline), "-s", start];
  return quoteShellArgs([`${settings.binDirectory}/pg_waldump`, ...options, ...segments]);
}
