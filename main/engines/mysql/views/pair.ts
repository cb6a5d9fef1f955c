import { createMessage, type MessageCode } from "../../../../contract/i18n/message";
import { notApplicable, type Selected } from "../../shared/views/metric-values";
import { listLinksOfServer, measureProvenLagMs, silenceLimitMs, type ReplicationLink } from "../model/lag";
import { listActiveMasters } from "../model/pair";
import { isRunning, type MysqlServer, type MysqlSnapshot } from "../snapshot";

export function hasPair(_: MysqlServer, { clustering, servers }: MysqlSnapshot): boolean {
  return clustering === null && servers.some(({ isInRing }) => isInRing);
}

/** Says which master of a pair takes the writes. */
export function selectPairSide(_: unknown, server: MysqlServer, snapshot: MysqlSnapshot): Selected {
  const link = findInboundLink(snapshot, server);
  if (link === undefined) return notApplicable("mysql/pair.outside");
  if (server.memberState.kind !== "primary") return "mysql/pair.standby";
  const active = listActiveMasters(snapshot);
  if (active.length === 0) return createMessage("mysql/pair.no-write-seen");
  return active.includes(link.replica) ? "mysql/pair.active" : "mysql/pair.writable-standby";
}

/** Gives the state of the replication into this master. */
export function selectPairInbound(_: unknown, server: MysqlServer, snapshot: MysqlSnapshot): Selected {
  const link = findInboundLink(snapshot, server);
  if (link?.source == null) return notApplicable("mysql/pair.outside");
  const fault = findFault(link);
  if (fault !== null) return fault;
  if (!isRunning(link.source)) return createMessage("mysql/source-not-read", { source: link.source.member });
  return "mysql/pair.replicating";
}

function findInboundLink(snapshot: MysqlSnapshot, server: MysqlServer): ReplicationLink | undefined {
  return server.isInRing ? listLinksOfServer(snapshot, server).find(({ source }) => source?.isInRing) : undefined;
}

function findFault(link: ReplicationLink): MessageCode | null {
  if (link.channel.applier !== "running") return "mysql/pair.not-applying";
  if (link.channel.receiver !== "running") return "mysql/pair.not-connected";
  return measureProvenLagMs(link, "applied") >= silenceLimitMs ? "mysql/pair.behind" : null;
}
