// Tries a replica's connection to a master. The path and TLS are tried, and the login is compared with the master's accounts
// by its label, so that no password is moved and no refusal is logged.
import { createMessage } from "../../../../../../contract/i18n/message";
import { parseRedisMap } from "../../../../../remote/probe/parse/redis-lists";
import { getRedisError, isArrayReply, parseRedisReply } from "../../../../../remote/probe/parse/redis-reply";
import type { Probe, RedisCall } from "../../../../../remote/probe/probe";
import { loadScript } from "../../../../../remote/ssh/script";
import type { ConnectionNeed, ConnectionOccasion, ConnectionResult, PeerConnection } from "../../../../api/connections";
import type { PlanLookup } from "../../../../api/recovery";
import { classifyClientError, tryWithClient } from "../../../../shared/connections/client";
import { buildHostOrContainerCommand, hasOwnNetwork } from "../../../../shared/control/container";
import type { Address } from "../../model/address";
import {
  createRedisCommandProbe,
  getReplicaState,
  getServerInfo,
  type RedisEngine,
  type RedisServer,
} from "../../model/server";
import { getRedisServiceControl } from "../../settings";
import { acceptsReplicaLogin, getRunningSetting } from "./access";

export interface RedisTopology<M extends RedisServer> {
  readonly engine: RedisEngine;
  /** The data servers. */
  readonly servers: readonly M[];
  findSource(replica: M): M | null;
  /** Lists the servers that would be pointed at this one, including a master that serves. */
  listFollowers(successor: M): readonly M[];
  /** Returns the address that they would be given. */
  findAddress(master: M): Address | null;
}

type TlsSettings = ReadonlyMap<string, string>;

const script = loadScript(new URL("./try-connection.sh", import.meta.url));

export function listRedisConnections<M extends RedisServer>(
  topology: RedisTopology<M>,
  occasion: ConnectionOccasion,
): readonly ConnectionNeed[] {
  const { engine, servers } = topology;
  const find = (name: string): M | undefined => servers.find(({ member }) => member === name);
  const own = find(occasion.member);
  if (own === undefined) return [];
  if (occasion.kind === "restart") {
    const connections = servers.flatMap((replica) => {
      const [state, source] = [getReplicaState(replica), topology.findSource(replica)];
      if (state?.isLinkUp !== true || source === null || getServerInfo(source) === null) return [];
      if (replica !== own && source !== own) return [];
      return connect(engine, replica, source, { host: state.masterHost, port: state.masterPort });
    });
    return [{ connections }];
  }
  const master = occasion.kind === "join" ? find(occasion.source) : own;
  const address = master === undefined ? null : topology.findAddress(master);
  if (master === undefined || address === null) return [];
  if (occasion.kind === "join") return [{ connections: [connect(engine, own, master, address)] }];
  const followers = topology.listFollowers(own).filter((one) => one !== own && getServerInfo(one) !== null);
  const hasMaster = [own, ...followers].some((one) => getReplicaState(one) === null);
  const connections = followers.map((one) => ({
    ...connect(engine, one, own, address),
    isDetached: hasMaster && getReplicaState(one)?.isLinkUp === false,
  }));
  return [{ connections }];
}

/** A stopped server has no settings to read, so only its host's path is tried. */
function connect(engine: RedisEngine, replica: RedisServer, master: RedisServer, address: Address): PeerConnection {
  const isServing = getServerInfo(replica) !== null;
  const tls = { serverName: "", caFile: "", certFile: "", keyFile: "" };
  return {
    from: replica,
    to: master.member,
    address,
    isIndirect: hasOwnNetwork(getRedisServiceControl(replica.memberConfig)),
    tlsCall: { kind: "redis", login: { target: { kind: "tcp", ...address }, user: "", tls }, command: ["PING"] },
    tryLogin: isServing ? (lookUp) => tryLogin(engine, replica, master, address, lookUp) : undefined,
  };
}

function tryLogin(
  engine: RedisEngine,
  replica: RedisServer,
  master: RedisServer,
  address: Address,
  lookUp: PlanLookup,
): ConnectionResult | null {
  const isAccepted = acceptsReplicaLogin(master, replica);
  if (isAccepted === false)
    return { kind: "failed", cause: createMessage(`${engine}/connection.login`, { member: replica.member }) };
  const result = tryPing(engine, replica, master, address, lookUp);
  const lacksOnlyLogin = result?.kind === "untried" && result.cause.code === "connections/untried.login";
  return lacksOnlyLogin && isAccepted === true ? { kind: "connected" } : result;
}

