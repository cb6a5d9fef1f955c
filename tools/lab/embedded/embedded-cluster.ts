import { randomBytes } from "node:crypto";
import { chmodSync, existsSync, mkdirSync, mkdtempSync, readdirSync, realpathSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { setTimeout as pause } from "node:timers/promises";
import pg from "pg";
import { startSshd, systemSshd } from "../sshd";
import { chooseAccount, findSeclusion, type Account, type Seclusion } from "./account";
import { findBinaries, type BinariesChoice } from "./binaries";
import { makeClientKey, writeKnownHosts, writeSshConfig, type ClientKey } from "./client-files";
import { startInProcessSshServer } from "./in-process-ssh-server";
import { describeMissingPostgres } from "./install-postgres";
import { layOutNodes, type EmbeddedNode } from "./node-layout";
import { serverOf, signalServer } from "./postmaster";
import { openRoom, startSupervisor, type Room } from "./room";
import {
  allowReplication,
  allStreaming,
  copyToStandbys,
  makeDatabaseCluster,
  makeOwned,
  replicationUser,
  startServer,
  superuser,
  writeOwned,
} from "./streaming";

export type { EmbeddedNode } from "./node-layout";

export interface EmbeddedOptions {
  /**
   * An empty or missing directory with a short path. It holds all cluster files and is removed when the cluster stops.
   */
  readonly directory?: string;
  readonly binaries?: BinariesChoice;
  /** With `none`, known_hosts is empty and the client has to prompt for host keys. The default is `all`. */
  readonly knownHosts?: "all" | "none";
  /** The three node names. The first node is the primary. */
  readonly names?: readonly [string, string, string];
  /** Defaults to the strongest isolation that this machine allows. */
  readonly seclusion?: Seclusion;
  /** Defaults to the system's OpenSSH sshd, if installed. */
  readonly sshServers?: SshServers;
  /** Receives a one-line notice if a substitute SSH server is used. Defaults to standard error. */
  readonly say?: (line: string) => void;
}

/** Which SSH server the nodes use: OpenSSH, or an in-process server if OpenSSH is not installed. */
export type SshServers = "openssh" | "in-process";

/** A real three-node PostgreSQL cluster with a separate SSH server for each node. */
export interface EmbeddedCluster {
  readonly nodes: readonly [EmbeddedNode, EmbeddedNode, EmbeddedNode];
  readonly directory: string;
  readonly sshConfigPath: string;
  readonly knownHostsPath: string;
  readonly identityFile: string;
  readonly sshServers: SshServers;
  /** With `none`, each node sees the processes of all three nodes. */
  readonly seclusion: Seclusion;
  /** PostgreSQL's major version. */
  readonly major: number;
  /** Whether the nodes have pg_rewind and pg_basebackup. */
  readonly hasRewind: boolean;
  readonly startedInMs: number;
  /** The path of the file with the replication password, for `passfile=` in primary_conninfo. */
  readonly replicationPasswordFile: string;
  /**
   * Queries the running servers, except suspended ones, and returns the current primary. Returns null if there is no
   * primary or more than one.
   */
  primary(): Promise<EmbeddedNode | null>;
  /** Sends SIGKILL to the primary's postmaster and its children, and returns that node. */
  killPrimary(): Promise<EmbeddedNode>;
  /** Sends SIGKILL to a node's postmaster and its children. Throws if the server is not running. */
  kill(node: string): void;
  /** Sends SIGSTOP to a node's server, so that connections are accepted but get no response. */
  hang(node: string): void;
  resume(node: string): void;
  /** Returns whether a postmaster is running on the node. */
  isRunning(node: string): boolean;
  /** Starts the node's server without changing its configuration. */
  start(node: string): Promise<void>;
  /** Runs a SQL statement as superuser over TCP, for use by tests. */
  psql(node: string, statement: string): Promise<readonly Readonly<Record<string, unknown>>[]>;
  /** Stops all processes and removes all files. */
  stop(): Promise<void>;
}

interface Parts {
  readonly directory: string;
  readonly account: Account;
  readonly seclusion: Seclusion;
  readonly nodes: readonly EmbeddedNode[];
  readonly rooms: ReadonlyMap<string, Room>;
  readonly key: ClientKey;
  readonly superuserPassword: string;
}

/** Returns null if the embedded cluster can run on this machine, or else a message that describes what is missing. */
export function whatIsMissing(): string | null {
  return findBinaries() === null ? describeMissingPostgres() : null;
}

/**
 * Starts three PostgreSQL servers with streaming replication, each with an SSH server. Resolves when both standbys are
 * streaming.
 */
export async function startEmbeddedCluster(options: EmbeddedOptions = {}): Promise<EmbeddedCluster> {
  const startedAt = performance.now();
  const binaries = findBinaries(options.binaries);
  if (binaries === null) throw new Error(describeMissingPostgres());
  const sshServers = options.sshServers ?? (systemSshd() === null ? "in-process" : "openssh");
  if (sshServers === "in-process") (options.say ?? console.error)(standIn);
  const directory = prepareDirectory(options.directory);
  const servers: { stop(): Promise<void> }[] = [];
  const supervisor = startSupervisor(directory);
  const ended = new Promise<void>((resolve) => supervisor.once("exit", () => resolve()));
  const stop = async (): Promise<void> => {
    for (const server of servers.splice(0)) await server.stop();
    supervisor.stdin?.end();
    await ended;
    if (existsSync(directory)) throw new Error(`${directory} could not be removed`);
  };
  try {
    const parts = await openParts(directory, options, binaries.directory);
    const [sshds] = await Promise.all([startSshServers(parts, sshServers, servers), startReplication(parts)]);
    const knownHostsPath = join(directory, "client", "known_hosts");
    writeKnownHosts(knownHostsPath, options.knownHosts === "none" ? [] : sshds);
    const sshConfigPath = join(directory, "client", "ssh_config");
    writeSshConfig(sshConfigPath, parts.nodes, parts.key, knownHostsPath);
    return {
      ...commandsOf(parts),
      nodes: parts.nodes as unknown as EmbeddedCluster["nodes"],
      directory,
      sshConfigPath,
      knownHostsPath,
      identityFile: parts.key.path,
      sshServers,
      seclusion: parts.seclusion,
      major: binaries.major,
      hasRewind: binaries.hasRewind,
      replicationPasswordFile: passwordFileOf(directory),
      startedInMs: performance.now() - startedAt,
      stop,
    };
  } catch (error) {
    await stop();
    throw error;
  }
}

const standIn =
  "An SSH server inside this process (ssh2) stands in for OpenSSH's sshd before each node: keys, commands and forwarding only.";

function prepareDirectory(given: string | undefined): string {
  if (given !== undefined) {
    mkdirSync(given, { recursive: true });
    if (readdirSync(given).length > 0)
      throw new Error(`${given} is not empty; the embedded cluster removes it at its end`);
  }
  const directory = realpathSync(given ?? mkdtempSync(join(tmpdir(), "keel-")));
  // The nodes' account may differ from the current user and must be able to traverse this directory.
  chmodSync(directory, 0o711);
  return directory;
}

async function openParts(directory: string, options: EmbeddedOptions, binDirectory: string): Promise<Parts> {
  const seclusion = options.seclusion ?? findSeclusion();
  const account = chooseAccount(seclusion, directory);
  makeOwned(account, join(directory, "home"));
  const nodes = await layOutNodes(
    directory,
    options.names ?? ["keel-1", "keel-2", "keel-3"],
    binDirectory,
    account.name,
  );
  const rooms = new Map<string, Room>();
  for (const node of nodes) {
    makeOwned(account, join(directory, node.name));
    makeOwned(account, node.socketDirectory);
    rooms.set(node.name, await openRoom(seclusion, account, directory, node.name));
  }
  const key = makeClientKey(join(directory, "client"));
  return { directory, account, seclusion, nodes, rooms, key, superuserPassword: newPassword() };
}

function newPassword(): string {
  return randomBytes(18).toString("hex");
}

function passwordFileOf(directory: string): string {
  return join(directory, "home", "replication-password");
}

interface NodeSshServer {
  readonly node: EmbeddedNode;
  readonly hostKeys: readonly string[];
}

async function startSshServers(
  parts: Parts,
  sshServers: SshServers,
  started: { stop(): Promise<void> }[],
): Promise<readonly NodeSshServer[]> {
  return Promise.all(
    parts.nodes.map(async (node): Promise<NodeSshServer> => {
      const room = roomOf(parts, node.name);
      const { address, sshPort: port } = node;
      const { account, key } = parts;
      if (sshServers === "in-process") {
        const server = await startInProcessSshServer({ address, port, authorizedKey: key.publicLine, account, room });
        started.push(server);
        return { node, hostKeys: [server.hostKey] };
      }
      const sshd = await startSshd({
        directory: join(parts.directory, node.name, "ssh"),
        address,
        port,
        authorizedKeys: [key.publicLine],
        config: ["MaxStartups 100", "PrintMotd no", "PrintLastLog no"],
        account,
        prefix: room.prefix,
        environment: room.environment,
      });
      // No cleanup is registered, because the supervisor kills this sshd and its sessions along with the node.
      return { node, hostKeys: sshd.hostKeys };
    }),
  );
}

async function startReplication(parts: Parts): Promise<void> {
  const [first, ...standbys] = parts.nodes;
  if (first === undefined) throw new Error("a cluster needs nodes");
  const replicationPassword = newPassword();
  const passwordFile = passwordFileOf(parts.directory);
  writeOwned(parts.account, passwordFile, `*:*:*:${replicationUser}:${replicationPassword}\n`);
  await makeDatabaseCluster(roomOf(parts, first.name), first, parts.account, parts.superuserPassword);
  await startServer(roomOf(parts, first.name), first);
  await withClient(parts, first, async (primary) => {
    await allowReplication(primary, parts.account, standbys, replicationPassword);
    await copyToStandbys(primary, first, standbys, parts.account, passwordFile);
    await Promise.all(standbys.map((standby) => startServer(roomOf(parts, standby.name), standby)));
    await allStreaming(primary, standbys);
  });
}

function roomOf(parts: Parts, node: string): Room {
  const room = parts.rooms.get(node);
  if (room === undefined) throw new Error(`there is no node ${node}`);
  return room;
}

async function withClient<T>(parts: Parts, node: EmbeddedNode, use: (client: pg.Client) => Promise<T>): Promise<T> {
  const client = new pg.Client({
    host: node.address,
    port: node.postgresPort,
    user: superuser,
    password: parts.superuserPassword,
    database: "postgres",
    connectionTimeoutMillis: 10_000,
  });
  // If the server is killed, the pending query rejects, so the client's error event can be ignored.
  client.on("error", () => undefined);
  await client.connect();
  try {
    return await use(client);
  } finally {
    await client.end();
  }
}

function commandsOf(
  parts: Parts,
): Pick<EmbeddedCluster, "primary" | "killPrimary" | "kill" | "hang" | "resume" | "isRunning" | "start" | "psql"> {
  const find = (name: string): EmbeddedNode => {
    const node = parts.nodes.find((one) => one.name === name);
    if (node === undefined) throw new Error(`there is no node ${name}`);
    return node;
  };
  const running = (name: string) => {
    const server = serverOf(find(name).dataDirectory);
    if (server === null) throw new Error(`no PostgreSQL server runs on ${name}`);
    return server;
  };
  const psql = async (name: string, statement: string) =>
    withClient(parts, find(name), async (client) => (await client.query<Record<string, unknown>>(statement)).rows);
  const hung = new Set<string>();
  const primary = async (): Promise<EmbeddedNode | null> => {
    const found: EmbeddedNode[] = [];
    for (const node of parts.nodes) {
      if (serverOf(node.dataDirectory) === null || hung.has(node.name)) continue;
      const [row] = await psql(node.name, "SELECT pg_is_in_recovery() AS standby");
      if (row?.["standby"] === false) found.push(node);
    }
    return found.length === 1 ? (found[0] ?? null) : null;
  };
  const kill = (name: string): void => signalServer(running(name), "SIGKILL");
  return {
    psql,
    primary,
    kill,
    killPrimary: async () => {
      const node = await primary();
      if (node === null) throw new Error("there is not one primary to kill");
      kill(node.name);
      while (serverOf(node.dataDirectory) !== null) await pause(10);
      return node;
    },
    hang: (name) => {
      signalServer(running(name), "SIGSTOP");
      hung.add(name);
    },
    resume: (name) => {
      signalServer(running(name), "SIGCONT");
      hung.delete(name);
    },
    isRunning: (name) => serverOf(find(name).dataDirectory) !== null,
    start: (name) => startServer(roomOf(parts, name), find(name)),
  };
}
