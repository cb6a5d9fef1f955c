// A cluster's `settings` and `member-settings`: the corrections of what discovery found.
import { createMessage } from "../../../contract/i18n/message";
import { customCommandFields } from "../../../contract/logic/custom-commands";
import type { Cluster, Member, SettingValue } from "../../../contract/model/inventory";
import { findEngine } from "../../engines/find-engine";
import { applySettingsChange } from "../../fleet/inventory/member-settings";
import type { Item, RequestBuilder } from "./item";
import { refuse, type ConfigPath } from "./mistakes";
import type { ClusterConfig } from "./schema";
import { defineSwitch } from "./values";

type Setting = readonly [name: string, value: SettingValue];
type Commands = Readonly<Record<string, string>>;

const isCommand = ([name, value]: Setting): boolean => customCommandFields.has(name) && value !== "";

/** Returns a member's settings without its corrections. */
export function getFoundSettings({ settings, found = {} }: Member): Record<string, SettingValue> {
  const all = Object.entries({ ...settings, ...found });
  return Object.fromEntries(all.flatMap(([name, value]) => (value === null ? [] : [[name, value]])));
}

function listCorrections({ settings, found = {} }: Member): Setting[] {
  return Object.entries(settings)
    .filter(([name, value]) => Object.hasOwn(found, name) && found[name] !== value)
    .sort(([one], [other]) => one.localeCompare(other, "en"));
}

/** Names are text of users and hosts, so each character that could mean something in a path is replaced by its code. */
function buildCommandReference(parts: readonly string[]): string {
  const encode = (part: string): string =>
    part.replace(/[^\p{L}\p{N}_-]/gu, (one) => `%${one.codePointAt(0)?.toString(16)}`);
  return `file:commands/${parts.map(encode).join(".")}`;
}

export function describeSettings({ name: cluster, members }: Cluster): {
  readonly config: Pick<ClusterConfig, "settings" | "member-settings">;
  readonly commands: Commands;
} {
  const commands: Record<string, string> = {};
  function describe(owner: readonly string[], settings: readonly Setting[]): Record<string, SettingValue> {
    const described = Object.fromEntries(settings);
    for (const [name, value] of settings.filter(isCommand)) {
      const reference = buildCommandReference([...owner, name]);
      described[name] = reference;
      commands[reference] = String(value);
    }
    return described;
  }
  const isCommon = ([name, value]: Setting): boolean =>
    members.every(
      ({ settings, found }) => settings[name] === value && found?.[name] !== undefined && found[name] !== value,
    );
  const common = members.slice(0, 1).flatMap(listCorrections).filter(isCommon);
  const own = members.map((one) => {
    const rest = listCorrections(one).filter(([name]) => !common.some(([other]) => other === name));
    return [one.member, describe([cluster, one.member], rest)] as const;
  });
  return { config: { settings: describe([cluster], common), "member-settings": Object.fromEntries(own) }, commands };
}

export function listSettingItems(given: ClusterConfig, cluster: Cluster, commands: Commands): Item[] {
  const byMember = new Map(Object.entries(given["member-settings"] ?? {}));
  const names = new Set([...cluster.members.map(({ member }) => member), ...byMember.keys()]);
  return [...names].flatMap((member) => {
    const own = byMember.get(member) ?? {};
    return Object.entries({ ...given.settings, ...own }).map((setting) => {
      const section = Object.hasOwn(own, setting[0]) ? ["member-settings", member] : ["settings"];
      return createSettingItem(["clusters", cluster.name, ...section, setting[0]], setting, {
        cluster,
        member,
        commands,
      });
    });
  });
}

function createSettingItem(
  path: ConfigPath,
  setting: Setting,
  { cluster, member, commands }: { readonly cluster: Cluster; readonly member: string; readonly commands: Commands },
): Item {
  const [name, written] = setting;
  const fields = findEngine(cluster).settings;
  const isReference = isCommand(setting) && Object.hasOwn(commands, String(written));
  const value = isReference ? (commands[String(written)] ?? "") : convertSetting(fields[name]?.kind, written);
  const members = cluster.members.filter((one) => one.member === member);
  const write =
    (next: SettingValue | null): RequestBuilder =>
    ({ getClusterId }) => [
      "settings:change",
      { clusterId: getClusterId(cluster.name), members: [member], change: { [name]: next } },
    ];
  return {
    name: `clusters.${cluster.name}.settings.${name} (${member})`,
    path,
    value: members.some((one) => getFoundSettings(one)[name] === value) ? null : value,
    shownAs: isCommand(setting) ? "***" : undefined,
    check: () => {
      if (members.length === 0)
        refuse(
          createMessage("config/no-such-member", {
            member,
            members: cluster.members.map((one) => one.member).join(", "),
          }),
        );
      if (isCommand(setting) && !isReference) refuse(createMessage("config/inline-command"));
      applySettingsChange(fields, { ...cluster, members }, [member], { [name]: value });
    },
    waitsForRecoveries: true,
    set: write(value),
    remove: write(null),
  };
}

/** A value that does not fit its kind is returned as it is, for the setting's own check to refuse. */
function convertSetting(kind: "text" | "number" | "flag" | undefined, value: SettingValue): SettingValue {
  if (kind === "flag") return defineSwitch().safeParse(value).data ?? value;
  if (kind === "number") return /^\d+$/.test(String(value)) ? Number(value) : value;
  return typeof value === "number" ? String(value) : value;
}
