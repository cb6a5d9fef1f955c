// Decides which of a server's binary logs the other servers and the backups are done with.
import { createMessage, type Message } from "../../../../../contract/i18n/message";
import { hasReachedGtids } from "../gtid";
import { isReplicating, listLinksOfServer, type ReplicationLink } from "../lag";
import { getReceivedGtids, isRunning, type MysqlServer, type MysqlSnapshot, type RunningServer } from "../../snapshot";
import { compareFiles, type StoredFile } from "./stored-files";

/** The oldest file that must stay, and why. */
export interface Need {
  readonly file: string;
  readonly reason: Message;
}

/** A server that is not further behind than this needs none of another's older logs after a failover. */
const maxPeerLagSeconds = 30;

/** Splits the files, of which there is at least one, into those that can go and the need that keeps the next. */
export function selectPurgeable(
  snapshot: MysqlSnapshot,
  server: RunningServer,
  files: readonly StoredFile[],
  backups: readonly Need[],
): { readonly purgeable: readonly StoredFile[]; readonly need: Need } {
  const current: Need = { file: files.at(-1)?.file ?? "", reason: createMessage("mysql/purge.kept-current") };
  const needs = [
    ...snapshot.servers
      .filter((other) => other !== server)
      .flatMap((other) => listServerNeeds(snapshot, server, other, files)),
    ...backups,
  ];
  const [need = current] = [current, ...needs].toSorted((one, other) => compareFiles(one.file, other.file));
  return { purgeable: files.filter(({ file }) => compareFiles(file, need.file) < 0), need };
}

function listServerNeeds(
  snapshot: MysqlSnapshot,
  server: RunningServer,
  other: MysqlServer,
  files: readonly StoredFile[],
): readonly Need[] {
  const { member } = other;
  const unknown: Need = {
    file: files[0]?.file ?? "",
    reason: createMessage("mysql/purge.kept-for-unknown", { other: member }),
  };
  if (!isRunning(other)) return [unknown];
  const links = listLinksOfServer(snapshot, other);
  const direct = links.filter(({ source }) => source === server);
  if (direct.length > 0)
    return direct.map((link) => {
      const file = getNeededFile(link);
      const isOwnFile = files.some((one) => one.file === file);
      return isOwnFile ? { file, reason: createMessage("mysql/purge.kept-for-replica", { other: member }) } : unknown;
    });
  if (other.memberState.kind === "primary") return [];
  // It follows another server, but would need this one's logs if this one were promoted.
  const keepsUp =
    links.length > 0 &&
    links.every(({ channel }) => isReplicating(channel) && (channel.secondsBehind ?? Infinity) <= maxPeerLagSeconds);
  const reason = createMessage("mysql/purge.kept-for-peer", { other: member });
  return [{ file: (keepsUp ? files.at(-2) : undefined)?.file ?? unknown.file, reason }];
}

/** A restart or a change of source discards the relay log, so what counts is what a replica has applied. */
export function getNeededFile({ replica: { memberState }, channel }: ReplicationLink): string {
  const hasAppliedAll =
    channel.positioning !== "file" &&
    isReplicating(channel) &&
    hasReachedGtids(memberState.state.gtids.executed, getReceivedGtids(memberState.state));
  return (hasAppliedAll ? channel.readPosition : channel.appliedPosition).file;
}

/** Counts the readers of the binary log that are not monitored replicas, such as change capture. */
export function countOtherReaders(snapshot: MysqlSnapshot, server: RunningServer): number {
  const links = snapshot.servers.flatMap((other) => listLinksOfServer(snapshot, other));
  const known = links.filter(({ source, channel }) => source === server && channel.receiver === "running").length;
  return server.sessions.kind === "value" ? Math.max(0, server.sessions.value.binlogReaderHosts.length - known) : 0;
}
