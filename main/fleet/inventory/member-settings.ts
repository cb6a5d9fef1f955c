import type { Cluster, Member, SettingValue } from "../../../contract/model/inventory";
import { findCommandPassword } from "../../../contract/logic/command-passwords";
import { customCommandFields } from "../../../contract/logic/custom-commands";
import { redactNamedSecrets } from "../../../contract/logic/redact";
import { createMessage } from "../../../contract/i18n/message";
import type { ClusterChangeAuditEntry, MemberSettings, SettingsChange } from "../../../contract/model/settings";
import type { SettingField, SettingFields } from "../../engines/api/member";
import { RequestError } from "../../base/ipc/request-error";

const maxTextLength = 4096;

export interface ChangedCluster {
  readonly cluster: Cluster;
  readonly changes: readonly Pick<ClusterChangeAuditEntry, "subject" | "changes">[];
}

/** Lists every setting of each member, in the order of the engine's fields. */
export function listMemberSettings(fields: SettingFields, { members }: Cluster): MemberSettings[] {
  return members.map(({ member, node, settings, found = {} }) => ({
    member,
    node,
    settings: Object.entries(fields).map(([name, field]) => {
      const value = settings[name] ?? field.default;
      const isChanged = Object.hasOwn(found, name);
      return { name, kind: field.kind, value, found: isChanged ? (found[name] ?? field.default) : value, isChanged };
    }),
  }));
}

/**
 * Applies a settings change to the named servers, and returns the updated cluster and the list of changes. The values
 * that discovery found are kept alongside the user's overrides. Throws RequestError for an unknown server, an unknown
 * setting or an invalid value.
 */
export function applySettingsChange(
  fields: SettingFields,
  cluster: Cluster,
  names: readonly string[],
  change: SettingsChange,
): ChangedCluster {
  const unknown = names.find((name) => !cluster.members.some(({ member }) => member === name));
  if (unknown !== undefined)
    throw new RequestError(
      "not-found",
      createMessage("request/member-unknown", { name: cluster.name, member: unknown }),
    );
  for (const [name, value] of Object.entries(change)) validateSetting(fields, name, value);
  for (const [name, value] of Object.entries(change)) {
    // A command that an earlier release accepted can be saved again, as a script that sets up the cluster would.
    const isStored = cluster.members.every(
      ({ member, settings }) => !names.includes(member) || settings[name] === value,
    );
    if (customCommandFields.has(name) && typeof value === "string" && !isStored) refusePassword(name, value);
  }
  const members = cluster.members.map((one) => (names.includes(one.member) ? applyMemberChange(one, change) : one));
  const changes = cluster.members.flatMap((before, at) => {
    const after = members[at] ?? before;
    const differing = Object.keys(change).filter((name) => before.settings[name] !== after.settings[name]);
    if (differing.length === 0) return [];
    const text = (value: SettingValue | undefined): string | null => (value === undefined ? null : String(value));
    return [
      {
        subject: before.member,
        changes: differing.map((name) => ({
          name,
          before: text(before.settings[name]),
          after: text(after.settings[name]),
        })),
      },
    ];
  });
  return { cluster: { ...cluster, members }, changes };
}

function applyMemberChange(
  { found: earlier = {}, contradicted = {}, ...member }: Member,
  change: SettingsChange,
): Member {
  const settings = new Map(Object.entries(member.settings));
  const found = new Map(Object.entries(earlier));
  for (const [name, value] of Object.entries(change)) {
    const before = (found.has(name) ? found.get(name) : settings.get(name)) ?? null;
    if (value !== null && value !== before) {
      found.set(name, before);
      settings.set(name, value);
      continue;
    }
    found.delete(name);
    if (before === null) settings.delete(name);
    else settings.set(name, before);
  }
  const unsettled = Object.entries(contradicted).filter(([name]) => !Object.hasOwn(change, name));
  return {
    ...member,
    ...(unsettled.length > 0 && { contradicted: Object.fromEntries(unsettled) }),
    settings: Object.fromEntries(settings),
    ...(found.size > 0 && { found: Object.fromEntries(found) }),
  };
}

function validateSetting(fields: SettingFields, name: string, value: SettingValue | null): void {
  const field = Object.hasOwn(fields, name) ? fields[name] : undefined;
  if (field === undefined)
    throw new RequestError(
      "not-found",
      createMessage("request/setting-unknown", { setting: name, known: Object.keys(fields).join(", ") }),
    );
  if (value !== null && !isValidSettingValue(field, name, value))
    throw new RequestError(
      "refused",
      createMessage(`request/setting-not-${getSettingType(field, name)}`, { setting: name, field: name }),
    );
}

function refusePassword(setting: string, command: string): void {
  const refusal =
    redactNamedSecrets(command) === command
      ? findCommandPassword(command)
      : createMessage("control/command-has-secret", { setting });
  if (refusal !== null) throw new RequestError("refused", refusal);
}

function getSettingType({ kind }: SettingField, name: string): "text" | "number" | "port" | "flag" {
  return kind === "number" && /port$/i.test(name) ? "port" : kind;
}

/**
 * Validates a value against its setting's type. Port 0 means "no port" and is allowed only if the field's default is 0.
 */
function isValidSettingValue(field: SettingField, name: string, value: SettingValue): boolean {
  switch (getSettingType(field, name)) {
    case "flag":
      return typeof value === "boolean";
    case "number":
      return typeof value === "number" && Number.isSafeInteger(value) && value >= 0;
    case "port":
      return Number.isInteger(value) && Number(value) >= (field.default === 0 ? 0 : 1) && Number(value) <= 65_535;
    case "text":
      // A required setting cannot be empty. Control characters are rejected, because settings are sent in a line-based
      // format.
      return (
        typeof value === "string" &&
        !/\p{Cc}/u.test(value) &&
        value.length <= maxTextLength &&
        !(field.default === null && value === "")
      );
  }
}
