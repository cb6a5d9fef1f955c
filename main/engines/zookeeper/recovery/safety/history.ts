// ZooKeeper has no cluster ID, so only the transactions themselves show whether two servers share a history.
import type { PlanLookup } from "../../../api/recovery";
import type { LogPosition, MemberData } from "../../../api/safety";
import { comparePositions } from "../../../shared/start/rules";
import {
  filterFile,
  findLabelledNumbers,
  type DirectoryListing,
  type Unread,
} from "../../../shared/start/server-files/read";
import { parseZxid } from "../../reading/probes";
import type { ZookeeperServer } from "../../snapshot";
import { hasServerId } from "../../settings";
import { listDataFiles, readDataDirectories } from "./configuration";
import { scanTransactionLog, type Transaction } from "./transaction-log";

interface DataFile {
  readonly path: string;
  /** The first transaction of a log, or the last one of a snapshot. */
  readonly zxid: LogPosition;
}

interface DataFiles {
  readonly kind: "files";
  readonly directory: string;
  readonly logs: readonly DataFile[];
  readonly snapshots: readonly DataFile[];
  /** The paths of logs without even a header, as a full disk leaves them. */
  readonly emptyLogs: readonly string[];
}

export interface ServerHistory {
  readonly server: ZookeeperServer;
  readonly data: MemberData;
  readonly confirmed?: Transaction | undefined;
  /** The highest vote wins an election: `currentEpoch` first, and then the last zxid. */
  readonly vote?: LogPosition | undefined;
}

/** A quiet ensemble's newest logs may prove no commit. Each further file delays the plan. */
const maxScannedLogs = 3;

export function readDataFiles(
  server: ZookeeperServer,
  lookUp: PlanLookup,
): DataFiles | Unread | Extract<MemberData, { kind: "unmounted" }> {
  const { dataDir, dataLogDir } = readDataDirectories(server, lookUp);
  const [data, log] = [listDataFiles(server, lookUp, dataDir), listDataFiles(server, lookUp, dataLogDir)];
  if (data.kind === "unread") return data;
  if (log.kind === "unread") return log;
  const [snapshots, logs] = [selectFiles(data, "snapshot"), selectFiles(log, "log")];
  const unmounted = (snapshots.length === 0 ? data.unmounted : null) ?? (logs.length === 0 ? log.unmounted : null);
  const emptyLogs = selectFiles(log, "log", (bytes) => bytes === 0)
    .filter((file) => snapshots.every((snapshot) => compareZxids(snapshot, file) < 0))
    .map(({ path }) => path);
  return unmounted ?? { kind: "files", directory: data.path, logs, snapshots, emptyLogs };
}

function selectFiles(
  { path, entries }: DirectoryListing,
  prefix: string,
  hasSize = (bytes: number) => bytes > 0,
): readonly DataFile[] {
  return entries
    .flatMap(({ name, bytes }) => {
      const [, kind, digits] = /^(\w+)\.([0-9a-f]{1,16})(?:\.gz|\.snappy)?$/.exec(name) ?? [];
      if (kind !== prefix || digits === undefined || !hasSize(bytes)) return [];
      const { epoch, counter } = parseZxid(`0x${digits}`);
      return [{ path: `${path}/${name}`, zxid: [epoch, counter] }];
    })
    .sort(compareZxids);
}

export function readEpochFile(server: ZookeeperServer, lookUp: PlanLookup, path: string): number | undefined {
  return findLabelledNumbers(filterFile(server, lookUp, path, 'read -r line; echo "epoch $line"'), "epoch")?.[0];
}

export function readServerHistory(server: ZookeeperServer, lookUp: PlanLookup): ServerHistory {
  const files = readDataFiles(server, lookUp);
  if (files.kind !== "files") return { server, data: files };
  const { directory, logs, snapshots } = files;
  const epoch = readEpochFile(server, lookUp, `${directory}/currentEpoch`);
  // A member that starts empty writes snapshot.0 and epoch 0 before it has joined anyone. A standalone server has no ID.
  const hasServed =
    server.serverId === 0 && !hasServerId(server)
      ? snapshots.length > 0
      : Boolean(epoch) || snapshots.some(({ zxid }) => zxid.some(Boolean));
  if (logs.length === 0 && !hasServed) return { server, data: { kind: "empty" } };
  let last: Transaction | undefined;
  let confirmed: Transaction | undefined;
  for (const { path } of logs.slice(-maxScannedLogs).reverse()) {
    const scan = scanTransactionLog(server, lookUp, path);
    if (scan === null) return { server, data: { kind: "present" } };
    last ??= scan.last;
    confirmed = scan.confirmed;
    if (confirmed !== undefined) break;
  }
  // The counter 0 marks the start of an epoch, and is no transaction.
  const applied = snapshots.findLast(({ zxid }) => zxid[1] !== 0);
  const end = findLatest(last, snapshots.at(-1)) ?? [0, 0];
  return {
    server,
    data: { kind: "present", end, committed: findLatest(confirmed, applied), lastWrite: findLatest(last, applied) },
    confirmed: confirmed ?? applied,
    vote: epoch === undefined ? undefined : [epoch, ...end],
  };
}

/** Returns true only if the server's files prove that it does not have the transaction. */
export function lacksTransaction(
  server: ZookeeperServer,
  lookUp: PlanLookup,
  wanted: Transaction | undefined,
): boolean {
  if (wanted === undefined) return false;
  const files = readDataFiles(server, lookUp);
  if (files.kind !== "files") return false;
  const log = files.logs.findLast((file) => compareZxids(file, wanted) <= 0);
  const scan = log && scanTransactionLog(server, lookUp, log.path, wanted.zxid);
  if (scan === null) return false;
  const next: Transaction | undefined = scan?.found ?? files.logs.find((file) => compareZxids(file, wanted) > 0);
  if (next !== undefined && compareZxids(next, wanted) === 0)
    return wanted.timeMs !== undefined && next.timeMs !== wanted.timeMs;
  // The logs have a gap where they were purged, or where the leader sent a snapshot.
  const later = files.snapshots.filter((file) => compareZxids(file, wanted) >= 0);
  const mayBePurged = later.length === files.snapshots.length;
  return !mayBePurged && later.every((file) => next !== undefined && compareZxids(file, next) >= 0);
}

/** Returns true if the one of two servers that would win an election lacks a committed transaction of the other. */
export function haveConflictingHistories(one: ServerHistory, other: ServerHistory, lookUp: PlanLookup): boolean {
  const displaces = (winner: ServerHistory, loser: ServerHistory): boolean =>
    winner.vote !== undefined &&
    loser.vote !== undefined &&
    comparePositions(winner.vote, loser.vote) >= 0 &&
    lacksTransaction(winner.server, lookUp, loser.confirmed);
  return displaces(one, other) || displaces(other, one);
}

function compareZxids(one: Transaction, other: Transaction): number {
  return comparePositions(one.zxid, other.zxid);
}

function findLatest(...transactions: readonly (Transaction | undefined)[]): LogPosition | undefined {
  return transactions
    .filter((one) => one !== undefined)
    .sort(compareZxids)
    .at(-1)?.zxid;
}
