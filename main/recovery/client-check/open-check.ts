// Connects one cluster's client check to the hosts and the stores.
import { randomBytes, randomInt } from "node:crypto";
import { createMessage, type Message } from "../../../contract/i18n/message";
import type { Cluster } from "../../../contract/model/inventory";
import type { ConnectionsAndCredentials } from "../../fleet/credentials/connections";
import { canarySlotCount } from "../../engines/api/clients";
import type { LogExcerpt } from "../../engines/api/investigation";
import { isLocalOnlyAddress } from "../../engines/shared/network/loopback";
import { findSshPort, logUnlessClosed } from "../../monitor/poll/peer-check";
import { testConnection } from "../../remote/probe/test-connections";
import { createServiceClient } from "../../remote/probe/wire/wire";
import type { LocalServices } from "../../services";
import { createRequestCounts, type RequestCounts } from "./canary/own-requests";
import { provideCanaryPassword } from "./canary/passwords";
import { createCanary, type Canary } from "./canary/run";
import { createClusterCheck, type ClusterCheck } from "./cluster-check";
import { followPorts, type PortFollower } from "./connect/follow";
import { portRecordsSchema } from "./connect/record";
import type { Connect } from "./connect/try-port";
import { runQuery } from "./query/run";
import { createSceneBuilder, type SceneBuilder } from "./scene";

export interface ClientCheckDeps
  extends
    Pick<LocalServices, "core" | "clock" | "findCluster" | "getEngineForCluster" | "inventory">,
    Pick<ConnectionsAndCredentials, "access" | "wire" | "passwords" | "certificates" | "resolve"> {
  readonly portRecords: {
    find(clusterId: string): unknown;
    /** A change of `digest` is saved at once, and any other within a minute. */
    note(clusterId: string, record: { readonly value: unknown; readonly digest: string }): void;
  };
  readonly readLog: (clusterId: string, member: string) => Promise<LogExcerpt>;
  readonly explainReadOnly: (clusterId: string) => Message | null;
  readonly isCanaryBeingRemoved: (clusterId: string) => boolean;
  readonly pollSoon: (clusterId: string) => void;
}

export interface OpenCheck extends ClusterCheck {
  readonly buildScene: SceneBuilder;
  readonly requestCounts: RequestCounts;
}

const defaultIntervalMs = 1_000;
const passwordDeadlineMs = 2_000;

export function openClusterCheck(deps: ClientCheckDeps, cluster: Cluster): OpenCheck {
  const { clusterId } = cluster;
  const getSaved = (): Cluster => deps.findCluster(clusterId) ?? cluster;
  const requestCounts = createRequestCounts();
  const hosts = {
    nodes: cluster.nodes.map(({ node }) => node),
    getHost: (node: string) => deps.access.node(node),
    nowMs: () => deps.clock.nowMs(),
    failed: logUnlessClosed,
  };

  function explainHold(): Message | null {
    if (getSaved().clientCheck?.wantsCanary === false || deps.isCanaryBeingRemoved(clusterId))
      return createMessage("access/canary.switched-off");
    return deps.explainReadOnly(clusterId);
  }

  function openCanary(): Canary {
    const passwords = provideCanaryPassword(
      deps.passwords.withoutPrompts(clusterId),
      () => {
        const route = check.getScene()?.findRoute();
        return route?.kind === "open" ? (route.passwordSources ?? []) : [];
      },
      (node, call) => deps.wire.call(deps.access.node(node), call, passwordDeadlineMs),
    );
    const isCounted = deps
      .getEngineForCluster(cluster)
      .open(({ clients }) => clients?.canary?.isCountedAsRequest === true);
    return createCanary({
      ...hosts,
      writerId: randomBytes(4).toString("hex"),
      firstSlot: deps.core.watch ? randomInt(1, canarySlotCount) : 0,
      getIntervalMs: () => {
        const wantedMs = (getSaved().clientCheck?.canaryIntervalSeconds ?? 0) * 1_000;
        return wantedMs || (check.getScene()?.defaultIntervalMs ?? defaultIntervalMs);
      },
      openClient: () => createServiceClient(passwords, deps.certificates),
      countRequest: isCounted ? requestCounts.count : () => undefined,
      changed: () => void (deps.core.watch && deps.pollSoon(clusterId)),
    });
  }

  const check = createClusterCheck({
    ...hosts,
    isWatching: deps.core.watch,
    ports: openPorts(deps, cluster),
    readLog: (member) => deps.readLog(clusterId, member),
    getSaved,
    explainHold,
    openCanary,
    runQuery: (query, request) => runQuery({ ...hosts, wire: deps.wire }, query, request),
  });
  return { ...check, buildScene: createSceneBuilder(), requestCounts };
}

function openPorts(deps: ClientCheckDeps, cluster: Cluster): PortFollower {
  const { clusterId } = cluster;
  const greeting = deps.getEngineForCluster(cluster).open((engine) => engine.clients?.greeting);
  let records = portRecordsSchema.safeParse(deps.portRecords.find(clusterId)).data ?? {};

  async function findSshAddress(node: string): Promise<string> {
    const login = cluster.nodes.find((one) => one.node === node)?.login;
    return login === undefined ? node : (await deps.resolve(login)).hostName;
  }

  const connect: Connect = async (from, target, port) => {
    const host =
      target.host === "" || isLocalOnlyAddress(target.host) ? await findSshAddress(target.node) : target.host;
    // Behind a port forward, the SSH address would name the testing host itself.
    if (isLocalOnlyAddress(host)) return "unknown";
    const address = { host, port: port ?? findSshPort(cluster, target.node) };
    return testConnection(deps.access.node(from), address, port === undefined ? undefined : greeting);
  };

  return followPorts({
    connect,
    isWatching: deps.core.watch,
    nodes: cluster.nodes.map(({ node }) => node),
    isReady: (node) => deps.access.node(node).state().state === "ready",
    nowMs: () => deps.clock.nowMs(),
    load: () => records,
    save: (changed) => {
      records = changed;
      const digest = JSON.stringify(Object.values(records).map(({ openTo, closedAtMs }) => [openTo, closedAtMs]));
      deps.portRecords.note(clusterId, { value: records, digest });
    },
    failed: logUnlessClosed,
  });
}
