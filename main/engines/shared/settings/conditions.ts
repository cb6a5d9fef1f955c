// The conditions on a setting. No poll reads every setting, so the runner looks up the one that a condition names.
import { readFacts } from "../../../../contract/i18n/facts";
import { createMessage, type Message } from "../../../../contract/i18n/message";
import { settingConditionCodes as codes } from "../../../../contract/logic/setting-change";
import type { SettingConditionFacts } from "../../../../contract/model/message-facts";
import type { Condition, PlanLookup } from "../../api/recovery";
import { readState, type SettingEditor, type SettingKey, type SettingLayers, type SettingState } from "./api";

export interface SettingPlace extends SettingKey {
  readonly member: string;
}

export function isSettingCondition({ code }: Condition): boolean {
  return Object.values<string>(codes).includes(code);
}

export function requireRunning({ member, setting, topic }: SettingPlace, value: string): Condition {
  return createMessage(codes.runs, { member, setting, topic, value } satisfies SettingConditionFacts);
}

/** Lists the conditions under which the value lasts. */
export function requireLasting({ member, setting, topic }: SettingPlace, { saved, next }: SettingLayers): Condition[] {
  const place = { member, setting, topic } satisfies SettingConditionFacts;
  return [
    ...(saved === null ? [createMessage(codes.unsaved, place)] : []),
    ...(typeof saved === "string" ? [createMessage(codes.saved, { ...place, value: saved })] : []),
    ...(next === null ? [] : [createMessage(codes.next, { ...place, value: next })]),
  ];
}

/** Returns null if the condition holds, and otherwise what the server has. */
export function evaluateSettingCondition<S>(
  editor: SettingEditor<S>,
  snapshot: S,
  condition: Condition,
  lookUp: PlanLookup,
): Message | null {
  const { member, setting, topic } = readFacts<SettingConditionFacts>(condition.facts);
  const key = { setting: String(setting), topic: String(topic) };
  const servers = editor.listServers(snapshot, key);
  if ("code" in servers) return servers;
  const server = servers.find((one) => one.member === member);
  if (server === undefined) return createMessage("setting/not-read", { member: String(member) });
  const state = readState(server, key, lookUp);
  return "code" in state ? state : compareState(state, condition);
}

export function compareState(state: SettingState, { code, facts }: Condition): Message | null {
  const { running, saved, next, source } = state;
  const isWanted = (value: string): boolean => state.isSame(value, readFacts<SettingConditionFacts>(facts).value ?? "");
  if (code === codes.runs)
    return isWanted(running) ? null : createMessage("setting/runs-with", { ...facts, actual: running });
  if (code === codes.next)
    return next === null || isWanted(next)
      ? null
      : createMessage("setting/overridden", { ...source.facts, ...facts, actual: next, source: source.code });
  const isMet = code === codes.unsaved ? saved === null : typeof saved === "string" && isWanted(saved);
  return isMet ? null : createMessage("setting/saved-as", { ...facts, actual: saved ?? "" });
}
