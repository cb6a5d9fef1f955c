// Changes a persistent cluster setting, which the master stores and every node applies.
import { createMessage, type Message } from "../../../../contract/i18n/message";
import type { HttpCall } from "../../../remote/probe/probe";
import type { PlanLookup } from "../../api/recovery";
import {
  rejectUnknownSetting,
  requireLookup,
  type SettingEditor,
  type SettingKey,
  type SettingState,
} from "../../shared/settings/api";
import { checkChoice, isSameValue } from "../../shared/settings/check-value";
import type { SettingDetail, SettingValues } from "../../shared/verify/api";
import { getSetting, parseClusterSettings, type ClusterSettings } from "../reading/cluster-settings";
import { maxResponseBytes } from "../reading/response";
import { buildCall } from "../recovery/steps";
import { isInCluster, type SearchNode, type SearchSnapshot } from "../snapshot";

/** No API says which settings are dynamic. These are the documented families, and the master rejects a static member. */
const dynamicPattern =
  /^(?:cluster\.(?:routing\.|blocks\.|max_|indices\.|persistent_tasks\.|info\.|no_master_block|auto_shrink)|indices\.(?:breaker\.(?!total\.use_real_memory|type)|recovery\.|lifecycle\.|mapping\.|id_field_data)|action\.|search\.|script\.(?:max_|cache\.|context\.)|logger\.|ingest\.geoip\.downloader\.(?:enabled|poll)|snapshot\.max_|slm\.|xpack\.(?:monitoring\.collection\.|ml\.max_)|plugins\.index_state_management\.)/;

export function buildSettingsRequest(node: SearchNode): HttpCall {
  return buildCall(node, "GET", "/_cluster/settings?flat_settings=true&include_defaults=true");
}

/** `own` has the settings of the node's file and command line, which `defaults` includes. */
export function describeSettings(settings: ClusterSettings, own: SettingValues): ReadonlyMap<string, SettingDetail> {
  const { transient, persistent, defaults } = settings;
  const describe = (name: string): SettingDetail => {
    const clusterValue = transient.get(name) ?? persistent.get(name);
    return {
      applied: clusterValue !== undefined || dynamicPattern.test(name) ? "now" : "file",
      isDefault: clusterValue === undefined && !own.has(name),
      clusterValue,
      defaultValue: defaults.get(name),
    };
  };
  const names = [own, defaults, persistent, transient].flatMap((layer) => [...layer.keys()]);
  return new Map(names.map((name) => [name, describe(name)]));
}

export const searchEditor: SettingEditor<SearchSnapshot> = {
  isClusterWide: true,
  // A drain checks that the other nodes can take the shards.
  procedural: /^cluster\.routing\.allocation\.(?:exclude|include|require)\./,
  repairs: {
    ShardsRecovering: ["indices.recovery.max_bytes_per_sec"],
    ShardLimitNear: ["cluster.max_shards_per_node"],
  },
  applyWithinMs: 70_000,
  listServers: ({ nodes, master }) =>
    master === null
      ? createMessage("setting/no-server")
      : nodes.filter(isInCluster).map((node) => ({
          member: node.member,
          node: node.node,
          isLeader: node.member === master.member,
          read: (key, lookUp) => readSetting(node, key, lookUp),
        })),
};

function readSetting(node: SearchNode, key: SettingKey, lookUp: PlanLookup): SettingState {
  const { member, memberConfig } = node;
  const { setting } = key;
  const probe = { ask: buildSettingsRequest(node), maxBytes: maxResponseBytes, parse: parseClusterSettings };
  const settings = requireLookup(lookUp, node.node, probe);
  const { transient, persistent, defaults } = settings;
  // A logger exists only once it has a level.
  if (![transient, persistent, defaults].some((layer) => layer.has(setting)) && !setting.startsWith("logger."))
    rejectUnknownSetting(member, key);
  const running = getSetting(settings, setting);
  const source = createMessage("setting/source.transient");
  const isStatic = !persistent.has(setting) && !dynamicPattern.test(setting);
  const fixed = isStatic
    ? createMessage("setting/refused.file", { setting, file: memberConfig.settings.configFile })
    : null;
  return {
    running,
    next: running,
    saved: persistent.get(setting) ?? null,
    needsRestart: false,
    source,
    refusal: transient.has(setting)
      ? createMessage("setting/refused.outranked", { member, setting, source: source.code })
      : fixed,
    check: (value) => checkForm(setting, value.trim(), running),
    isSame: isSameValue,
    writes: [
      {
        sets: "both",
        build: ({ saved = null }) => buildCall(node, "PUT", "/_cluster/settings", { persistent: { [setting]: saved } }),
      },
    ],
  };
}

/** There is no way to try a value, so only its form is checked. The master rejects the rest without a change. */
function checkForm(setting: string, value: string, running: string): string | Message {
  // `action.auto_create_index` also takes patterns.
  if (/^(?:true|false)$/.test(running) && setting !== "action.auto_create_index")
    return checkChoice(setting, value, ["true", "false"]);
  const isAmount = (text: string): boolean => /^-?\d+(?:\.\d+)?(?:[a-z]{1,6}|%)?$/i.test(text);
  return isAmount(running) && !isAmount(value)
    ? createMessage("setting/value.not-a-number", { setting, value })
    : value;
}
