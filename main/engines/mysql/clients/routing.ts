import type { ServerInstanceIdAndRole } from "../../shared/client-routing/routing";
import { fenceSettings, promotionCommandSettings } from "../../shared/client-routing/settings";
import type { ClientRoutingEngineAdapter } from "../../shared/client-routing/with-client-routing";
import { isClusterWriter } from "../model/groups";
import type { MysqlProbes } from "../reading/probes";
import { acceptsWrites, parseVariables, variablesStatement, type ServerVariables } from "../reading/server-state";
import type { mysqlSettings } from "../settings";
import { findServer, type MysqlSnapshot } from "../snapshot";

function identify(variables: ServerVariables): ServerInstanceIdAndRole {
  const { hostname, port, serverId, serverUuid } = variables;
  // MariaDB has no UUID, and another cluster may use the same server ID.
  return { instanceId: serverUuid ?? `${hostname}:${port}/${serverId}`, acceptsWrites: acceptsWrites(variables) };
}

/** A replica can be writable and a primary can have a source, so only the whole cluster shows which server leads. */
export function isRoutingLeader(snapshot: MysqlSnapshot, member: string): boolean {
  const server = findServer(snapshot, member);
  return (
    server !== null && (server.clustering === null ? server.memberState.kind === "primary" : isClusterWriter(server))
  );
}

export const mysqlClientRoutingAdapter: ClientRoutingEngineAdapter<typeof mysqlSettings, MysqlProbes> = {
  engine: "mysql",
  settings: { ...promotionCommandSettings, ...fenceSettings },
  routerNames: ["proxysql", "maxscale", "mysqlrouter"],
  leaderChanges: {
    "mysql/switchover": "promotion",
    "mysql/failover": "promotion",
    "mysql/failover-on-attestation": "attested-promotion",
  },
  locateServer: ({ settings }) => ({ host: settings.peerHost, port: settings.peerPort }),
  identifyServer: ({ variables }) =>
    variables.kind === "value"
      ? {
          instanceId: identify(variables.value).instanceId,
          isLeader: acceptsWrites(variables.value),
          ...(variables.value.delaysRefusedLogins && { isTestHarmful: true }),
        }
      : null,
  listenSetting: "bind_address",
  // A test ends in a refused login, which MariaDB logs.
  isTestLogged: () => true,
  buildQueryCall: ({ clientTls }, { host, port }, { statement, user, database, timeLimitMs }) => ({
    kind: "mysql",
    login: {
      target: { kind: "tcp", host, port },
      user,
      password: "required",
      ...(clientTls && { tls: { serverName: "", caFile: "", certFile: "", keyFile: "" } }),
    },
    prelude: [
      ...(database === "" ? [] : [`USE \`${database.replaceAll("`", "``")}\``]),
      // MariaDB runs only the first comment, and MySQL only the second.
      `SET SESSION sql_mode = DEFAULT, sql_select_limit = 100 /*M!100101 , max_statement_time = ${timeLimitMs / 1_000} */ /*!50708 , max_execution_time = ${timeLimitMs} */`,
      "SET SESSION TRANSACTION READ ONLY",
    ],
    statement,
    failsAfterMs: timeLimitMs,
    endsSession: true,
  }),
  createProbe: ({ user, clientUser, clientTls, usesPassword }, target) => ({
    ask: {
      kind: "mysql",
      login: {
        target: { kind: "tcp", ...target },
        user: clientUser || user,
        ...(clientUser === "" && usesPassword && { password: "required" }),
        ...(clientTls && { tls: { serverName: "", caFile: "", certFile: "", keyFile: "" } }),
      },
      statement: variablesStatement,
      endsSession: true,
    },
    parse: (text) => identify(parseVariables(text)),
  }),
};
