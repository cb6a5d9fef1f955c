// The section `channels`.
import { createMessage } from "../../../contract/i18n/message";
import { formatInterval, parseIntervalMs } from "../../../contract/logic/amounts";
import {
  alertChannelDefaults,
  alertChannelSecretFields,
  reportScheduleDefaults,
  savedSecretPlaceholder,
  type AlertChannel,
} from "../../../contract/model/alerts";
import { isLiteralSecret, validateAlertChannel } from "../../reporting/alerts/channel-check";
import type { Item } from "./item";
import { MistakeError, refuse } from "./mistakes";
import type { ChannelConfig } from "./schema";
import type { InstallationState } from "./state";

/** A cluster that has been removed keeps its ID here, if no other is left: an empty list would mean all clusters. */
export function describeChannel(channel: AlertChannel, { clusters }: InstallationState): ChannelConfig {
  const { kind, url, key, proxy, from, to, minLevel, clusterIds, environments, heartbeatMinutes, report } = channel;
  const names = clusters.filter(({ clusterId }) => clusterIds.includes(clusterId)).map(({ name }) => name);
  return {
    kind,
    ...(url && { url }),
    ...(key && { key }),
    ...(proxy && { proxy }),
    ...(from && { from, to }),
    ...(minLevel !== alertChannelDefaults.minLevel && { level: minLevel }),
    clusters: (names.length > 0 ? names : clusterIds).toSorted(),
    environments: environments.toSorted(),
    ...(channel.ignoresQuietHours && { "quiet-hours": "send" }),
    ...(heartbeatMinutes > 0 && { heartbeat: formatInterval(heartbeatMinutes * 60_000) }),
    report: report && {
      frequency: report.frequency,
      hour: report.hour,
      "time-zone": report.timeZone,
      "availability-target": report.targetPercent,
    },
  };
}

function buildChannel(name: string, given: ChannelConfig, clusterIds: string[]): AlertChannel {
  const { kind, url = "", key = "", proxy = "", from = "", to = [], environments = [], heartbeat, report } = given;
  return {
    name,
    kind,
    url,
    key,
    proxy,
    from,
    to,
    clusterIds,
    environments,
    minLevel: given.level ?? alertChannelDefaults.minLevel,
    ignoresQuietHours: given["quiet-hours"] === "send",
    heartbeatMinutes: heartbeat === undefined ? 0 : parseIntervalMs(heartbeat) / 60_000,
    report: report && {
      frequency: report.frequency,
      hour: report.hour ?? reportScheduleDefaults.hour,
      timeZone: report["time-zone"],
      targetPercent: report["availability-target"] ?? reportScheduleDefaults.targetPercent,
    },
  };
}

function joinNames(names: readonly string[] = []): string | undefined {
  return [...new Set(names)].sort().join() || undefined;
}

export function createChannelItem(name: string, given: ChannelConfig, state: InstallationState): Item {
  const { kind, url, key, proxy, from, heartbeat, clusters = [] } = given;
  const channel = buildChannel(name, given, []);
  const { report } = channel;
  return {
    name: `channels.${name}`,
    path: ["channels", name],
    value: {
      kind,
      url,
      key,
      proxy,
      from,
      heartbeat,
      to: joinNames(given.to),
      level: channel.minLevel,
      clusters: joinNames(clusters),
      environments: joinNames(given.environments),
      "quiet-hours": channel.ignoresQuietHours ? "send" : undefined,
      report: report && `${report.frequency},${report.hour}:00,${report.timeZone},${report.targetPercent}%`,
    },
    check: () => checkChannel(channel, clusters, state),
    set: ({ getClusterId }) => [
      "alerts:save",
      { channel: buildChannel(name, given, clusters.map(getClusterId)), replace: true },
    ],
    remove: () => ["alerts:remove", { name }],
  };
}

function checkChannel(channel: AlertChannel, clusters: readonly string[], state: InstallationState): void {
  const saved = state.channels.find(({ name }) => name === channel.name);
  const secret = alertChannelSecretFields.find(
    (field) =>
      isLiteralSecret(channel, field) ||
      (channel[field] === savedSecretPlaceholder && saved?.[field] !== savedSecretPlaceholder),
  );
  if (secret !== undefined)
    throw new MistakeError([{ path: ["channels", channel.name, secret], message: createMessage("config/secret") }]);
  const cluster = clusters.find((name) => !state.clusters.some((one) => one.name === name));
  if (cluster !== undefined)
    throw new MistakeError([
      { path: ["channels", channel.name, "clusters"], message: createMessage("config/no-such-cluster", { cluster }) },
    ]);
  const problem = validateAlertChannel(channel);
  if (problem !== null) refuse(problem);
}
