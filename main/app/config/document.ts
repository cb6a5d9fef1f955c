// Converts an installation to a document, and a document to items.
import { createChannelItem, describeChannel } from "./channels";
import { listClusterItems } from "./cluster-items";
import { describeCluster } from "./describe-cluster";
import { describeHosts, listHostItems } from "./hosts";
import { describeImportedHost, listImportedHostItems } from "./imported-hosts";
import type { Item } from "./item";
import { describePreferences, describeThresholds, listPreferenceItems, listThresholdItems } from "./preferences";
import type { Config } from "./schema";
import { describeSettings } from "./settings";
import type { InstallationState } from "./state";

export interface ConfigWithCommands {
  readonly config: Config;
  readonly commands: Readonly<Record<string, string>>;
}

/** An export must not depend on the order in which things were added. */
export function sortByName<T>(entries: readonly (readonly [string, T])[]): Record<string, T> {
  return Object.fromEntries(entries.toSorted(([one], [other]) => one.localeCompare(other, "en", { numeric: true })));
}

export function describeInstallation(state: InstallationState): ConfigWithCommands {
  const { hosts, commonLogins } = describeHosts(state);
  const clusters = state.clusters.map((one) => ({
    ...one,
    members: one.members.toSorted((first, second) => first.member.localeCompare(second.member, "en")),
  }));
  return {
    config: {
      preferences: describePreferences(state.preferences),
      thresholds: describeThresholds(state.preferences, null),
      clusters: sortByName(clusters.map((one) => [one.name, describeCluster(one, commonLogins.get(one.name), state)])),
      hosts,
      "imported-hosts": sortByName(state.importedHosts.map((one) => [one.name, describeImportedHost(one)])),
      channels: sortByName(state.channels.map((one) => [one.name, describeChannel(one, state)])),
    },
    commands: Object.fromEntries(clusters.flatMap((one) => Object.entries(describeSettings(one).commands))),
  };
}

/** Lists everything but the clusters themselves, host keys and acceptances, which cannot be judged without the hosts. */
export function listItems({ config, commands }: ConfigWithCommands, state: InstallationState): Item[] {
  const entries = new Map(Object.entries(config.clusters ?? {}));
  return [
    ...listPreferenceItems(config.preferences),
    ...listThresholdItems(config.thresholds, null),
    ...listImportedHostItems(config),
    ...listHostItems(config, state),
    ...Object.entries(config.channels ?? {}).map(([name, given]) => createChannelItem(name, given, state)),
    ...state.clusters.flatMap((cluster) => {
      const given = entries.get(cluster.name);
      return given === undefined ? [] : listClusterItems(given, cluster, commands);
    }),
  ];
}
