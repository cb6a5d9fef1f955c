import { canaryName, type CanaryRoute, type CanaryServer, type EngineCanary } from "../../../api/clients";
import { suspendedForReadOnly, suspendedForTwoLeaders } from "../../../shared/canary/steps";
import { findClientTarget } from "../../../shared/client-routing/settings";
import { isLoopback } from "../../../shared/network/loopback";
import { getMembership } from "../../model/groups";
import { buildMysqlLogin } from "../../settings";
import { isRunning, listRunningServers, type MysqlServer, type MysqlSnapshot } from "../../snapshot";
import { consistencyVariables, passwordStatement } from "./objects";
import { planInstallation, planRemoval } from "./plans";
import { createCanaryServer, type CanaryMemory, type Destination } from "./requests";
import { followsAnotherCluster, hasTwoLeaders, listWriters, type Writer } from "./writers";

const anyCertificate = { serverName: "", caFile: "", certFile: "", keyFile: "" };

export const mysqlCanary: EngineCanary<MysqlSnapshot> = {
  isCountedAsRequest: true,
  planInstallation,
  planRemoval,
  createRouter: () => {
    const memory: CanaryMemory = { silences: new Map(), home: "mysql" };
    return (snapshot) => {
      if (hasTwoLeaders(snapshot)) return suspendedForTwoLeaders;
      return followsAnotherCluster(snapshot) ? suspendedForReadOnly : buildRoute(snapshot, memory);
    };
  },
};

function buildRoute(snapshot: MysqlSnapshot, memory: CanaryMemory): CanaryRoute {
  const running = listRunningServers(snapshot);
  const passwordSources = running.map(({ node, memberConfig: { settings } }) => ({
    node,
    call: { kind: "mysql", login: buildMysqlLogin(settings), statement: passwordStatement } as const,
  }));
  const writers = listWriters(snapshot);
  const [expected] = writers;
  if (expected === undefined) return { kind: "open", lanes: [], passwordSources };

  const connect = (server: MysqlServer, rest: Partial<Destination>): CanaryServer =>
    createCanaryServer({ ...describeDestination(snapshot, server), ...rest }, memory);
  const consistency = chooseConsistency(snapshot);
  const clientLogin = findClientLogin(snapshot);
  const clientAddress =
    clientLogin &&
    connect(expected.server, {
      login: clientLogin,
      isAnswering: writers.some(({ server }) => isRunning(server)),
      consistency,
      countAllowedSources: (identity) => writers.find((one) => identify(one) === identity)?.sourceCount ?? -1,
    });
  // The canary stays on a member that works, which need not be the expected one. The lane leaves that member out.
  const replicas = running.filter((one) => one.memberState.kind === "replica" || getMembership(one)?.kind === "synced");
  const lane = {
    id: "",
    hasOneLeader: snapshot.clustering === null || isSinglePrimary(snapshot),
    writers: writers.map(({ server, sourceCount }) =>
      connect(server, { consistency, countAllowedSources: () => sourceCount }),
    ),
    ...(clientAddress && { clientAddress }),
    replicas: replicas.map((server) =>
      connect(server, { consistency: server.clustering === null ? null : chooseConsistency(snapshot, "replica") }),
    ),
  };
  return { kind: "open", lanes: [lane], passwordSources };
}

function identify({ server: { lastState } }: Writer): string | null {
  return lastState && `${lastState.hostname}:${lastState.port}/${lastState.serverId}`;
}

function isSinglePrimary({ servers }: MysqlSnapshot): boolean {
  return servers.some(({ lastState }) => lastState?.group?.isSinglePrimary === true);
}

/** A replica's read must not wait, because it measures the lag. */
function chooseConsistency(snapshot: MysqlSnapshot, role?: "replica"): Destination["consistency"] {
  const { clustering } = snapshot;
  if (clustering === null) return null;
  const variable = consistencyVariables[clustering];
  if (clustering === "galera") return { variable, value: role === "replica" ? "0" : "1" };
  if (isSinglePrimary(snapshot)) return { variable, value: "BEFORE_ON_PRIMARY_FAILOVER" };
  return { variable, value: role === "replica" ? "EVENTUAL" : "BEFORE" };
}

function buildLogin(host: string, port: number, usesTls: boolean): Destination["login"] {
  return {
    target: { kind: "tcp", host, port },
    user: canaryName,
    password: "required",
    ...(usesTls && { tls: anyCertificate }),
  };
}

function findClientLogin({ servers }: MysqlSnapshot): Destination["login"] | null {
  const [target] = servers.flatMap(
    ({ memberConfig: { settings } }) => findClientTarget(settings, settings.peerPort) ?? [],
  );
  return target === undefined ? null : buildLogin(target.host, target.port, target.usesTls);
}

/** A server that was never read is taken to require TLS if another does. */
function describeDestination({ servers }: MysqlSnapshot, server: MysqlServer): Destination {
  const { member, node, lastState, memberConfig } = server;
  const { host, port, peerHost, peerPort } = memberConfig.settings;
  const usesTls = (lastState === null ? servers : [server]).some(
    (one) => one.lastState?.compared.require_secure_transport === "ON",
  );
  const isLocal = servers.every((one) => one.node === node) && isLoopback(lastState?.compared.bind_address ?? "");
  const login = isLocal ? buildLogin(host, port, usesTls) : buildLogin(peerHost, peerPort, usesTls);
  return { member, node, login, isAnswering: isRunning(server), consistency: null, countAllowedSources: null };
}