function tryPing(
  engine: RedisEngine,
  replica: RedisServer,
  master: RedisServer,
  address: Address,
  lookUp: PlanLookup,
): ConnectionResult | null {
  const { member, node, memberConfig } = replica;
  const reading = lookUp(node, createTlsProbe(replica));
  if (reading === null) return null;
  const isTlsPort = master.memberConfig.settings.tls && master.memberConfig.settings.port === address.port;
  if (reading.kind !== "value" && (isTlsPort || memberConfig.settings.tls))
    return { kind: "untried", cause: reading.reason };
  const tls: TlsSettings = reading.kind === "value" ? reading.value : new Map();
  const usesTls = tls.get("tls-replication") === "yes";
  if (isTlsPort && !usesTls)
    return { kind: "failed", cause: createMessage(`${engine}/connection.tls-off`, { member }) };
  const control = getRedisServiceControl(memberConfig);
  if (!usesTls && !hasOwnNetwork(control)) return pingFromHost(node, address, lookUp);
  if (usesTls && tls.has("is-key-encrypted"))
    return { kind: "untried", cause: createMessage("connections/untried.key-password", { node }) };
  const { programDirectory, account } = memberConfig.settings;
  const options = ["-h", address.host, "-p", String(address.port), ...(usesTls ? listTlsOptions(tls) : [])];
  const argv = [
    "/bin/sh",
    "-c",
    script,
    "sh",
    programDirectory,
    getRunningSetting(replica, "dir") ?? "/",
    ...options,
  ] as const;
  return tryWithClient(lookUp, node, { command: buildHostOrContainerCommand(control, account, argv, "running") });
}

/** A replica presents its server certificate unless it has one for clients. It verifies no name, and nor does the client. */
function listTlsOptions(tls: TlsSettings): readonly string[] {
  const prefix = tls.has("tls-client-cert-file") ? "tls-client" : "tls";
  const files = {
    "--cacert": tls.get("tls-ca-cert-file"),
    "--cacertdir": tls.get("tls-ca-cert-dir"),
    "--cert": tls.get(`${prefix}-cert-file`),
    "--key": tls.get(`${prefix}-key-file`),
  };
  return ["--tls", ...Object.entries(files).flatMap(([option, path]) => (path === undefined ? [] : [option, path]))];
}

/** This needs neither a process nor sudo. */
function pingFromHost(node: string, { host, port }: Address, lookUp: PlanLookup): ConnectionResult | null {
  const login = { target: { kind: "tcp", host, port }, user: "" } as const;
  const ask: RedisCall = { kind: "redis", login, command: ["PING"], isAnonymous: true };
  const reading = lookUp(node, { ask, parse: (text) => getRedisError(parseRedisReply("PING", text)) });
  if (reading?.kind !== "value") return reading && { kind: "untried", cause: reading.reason };
  const error = reading.value;
  if (error === null || /^(?:LOADING|MASTERDOWN|BUSY)/.test(error)) return { kind: "connected" };
  if (!/^NO(?:AUTH|PERM)/.test(error)) return classifyClientError(error);
  return { kind: "untried", cause: createMessage("connections/untried.login", { node }) };
}

function createTlsProbe({ memberConfig }: RedisServer): Probe<TlsSettings> {
  const parse = (text: string): TlsSettings => parseRedisMap("CONFIG GET", text);
  return { ...createRedisCommandProbe(memberConfig, ["CONFIG", "GET", "tls-*"], parse), condense: condenseTlsSettings };
}

/** Keeps the settings that have a value, and of a key's password only that there is one. */
function condenseTlsSettings(text: string): string {
  const reply = parseRedisReply("CONFIG GET", text);
  if (!isArrayReply(reply)) return text;
  return JSON.stringify(
    reply.flatMap((name, at) => {
      const value = reply[at + 1] ?? "";
      if (at % 2 === 1 || typeof name !== "string" || value === "") return [];
      return name.endsWith("-pass") ? ["is-key-encrypted", "yes"] : [name, value];
    }),
  );
}
