// How the change of a setting is asked for, and what its run says about it afterwards.
import { getNamedMember, readFacts } from "../i18n/facts";
import { createMessage, type Message } from "../i18n/message";
import type { SettingConditionFacts } from "../model/message-facts";
import type { RecoveryOptionValues, RunRecord } from "../model/recovery";
import type { SettingRow } from "../model/server-settings";
import type { TraitTable } from "../model/traits";
import { formatNameList } from "./verdicts";

export const settingActions = { change: "setting/change", undo: "setting/undo", restart: "setting/restart" } as const;

export const settingConditionCodes = {
  runs: "setting/holds.runs",
  next: "setting/holds.next",
  saved: "setting/holds.saved",
  unsaved: "setting/holds.unsaved",
} as const;

/** The place of a correction's step that is a plan of Evenkeel's, and no work by hand. */
export const planPlaceCode = "setting/place.plan";

export interface SettingPlanRequest {
  readonly action: string;
  readonly target: string;
  readonly options: RecoveryOptionValues;
}

export interface SettingChoice {
  readonly setting: string;
  readonly value: string;
  /** Empty for a setting of the servers. */
  readonly topic: string;
  /** Empty for all servers. */
  readonly members: readonly string[];
  readonly restarts: boolean;
}

const maxTargetLength = 255;

export function requestChange({ setting, value, topic, members, restarts }: SettingChoice): SettingPlanRequest {
  return {
    action: settingActions.change,
    target: (topic === "" ? setting : `${setting} (${topic})`).slice(0, maxTargetLength),
    options: { setting, value, topic, members: members.join("\n"), restarts: Number(restarts) },
  };
}

export function requestUndo({ runId, target }: Pick<RunRecord, "runId" | "target">): SettingPlanRequest {
  return { action: settingActions.undo, target, options: { runId } };
}

export function requestRestart(settings: readonly string[]): SettingPlanRequest {
  const target = settings.join(", ").slice(0, maxTargetLength);
  return { action: settingActions.restart, target, options: { settings: settings.join("\n") } };
}

/** What a server had before a run. */
export interface EarlierLayers {
  readonly running: string;
  readonly next: string | null;
  readonly saved: string | null | undefined;
}

export interface RecordedChange {
  readonly setting: string;
  readonly topic: string;
  readonly before: ReadonlyMap<string, EarlierLayers>;
  /** The values that the run was to give the servers, each once. */
  readonly values: readonly string[];
}

function readLayers(conditions: readonly Message[], member: string): Partial<EarlierLayers> {
  const find = (code: string) => conditions.find((one) => one.code === code && getNamedMember(one.facts) === member);
  const [running, next, saved] = (["runs", "next", "saved"] as const).map((name) =>
    readFacts<SettingConditionFacts>(find(settingConditionCodes[name])?.facts).value?.toString(),
  );
  return {
    ...(running !== undefined && { running }),
    next: next ?? null,
    saved: find(settingConditionCodes.unsaved) === undefined ? saved : null,
  };
}

/** Returns null for a run that wrote no setting. */
export function findRecordedChange({ origin, goal }: Pick<RunRecord, "origin" | "goal">): RecordedChange | null {
  const running = origin.filter(({ code }) => code === settingConditionCodes.runs).map(({ facts }) => facts);
  if (running[0] === undefined) return null;
  const before = new Map(
    running.map(({ member, value }) => [
      String(member),
      { running: String(value), next: null, saved: undefined, ...readLayers(origin, String(member)) },
    ]),
  );
  const after = [...before.keys()].map((member) => readLayers(goal, member));
  const values = [...new Set(after.flatMap((one) => one.running ?? one.next ?? []))];
  return { setting: String(running[0]["setting"]), topic: String(running[0]["topic"]), before, values };
}

/** Lists the settings that some server has saved and can apply only by a restart, and those servers. */
export function findPendingRestart(rows: readonly SettingRow[]): { rows: SettingRow[]; members: string[] } {
  const listWaiting = ({ values }: SettingRow) => values.flatMap(({ next, members }) => (next === null ? [] : members));
  const pending = rows.filter((row) => row.takesEffect === "restart" && listWaiting(row).length > 0);
  return { rows: pending, members: [...new Set(pending.flatMap(listWaiting))].sort() };
}

export function describePendingRestart({ rows, members }: ReturnType<typeof findPendingRestart>): Message {
  const settings = formatNameList(rows.map(({ name }) => name));
  return createMessage("setting/pending", { settings, count: rows.length, members: formatNameList(members) });
}

/** In a trait table, a repair's code has this prefix before each setting that the repair changes. */
const repairedSettingPrefix = "sets ";
/** Stands for the settings that wait for a restart. */
export const pendingSettings = "*";

export function declareRepairedSettings(
  engine: string,
  repairs: Readonly<Record<string, readonly string[]>>,
): TraitTable {
  return Object.fromEntries(
    Object.entries(repairs).map(([code, names]) => [
      `${engine}/${code}.remedy`,
      names.map((name) => repairedSettingPrefix + name),
    ]),
  );
}

export interface SettingLink {
  readonly name: string;
  readonly topic?: string;
}

/** `retention.ms of name` is a setting of the topic in the repair's parameter `name`. */
export function listRepairedSettings(traits: TraitTable | undefined, repairs: readonly Message[]): SettingLink[] {
  const links = repairs.flatMap(({ code, facts }) =>
    (traits?.[code] ?? []).flatMap((trait) => {
      if (!trait.startsWith(repairedSettingPrefix)) return [];
      const [name = "", parameter] = trait.slice(repairedSettingPrefix.length).split(" of ");
      if (parameter === undefined) return [{ name }];
      return facts[parameter] === undefined ? [] : [{ name, topic: String(facts[parameter]) }];
    }),
  );
  return links.filter((link, at) => links.findIndex(({ name }) => name === link.name) === at);
}
