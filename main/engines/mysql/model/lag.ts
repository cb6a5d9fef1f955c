import { createMessage, type Message } from "../../../../contract/i18n/message";
import type { Evidence } from "../../../../contract/model/metric";
import { compareBinlogPositions, type BinlogPosition, type ReplicationChannel } from "../reading/channels";
import { countMissingTransactions, hasReachedGtids, subtractGtids, type Gtids } from "./gtid";
import {
  assignsGtids,
  findChannelSource,
  findSolePrimary,
  getReceivedGtids,
  isDownstreamOf,
  isRunning,
  type MysqlServer,
  type MysqlSnapshot,
  type RunningServer,
  type ServerState,
} from "../snapshot";

/** A healthy replica receives a transaction within milliseconds. */
export const silenceLimitMs = 500;

/** One channel of a running server. `source` is null if it is not monitored. */
export interface ReplicationLink {
  readonly replica: RunningServer;
  readonly channel: ReplicationChannel;
  readonly source: MysqlServer | null;
}

export function listLinksOfServer({ servers }: MysqlSnapshot, replica: MysqlServer): readonly ReplicationLink[] {
  if (!isRunning(replica)) return [];
  return replica.memberState.state.channels.map((channel) => ({
    replica,
    channel,
    source: findChannelSource(servers, replica, channel),
  }));
}

export function listLinks(snapshot: MysqlSnapshot): readonly ReplicationLink[] {
  return snapshot.servers.flatMap((server) => listLinksOfServer(snapshot, server));
}

export function isReplicating({ receiver, applier }: ReplicationChannel): boolean {
  return receiver === "running" && applier === "running";
}

/** Returns the server to measure lag against: the primary, or the link's source if that does not lead to the primary. */
function findLagReference(snapshot: MysqlSnapshot, { replica, source }: ReplicationLink): MysqlServer | null {
  const primary = findSolePrimary(snapshot);
  const isBelowPrimary = primary !== null && source !== null && isDownstreamOf(snapshot.servers, source, primary);
  return isBelowPrimary && primary !== replica ? primary : source;
}

function explainUnreadSource({ source }: ReplicationLink): Message {
  return source === null
    ? createMessage("mysql/source-not-monitored")
    : createMessage("mysql/source-not-read", { source: source.member });
}

/** Counts the transactions of the primary that the replica has not applied. */
export function measureLagTransactions(snapshot: MysqlSnapshot, link: ReplicationLink): number | Message {
  const reference = findLagReference(snapshot, link);
  if (reference === null || !isRunning(reference)) return explainUnreadSource(link);
  const { state } = reference.memberState;
  if (!assignsGtids(state)) return createMessage("mysql/no-gtids");
  return Number(countMissingTransactions(link.replica.memberState.state.gtids.executed, getLoggedGtids(state)));
}

/** Measures how much of its direct source's binary log the replica has not applied, or has not received. */
export function measureLagBytes(link: ReplicationLink, stage: "applied" | "received" = "applied"): number | Message {
  const { source, channel, replica } = link;
  if (source === null || !isRunning(source)) return explainUnreadSource(link);
  const { state } = source.memberState;
  // With GTIDs, a channel reports no applied position until it has applied something.
  if (
    channel.positioning !== "file" &&
    hasReachedGtids(replica.memberState.state.gtids.executed, getLoggedGtids(state))
  )
    return 0;
  if (state.hasInnodbBinaryLog) return createMessage("mysql/no-log-offsets");
  if (source.binaryLog.kind !== "value") return source.binaryLog.reason;
  const position = stage === "applied" ? channel.appliedPosition : channel.readPosition;
  return measureDistanceBytes(source, position, source.binaryLog.value) ?? createMessage("mysql/position-not-in-logs");
}

function measureDistanceBytes(source: MysqlServer, from: BinlogPosition, to: BinlogPosition): number | null {
  if (from.file === "") return null;
  // The two servers are read at slightly different times, so the replica can appear to be ahead.
  if (compareBinlogPositions(from, to) >= 0) return 0;
  if (from.file === to.file) return to.offsetBytes - from.offsetBytes;
  const files = source.binaryLogFiles.kind === "value" ? source.binaryLogFiles.value : [];
  const [first = -1, last = -1] = [from, to].map((position) => files.findIndex(({ file }) => file === position.file));
  if (first < 0 || last < 0) return null;
  return files.slice(first, last).reduce((sum, { sizeBytes }) => sum + sizeBytes, to.offsetBytes - from.offsetBytes);
}

/** Returns what a server can pass on. MariaDB's `gtid_slave_pos` may keep domains that were never in its binary log. */
export function getLoggedGtids({ gtids }: ServerState): Gtids {
  return gtids.mariadb?.binlogPosition ?? gtids.executed;
}

/**
 * Returns for how long the replica has provably lacked something: the time since the previous poll if it still lacks
 * what its source had then, and otherwise 0. Comparing within one poll would count transactions that are in flight.
 */
export function measureProvenLagMs(
  { replica, channel, source }: ReplicationLink,
  stage: "applied" | "received",
): number {
  const measureSince = ({ takenAt }: Evidence): number => Math.max(0, replica.channels.evidence.takenAt - takenAt);
  if (source?.previous === undefined || source.previousState === null) return 0;
  const { binaryLog, gtids } = source.previous;
  if (channel.positioning === "file") {
    const position = stage === "applied" ? channel.appliedPosition : channel.readPosition;
    const isBehind = binaryLog.kind === "value" && compareBinlogPositions(position, binaryLog.value) < 0;
    return isBehind ? measureSince(binaryLog.evidence) : 0;
  }
  const { state } = replica.memberState;
  const held = stage === "applied" ? state.gtids.executed : getReceivedGtids(state);
  // A source never sends what was added to its `gtid_purged` after the replica had connected.
  const offered = subtractGtids(getLoggedGtids(source.previousState), source.previousState.gtids.purged ?? "");
  return hasReachedGtids(held, offered) ? 0 : measureSince(gtids.evidence);
}

/**
 * Returns the lag in time, including that of the replicas in between. The replica's own estimate is 0 whenever it has
 * applied what it has received, even if its source is frozen, so it counts only while the source responds.
 */
export function measureLagMs(snapshot: MysqlSnapshot, link: ReplicationLink, hopCount = 0): number | Message {
  const { channel, source } = link;
  if (channel.secondsBehind === null || !isReplicating(channel)) return createMessage("mysql/not-replicating");
  if (channel.secondsBehind === 0 && (source === null || !isRunning(source))) return explainUnreadSource(link);
  const isCascaded = source?.memberState.kind === "replica" && hopCount < snapshot.servers.length;
  return findGreatestLag([
    channel.secondsBehind * 1_000,
    measureProvenLagMs(link, "applied"),
    ...(isCascaded ? listLinksOfServer(snapshot, source).map((one) => measureLagMs(snapshot, one, hopCount + 1)) : []),
  ]);
}

/** The greatest lag is unknown if any of them is. */
export function findGreatestLag(lags: readonly (number | Message)[]): number | Message {
  return lags.find((lag) => typeof lag !== "number") ?? Math.max(...lags.filter((lag) => typeof lag === "number"));
}
