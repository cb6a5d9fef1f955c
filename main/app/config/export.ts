import { createMessage, type Message } from "../../../contract/i18n/message";
import type { RequestOutput } from "../../../contract/ipc/channels";
import { alertChannelSecretFields, savedSecretPlaceholder, type AlertChannel } from "../../../contract/model/alerts";
import { isRecord } from "../../base/files/format-version";
import { describeInstallation, sortByName } from "./document";
import { readHostKeys } from "./host-keys";
import { readState, type ConfigServices, type InstallationState } from "./state";

export async function exportConfig(deps: ConfigServices): Promise<RequestOutput<"config:export">> {
  const state = await readState(deps);
  const channels = state.channels.filter((channel) => coversCluster(channel, state));
  const { config, commands } = describeInstallation({ ...state, channels });
  const hosts = new Map(Object.entries(config.hosts ?? {}));
  for (const [node, keys] of await readHostKeys(deps, state))
    hosts.set(node, { ...hosts.get(node), "host-keys": keys });
  return {
    document: dropEmpty({ ...config, hosts: sortByName([...hosts]) }),
    commands,
    notes: state.channels.flatMap((channel) => listChannelNotes(channel, state)),
  };
}

function coversCluster({ clusterIds }: AlertChannel, { clusters }: InstallationState): boolean {
  return clusterIds.length === 0 || clusters.some(({ clusterId }) => clusterIds.includes(clusterId));
}

function listChannelNotes(channel: AlertChannel, state: InstallationState): Message[] {
  const { name } = channel;
  if (!coversCluster(channel, state)) return [createMessage("config/channel-left-out", { name })];
  const isInKeyStorage = alertChannelSecretFields.some((field) => channel[field] === savedSecretPlaceholder);
  return isInKeyStorage ? [createMessage("config/in-key-storage", { name })] : [];
}

function dropEmpty(mapping: Readonly<Record<string, unknown>>): Record<string, unknown> {
  const isEmpty = (value: unknown): boolean =>
    value == null || (typeof value === "object" && Object.keys(value).length === 0);
  const entries = Object.entries(mapping).map(
    ([key, value]) => [key, isRecord(value) ? dropEmpty(value) : value] as const,
  );
  return Object.fromEntries(entries.filter(([, value]) => !isEmpty(value)));
}
