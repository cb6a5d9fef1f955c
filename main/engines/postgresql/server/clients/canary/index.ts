import { canaryName, type CanaryRoute, type CanaryServer, type EngineCanary } from "../../../../api/clients";
import { suspendedForReadOnly, suspendedForTwoLeaders } from "../../../../shared/canary/steps";
import { findClientTarget, type ClientTarget } from "../../../../shared/client-routing/settings";
import type { PostgresqlEngineId } from "../../messages";
import { passwordSql, planInstallation, planRemoval } from "./plans";
import { createCanaryServer, type CanaryMemory } from "./requests";
import { findCanaryLogin, type PostgresCanaryServer } from "./server";

const anyCertificate = { serverName: "", caFile: "", certFile: "", keyFile: "" };

export function createPostgresCanary<S>(
  engine: PostgresqlEngineId,
  listServers: (snapshot: S) => readonly PostgresCanaryServer[],
): EngineCanary<S> {
  return {
    isCountedAsRequest: true,
    planInstallation: (snapshot, lookUp) => planInstallation(engine, listServers(snapshot), lookUp),
    planRemoval: (snapshot, lookUp) => planRemoval(engine, listServers(snapshot), lookUp),
    createRouter: () => {
      const memory: CanaryMemory = { written: [], readCounts: new Map() };
      let lastPrimary = "";
      return (snapshot) => {
        const servers = listServers(snapshot);
        if (servers.some(({ role }) => role === "standby-leader")) return suspendedForReadOnly;
        const [primary, rival] = servers.filter(({ role }) => role === "primary");
        if (rival !== undefined) return suspendedForTwoLeaders;
        lastPrimary = primary?.member ?? lastPrimary;
        // If no primary has been seen, it is among the servers that do not answer.
        const rank = ({ member, role }: PostgresCanaryServer): number =>
          member === lastPrimary ? 0 : role === null ? 1 : 2;
        return buildRoute(
          engine,
          memory,
          servers.toSorted((one, other) => rank(one) - rank(other)),
        );
      };
    },
  };
}

/** A standby refuses the write itself, so every server can be tried. */
function buildRoute(
  engine: PostgresqlEngineId,
  memory: CanaryMemory,
  servers: readonly PostgresCanaryServer[],
): CanaryRoute {
  const connect = (server: PostgresCanaryServer, { host, port, usesTls, database }: ClientTarget): CanaryServer =>
    createCanaryServer(engine, memory, server, {
      target: { kind: "tcp", host, port },
      user: canaryName,
      database: database || server.login.database,
      ...(usesTls && { tls: anyCertificate }),
    });
  const writers = servers.map((server) => {
    const admission = findCanaryLogin(server, servers);
    const usesTls = admission === "unknown" ? server.setup.parameters?.["ssl"] === "on" : admission === "tls";
    return connect(server, { host: server.host, port: server.port, usesTls, database: "" });
  });
  const [expected] = servers;
  const [target] = servers.flatMap(({ settings, port }) => findClientTarget(settings, port) ?? []);
  const lane = {
    id: "",
    hasOneLeader: true,
    writers,
    ...(expected && target && { clientAddress: connect(expected, target) }),
    replicas: writers.filter((_, at) => servers[at]?.role === "standby"),
  };
  const passwordSources = servers
    .filter(({ role }) => role !== null)
    .map(({ node, login }) => ({ node, call: { kind: "postgres", login, statement: passwordSql } as const }));
  return { kind: "open", lanes: [lane], passwordSources };
}
