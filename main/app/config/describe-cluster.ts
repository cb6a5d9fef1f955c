// Writes a saved cluster as its entry in the file.
import { describeClientCheck } from "./client-check";
import { formatInterval, formatSize } from "../../../contract/logic/amounts";
import {
  autoRecoveryKinds,
  defaultAutoRecoveryDelaySeconds,
  defaultMaxLagBytes,
} from "../../../contract/model/automatic";
import type { Cluster } from "../../../contract/model/inventory";
import { weekdays } from "../../../contract/model/windows";
import { inferServiceAccess } from "../../fleet/discover/rediscover";
import { findEngine } from "../../engines/find-engine";
import { describeAcceptances } from "./acceptances";
import { describeThresholds } from "./preferences";
import type { ClusterConfig, LoginConfig } from "./schema";
import { describeSettings, getFoundSettings } from "./settings";
import type { InstallationState } from "./state";
import { describeTasks } from "./tasks";

export function hasShapes(cluster: Cluster): boolean {
  return findEngine(cluster).open((engine) => engine.reading.hasShapes === true);
}

export function describeCluster(
  cluster: Cluster,
  login: LoginConfig | undefined,
  state: InstallationState,
): ClusterConfig {
  const { clusterId, environment } = cluster;
  const verifyEveryMs = state.verificationIntervalsMs.get(clusterId) ?? null;
  return {
    ...describeDiscovery(cluster),
    login,
    environment,
    ...(state.preferences.readOnlyClusters?.includes(clusterId) === true && { "read-only": true }),
    ...(hasShapes(cluster) && cluster.readsShapes !== true && { shapes: false }),
    ...describeClientCheck(cluster),
    "important-jobs": cluster.importantJobs,
    "job-groups": cluster.jobGroups,
    ...describeSettings(cluster).config,
    thresholds: describeThresholds(state.preferences, clusterId),
    ...(verifyEveryMs !== null && { "verify-every": formatInterval(verifyEveryMs) }),
    backups: describeBackups(cluster),
    tasks: describeTasks(cluster),
    windows: describeWindows(cluster),
    automatic: describeAutomatic(cluster),
    accepted: describeAcceptances(cluster.acceptedWarnings ?? []),
  };
}

/** Returns what another installation needs to find the same cluster. */
function describeDiscovery(cluster: Cluster): ClusterConfig {
  const members = cluster.members.map((one) => ({ ...one, settings: getFoundSettings(one) }));
  const hosts = [...new Set(members.map(({ node }) => node))].sort();
  const ports = members
    .filter(({ node }) => node === hosts[0])
    .map(({ settings }) => Number(settings["port"]))
    .filter((port) => port > 0);
  const { user, certFile, keyFile } = inferServiceAccess(findEngine(cluster), { ...cluster, members });
  return {
    engine: cluster.engine,
    hosts,
    ...(ports.length > 0 && { "server-port": Math.min(...ports) }),
    ...(user && { "service-user": user }),
    ...(certFile && { "client-cert": certFile }),
    ...(keyFile && { "client-key": keyFile }),
  };
}

function describeBackups({ backups = [] }: Cluster): ClusterConfig["backups"] {
  return backups.map(({ tool, node, location, everyMs, account, configFile, baseBackups, binaryLogs }) => ({
    tool,
    host: node,
    location,
    every: formatInterval(everyMs),
    ...(account && { account }),
    ...(configFile && { "tool-config": configFile }),
    ...(baseBackups && { "base-backups": baseBackups }),
    ...(binaryLogs && { "binary-logs": binaryLogs }),
  }));
}

/** A window that does not recur is today's work, and no part of the configuration. */
function describeWindows({ windows = [] }: Cluster): ClusterConfig["windows"] {
  const byHost = windows.toSorted((one, other) => (one.node ?? "").localeCompare(other.node ?? "", "en"));
  return byHost.flatMap(({ node, recurrence, forMs, reason }) => {
    if (recurrence === null) return [];
    const days = weekdays.filter((day) => recurrence.days.includes(day));
    return {
      ...(node !== null && { host: node }),
      ...(days.length < weekdays.length && { days }),
      at: recurrence.at,
      "time-zone": recurrence.timeZone,
      for: formatInterval(forMs),
      reason,
    };
  });
}

function describeAutomatic({
  automatic = {},
  declinesStartCheck,
  noticeSeconds,
  maxLagBytes = defaultMaxLagBytes,
}: Cluster): ClusterConfig["automatic"] {
  return {
    ...Object.fromEntries(autoRecoveryKinds.map((kind) => [kind, automatic[kind]])),
    ...(declinesStartCheck && { "start-check": "skip" }),
    ...(noticeSeconds !== defaultAutoRecoveryDelaySeconds && { notice: noticeSeconds }),
    ...(maxLagBytes !== defaultMaxLagBytes && { "max-lag": formatSize(maxLagBytes) }),
  };
}
