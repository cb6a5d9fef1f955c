import type { Balance } from "../../../contract/model/balance";
import type { Consistency } from "../../../contract/model/consistency";
import type { Figure } from "../../../contract/model/figure";
import { sentence } from "../../../contract/i18n/message";
import type { EngineMember } from "../engine";
import { factTable } from "../shared/fact-table";
import { figureOf, known, nothing } from "../shared/figure-of";
import { notableRise } from "../shared/notable-rise";
import { lagTime, rate, roleOf, slowCallTable, told, workFigures } from "../shared/redis-server/figures";
import { isUndetermined } from "../shared/redis-server/server";
import { shareOut } from "../shared/shares";
import { compareWitnesses } from "../shared/witnesses";
import {
  getReplicaState,
  isDownstream,
  isFenced,
  listMasters,
  listReplicas,
  measureLag,
  nameSource,
  type ReplicationSnapshot,
  type Server,
} from "./snapshot";

const engine = "redis-replication";
const notReported = sentence("probe/not-told");

export function describeMembers(snapshot: ReplicationSnapshot): readonly EngineMember[] {
  return snapshot.servers.map((server) => ({
    member: server.member,
    node: server.node,
    role: isFenced(server) ? known(`${engine}/role.fenced`, "text", server.info.evidence.id) : roleOf(engine, server),
    figures: [
      { name: `${engine}/figure.master`, figure: describeSource(snapshot, server) },
      { name: `${engine}/figure.lagBytes`, notableRise: notableRise.lagBytes, figure: measureLag(snapshot, server) },
      { name: `${engine}/figure.lagTime`, notableRise: notableRise.lagMs, figure: lagTime(engine, server) },
      ...workFigures(engine, server),
    ],
  }));
}

function describeSource(snapshot: ReplicationSnapshot, server: Server): Figure {
  return figureOf(server.info, "text", ({ replication }) => {
    if (replication === null) return notReported;
    if (replication.role === "master") return nothing(sentence("redis-replication/is-a-master"));
    return isFenced(server) ? nothing(sentence("redis-replication/is-fenced")) : nameSource(snapshot, server);
  });
}

/** Every server holds all of the data, so only the load can be uneven. */
export function measureBalance({ servers }: ReplicationSnapshot): readonly Balance[] {
  return [
    shareOut("redis-replication/balance.clients", "count", servers, (server) =>
      told(server, "count", notReported, ({ clients }) => clients.connected),
    ),
    shareOut("redis-replication/balance.commandRate", "per-second", servers, (server) =>
      rate(server, "per-second", ({ statistics }) => statistics.commands),
    ),
  ];
}

export function compareServers(snapshot: ReplicationSnapshot): Consistency {
  const { servers } = snapshot;
  const nameMaster = (server: Server): string =>
    listMasters(snapshot).find((master) => master === server || isDownstream(snapshot, server, master))?.member ??
    nameSource(snapshot, server);
  const replicas = factTable({
    name: "redis-replication/table.replicas",
    rows: listReplicas(snapshot).map((of) => ({ subject: of.member, from: of.info.evidence.id, of })),
    columns: [
      ["redis-replication/column.master", "text", (replica) => describeSource(snapshot, replica)],
      [
        "redis-replication/column.link",
        "text",
        (replica) => `${engine}/link.${getReplicaState(replica)?.isLinkUp === true ? "up" : "down"}`,
      ],
      ["redis-replication/column.lagBytes", "bytes", (replica) => measureLag(snapshot, replica)],
      ["redis-replication/column.lagTime", "duration", (replica) => lagTime(engine, replica)],
      ["redis-replication/column.priority", "count", (replica) => getReplicaState(replica)?.priority ?? notReported],
    ],
    complete: !servers.some(isUndetermined),
    evidence: servers.map(({ info }) => info.evidence.id),
  });
  return {
    witnesses: [
      compareWitnesses("redis-replication/claim.master", servers, (server) =>
        figureOf(server.info, "text", () => nameMaster(server)),
      ),
      compareWitnesses("redis-replication/claim.replicationId", servers, (server) =>
        told(server, "text", notReported, ({ replication }) => replication?.replicationId ?? null),
      ),
    ],
    tables: [replicas, slowCallTable(engine, servers)],
    maps: [],
  };
}
