import { createMessage } from "../../../../../contract/i18n/message";
import { parseRedisInfoFields } from "../../../../remote/probe/parse/redis-info";
import { parseClientList, parseRedisMap, type ClientListEntry } from "../../../../remote/probe/parse/redis-lists";
import { getRedisError, parseRedisReply, parseStringReply } from "../../../../remote/probe/parse/redis-reply";
import {
  ValueUnavailableError,
  ParseError,
  type Probe,
  type Probes,
  type Reading,
  type Readings,
} from "../../../../remote/probe/probe";
import {
  createRedisCommandProbe,
  createCommonRedisProbes,
  type CommonRedisProbes,
  type DataServerProbes,
  createDataServerProbes,
} from "../../server/model/server";
import { getRedisLogin } from "../../server/settings";
import type { RedisClusterMemberConfig } from "../settings";
import { parseClusterNodes, type ClusterNodesEntry } from "../model/topology";
import { findCanaryKey } from "../clients/canary-keys";

/** The cluster state that one node reports in CLUSTER INFO. */
export interface ClusterState {
  readonly isOk: boolean;
  readonly assignedSlotCount: number;
  readonly okSlotCount: number;
  readonly suspectedSlotCount: number;
  readonly failedSlotCount: number;
  readonly knownNodeCount: number;
  /** The number of masters that own slots. */
  readonly size: number;
  readonly currentEpoch: number;
  readonly ownEpoch: number;
}

/**
 * Parses CLUSTER INFO output such as:
 * ```
 * cluster_state:ok
 * cluster_slots_assigned:16384
 * ```
 */
function parseClusterState(text: string): ClusterState {
  const fields = parseRedisInfoFields(parseStringReply("CLUSTER INFO", text));
  const state = fields.text("cluster_state");
  if (state !== "ok" && state !== "fail") throw new ParseError("the state in CLUSTER INFO", state);
  return {
    isOk: state === "ok",
    assignedSlotCount: fields.number("cluster_slots_assigned"),
    okSlotCount: fields.number("cluster_slots_ok"),
    suspectedSlotCount: fields.number("cluster_slots_pfail"),
    failedSlotCount: fields.number("cluster_slots_fail"),
    knownNodeCount: fields.number("cluster_known_nodes"),
    size: fields.number("cluster_size"),
    currentEpoch: fields.number("cluster_current_epoch"),
    ownEpoch: fields.number("cluster_my_epoch"),
  };
}

/** The `cluster-*` configuration values that are needed to plan recoveries and to calculate fault tolerance. */
export interface ClusterSettings {
  /**
   * `cluster-node-timeout`: a node that does not respond for this long is flagged as suspect. After a failover, masters
   * refuse to vote for another failover of that shard for twice this time.
   */
  readonly nodeTimeoutMs: number;
  /**
   * `cluster-replica-validity-factor`: a replica does not fail over automatically if its data is older than this factor
   * times the node timeout. 0 means no limit.
   */
  readonly validityFactor: number;
}

export const defaultReplicaValidityFactor = 10;

/** Parses a reply such as `["cluster-node-timeout","15000","cluster-require-full-coverage","yes",…]`. */
function parseClusterSettings(text: string): ClusterSettings {
  const pairs = parseRedisMap("CONFIG GET cluster-*", text);
  const timeout = pairs.get("cluster-node-timeout");
  if (timeout === undefined) throw new ValueUnavailableError(createMessage("redis-cluster/settings-hidden"));
  const factor =
    pairs.get("cluster-replica-validity-factor") ??
    pairs.get("cluster-slave-validity-factor") ??
    String(defaultReplicaValidityFactor);
  if (!/^\d+$/.test(timeout) || !/^\d+$/.test(factor))
    throw new ParseError("cluster-node-timeout or the validity factor", `${timeout} ${factor}`);
  return {
    nodeTimeoutMs: Number(timeout),
    validityFactor: Number(factor),
  };
}

/** Returns true if the server requires authentication, judging by its reply to an unauthenticated PING. */
function parseLoginRequired(text: string): boolean {
  const problem = getRedisError(parseRedisReply("PING", text));
  if (problem === null) return false;
  if (/^(NOAUTH|NOPERM)/.test(problem)) return true;
  throw new ValueUnavailableError(createMessage("probe/service-refuses", { problem }));
}

const settingsIntervalMs = 60_000;
/**
 * How often to check whether the server requires authentication. The check is infrequent because it opens an extra
 * connection; it also runs whenever a recovery is planned.
 */
const loginCheckIntervalMs = 600_000;

export interface RedisClusterProbes
  extends CommonRedisProbes, DataServerProbes, Readonly<Record<string, Probe<unknown>>> {
  readonly nodes: Probe<readonly ClusterNodesEntry[]>;
  readonly state: Probe<ClusterState>;
  readonly settings: Probe<ClusterSettings>;
  /** Lists the connections from this node's replicas (CLIENT LIST TYPE replica). */
  readonly replicas: Probe<readonly ClientListEntry[]>;

  readonly requiresLogin: Probe<boolean>;
}

export function createRedisClusterProbes(memberConfig: RedisClusterMemberConfig): RedisClusterProbes {
  return {
    ...createCommonRedisProbes(memberConfig),
    nodes: createRedisCommandProbe(memberConfig, ["CLUSTER", "NODES"], parseClusterNodes),
    state: createRedisCommandProbe(memberConfig, ["CLUSTER", "INFO"], parseClusterState),
    settings: createRedisCommandProbe(
      memberConfig,
      ["CONFIG", "GET", "cluster-*"],
      parseClusterSettings,
      settingsIntervalMs,
    ),
    replicas: createRedisCommandProbe(memberConfig, ["CLIENT", "LIST", "TYPE", "replica"], parseClientList),
    ...createDataServerProbes(memberConfig, findOwnCanaryKey),
    requiresLogin: {
      ...createRedisCommandProbe(memberConfig, ["PING"], parseLoginRequired, loginCheckIntervalMs),
      ask: { kind: "redis", login: getRedisLogin(memberConfig), command: ["PING"], isAnonymous: true },
    },
  };
}

function findOwnCanaryKey(others: Readings<Probes>): string | null {
  const nodes = others["nodes"] as Reading<readonly ClusterNodesEntry[]> | undefined;
  const own = nodes?.kind === "value" ? nodes.value.find(({ isMyself }) => isMyself) : undefined;
  return own === undefined ? null : findCanaryKey(own);
}
