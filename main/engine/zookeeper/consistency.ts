import type { Consistency, FactTable, WitnessTable } from "../../../contract/model/consistency";
import type { Figure } from "../../../contract/model/figure";
import { sentence } from "../../../contract/i18n/message";
import { factTable } from "../shared/fact-table";
import { figureOf, known, missing } from "../shared/figure-of";
import { compareWitnesses } from "../shared/witnesses";
import { fileOf, leaderOf, nameOf, serving, type EnsembleSnapshot, type Server } from "./snapshot";
import { comparedTexts, listText, type ServerList } from "./server-lines";

export function zookeeperConsistency(snapshot: EnsembleSnapshot): Consistency {
  const claim = (name: string, says: (server: Server) => Figure): WitnessTable =>
    compareWitnesses(`zookeeper/claim.${name}`, snapshot.servers, says);
  return {
    witnesses: [
      claim("leader", (server) => leaderSaid(snapshot, server)),
      claim("epoch", ({ disk }) =>
        figureOf(disk, "text", ({ currentEpoch }) =>
          currentEpoch === null ? sentence("zookeeper/epoch-unread") : String(currentEpoch),
        ),
      ),
      claim("acceptedEpoch", ({ disk }) =>
        figureOf(disk, "text", ({ acceptedEpoch }) =>
          acceptedEpoch === null ? sentence("zookeeper/epoch-unread") : String(acceptedEpoch),
        ),
      ),
      claim("servers", ({ list }) => figureOf(list, "text", (own) => comparableText(snapshot, own))),
      claim("configuration", (server) =>
        figureOf(server.disk, "text", () => {
          const file = fileOf(server);
          if (file === null || file.servers.length === 0) return sentence("zookeeper/no-server-lines");
          return listText(resolveWildcards(snapshot, file));
        }),
      ),
    ],
    tables: [zxidTable(snapshot), serverTable(snapshot)],
    maps: [],
  };
}

const isWildcard = (host: string): boolean => /^(?:0\.0\.0\.0|\[?::\]?)$/.test(host);

/**
 * A server may list itself as 0.0.0.0 in its own file. That is not a disagreement, so the address is replaced with the
 * one from the other servers' files.
 */
function resolveWildcards({ servers }: EnsembleSnapshot, file: ServerList): ServerList {
  const named = servers.flatMap((server) => fileOf(server)?.servers ?? []).filter(({ host }) => !isWildcard(host));
  return {
    ...file,
    servers: file.servers.map((line) =>
      isWildcard(line.host) ? { ...line, host: named.find(({ id }) => id === line.id)?.host ?? line.host } : line,
    ),
  };
}

/**
 * Formats a server list using only the details that all running servers report, so that a list that omits observers
 * does not appear different.
 */
function comparableText({ servers }: EnsembleSnapshot, own: ServerList): string {
  const all = servers.flatMap(({ list }) => (list.kind === "value" ? [list.value] : []));
  return comparedTexts([own, ...all])[0] ?? "";
}

/** A leader reports itself. A follower's leader is available only from the AdminServer. */
function leaderSaid(snapshot: EnsembleSnapshot, server: Server): Figure {
  const { leader, standing, srvr } = server;
  if (leader.kind === "value") return known(nameOf(snapshot, leader.value), "text", leader.evidence.id);
  if (standing.kind === "leader") return known(server.member, "text", srvr.evidence.id);
  return missing(srvr.kind === "value" ? sentence("zookeeper/leader-untold") : srvr.reason, leader.evidence.id);
}

function zxidTable(snapshot: EnsembleSnapshot): FactTable {
  const leader = leaderOf(snapshot);
  const ahead = leader?.srvr.kind === "value" ? leader.srvr.value : null;
  return factTable({
    name: "zookeeper/table.transactions",
    rows: serving(snapshot).flatMap(({ member, srvr }) =>
      srvr.kind === "value" ? [{ subject: member, from: srvr.evidence.id, of: srvr.value }] : [],
    ),
    columns: [
      ["zookeeper/column.epoch", "count", ({ epoch }) => epoch],
      ["zookeeper/column.counter", "count", ({ counter }) => counter],
      [
        "zookeeper/column.behind",
        "count",
        ({ epoch, counter }) =>
          ahead === null || ahead.epoch !== epoch
            ? sentence("zookeeper/no-leader-to-compare")
            : // The servers are not read at exactly the same time, so a follower may appear to be ahead of the leader.
              Math.max(0, ahead.counter - counter),
      ],
      ["zookeeper/column.nodes", "count", ({ nodeCount }) => nodeCount],
    ],
    complete: serving(snapshot).length === snapshot.servers.length,
    evidence: snapshot.servers.map(({ srvr }) => srvr.evidence.id),
  });
}

function serverTable(snapshot: EnsembleSnapshot): FactTable {
  const evidence = snapshot.servers.map(({ list }) => list.evidence.id);
  const from = evidence[0] ?? "";
  return factTable({
    name: "zookeeper/table.servers",
    rows: (snapshot.listed?.servers ?? []).map((of) => ({ subject: `${of.id} ${nameOf(snapshot, of.id)}`, from, of })),
    columns: [
      [
        "zookeeper/column.address",
        "text",
        ({ host, quorumPort, electionPort }) => `${host}:${quorumPort}:${electionPort}`,
      ],
      ["zookeeper/column.votes", "flag", ({ role }) => role === "participant"],
    ],
    complete: snapshot.listed?.isWhole === true,
    evidence,
  });
}
