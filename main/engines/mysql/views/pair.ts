import { createMessage, type MessageCode } from "../../../../contract/i18n/message";
import type { NamedMetric } from "../../../../contract/model/health";
import { createNotApplicableValue, extractMetric } from "../../shared/views/metric-values";
import { listLinksOfServer, measureProvenLagMs, silenceLimitMs, type ReplicationLink } from "../lag";
import { listActiveMasters } from "../pair";
import { isRunning, type MysqlServer, type MysqlSnapshot } from "../snapshot";

/** Shows which master of a pair takes the writes, and the state of the replication into this one. */
export function listPairMetrics(snapshot: MysqlSnapshot, server: MysqlServer): readonly NamedMetric[] {
  if (snapshot.clustering !== null || !snapshot.servers.some(({ isInRing }) => isInRing)) return [];
  const link = server.isInRing ? listLinksOfServer(snapshot, server).find(({ source }) => source?.isInRing) : undefined;
  const outside = createNotApplicableValue(createMessage("mysql/pair.outside"));
  const side = extractMetric(server.state, "text", () => {
    if (link === undefined) return outside;
    if (server.memberState.kind !== "primary") return "mysql/pair.standby";
    const active = listActiveMasters(snapshot);
    if (active.length === 0) return createMessage("mysql/pair.no-write-seen");
    return active.includes(link.replica) ? "mysql/pair.active" : "mysql/pair.writable-standby";
  });
  const inbound = extractMetric(server.state, "text", () => {
    if (link?.source == null) return outside;
    const fault = findFault(link);
    return (
      fault ??
      (isRunning(link.source)
        ? "mysql/pair.replicating"
        : createMessage("mysql/source-not-read", { source: link.source.member }))
    );
  });
  return [
    { name: "mysql/figure.pairSide", figure: side },
    { name: "mysql/figure.pairInbound", figure: inbound },
  ];
}

function findFault(link: ReplicationLink): MessageCode | null {
  if (link.channel.applier !== "running") return "mysql/pair.not-applying";
  if (link.channel.receiver !== "running") return "mysql/pair.not-connected";
  return measureProvenLagMs(link, "applied") >= silenceLimitMs ? "mysql/pair.behind" : null;
}
