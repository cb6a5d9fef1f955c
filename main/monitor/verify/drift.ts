// Compares settings between servers, with their files, and with an earlier reading.
import { createHash } from "node:crypto";
import { readFacts, readSubject } from "../../../contract/i18n/facts";
import { groupBy } from "../../../contract/logic/lists";
import { createMessage, type Message } from "../../../contract/i18n/message";
import { redact } from "../../../contract/logic/redact";
import { formatNameList } from "../../../contract/logic/verdicts";
import type { ShortfallFacts } from "../../../contract/model/finding-facts";
import { driftConsequenceSchema, type DriftEntry } from "../../../contract/model/verification";
import type { DetectedProblem } from "../../engines/api/rules";
import type { SettingRules, SettingValues } from "../../engines/shared/verify/api";
import { identifySuccessorDifference } from "../../engines/shared/verify/known-differences";
import { findConsequence, isIdentity, mayHoldSecret } from "../../engines/shared/settings/names";
import { filterSettings, normalizeSettingValue } from "../../engines/shared/verify/setting-values";

export interface ServerSettings {
  readonly member: string;
  readonly group: string;
  readonly isLeader?: boolean;
  /** The running values, or those of the file if the server cannot report any. */
  readonly values: SettingValues;
  readonly isFromFile: boolean;
  readonly atRestart: SettingValues;
}

/** What one of the compared servers has for a setting. */
export interface Holding {
  readonly member: string;
  readonly isLeader: boolean;
  readonly value: string;
  /** The value in its file, if that is known. */
  readonly next: string | undefined;
  /** Set if the entry is about this server's file. */
  readonly isPending?: boolean;
}

export interface Drift extends Omit<DriftEntry, "acceptance"> {
  /** The successor differences that accepting this entry silences. */
  readonly findings: readonly string[];
  /** Absent for a difference that is not that of one setting's value. */
  readonly holdings?: readonly Holding[];
}

export const versionSetting = "version";
export const defaultValue = "verify/drift.default";

/** A URL can hold a login in a form that no filter knows. */
const urlNamePattern = /(^|[._-])(urls?|uri)($|\.)/i;

/** Removes secrets, aliases and state. Nothing else sees the values before this. */
export function selectShownSettings(values: SettingValues, rules: SettingRules): SettingValues {
  const isShown = (name: string): boolean =>
    !mayHoldSecret(name) &&
    rules.hidden?.test(name) !== true &&
    !(isIdentity(rules, name) && urlNamePattern.test(name));
  return new Map([...values].filter(([name]) => isShown(name)).map(([name, value]) => [name, redact(value)]));
}

/** Also removes what is meant to differ. */
export function selectComparedSettings(values: SettingValues, rules: SettingRules): SettingValues {
  return filterSettings(selectShownSettings(values, rules), (name) => !isIdentity(rules, name));
}

export const isSame = (one: string, other: string): boolean =>
  one === other || normalizeSettingValue(one) === normalizeSettingValue(other);
const computeCode = (...parts: readonly unknown[]): string =>
  createHash("sha256").update(JSON.stringify(parts)).digest("hex").slice(0, 8);

const listNames = (servers: readonly { readonly member: string }[]): string[] =>
  servers.map(({ member }) => member).sort();

const identifyGroup = ({ group, isFromFile }: ServerSettings): string => `${group} ${isFromFile}`;

/** A setting that one server does not know belongs to another version or plug-in. */
function listHoldings(servers: readonly ServerSettings[], setting: string, rules: SettingRules): readonly Holding[] {
  return servers.flatMap(({ member, isLeader = false, values, isFromFile, atRestart }) => {
    const hasDefault = setting !== versionSetting && (isFromFile || rules.omitsDefaults);
    const value = values.get(setting) ?? (hasDefault ? defaultValue : undefined);
    return value === undefined ? [] : [{ member, isLeader, value, next: atRestart.get(setting) }];
  });
}

function compareSetting(servers: readonly ServerSettings[], setting: string, rules: SettingRules): readonly Drift[] {
  const isVersion = setting === versionSetting;
  const held = listHoldings(servers, setting, rules);
  if (held.every(({ value }) => value === held[0]?.value)) return [];
  const groups = groupBy(held, ({ value }) => normalizeSettingValue(value)).toSorted(
    (one, other) => one.length - other.length,
  );
  if (groups.length < 2) return [];
  return [
    {
      code: computeCode(setting, groups.map((group) => JSON.stringify([group[0].value, listNames(group)])).sort()),
      kind: isVersion ? "version" : "between-servers",
      setting,
      consequence: isVersion ? "failover" : (findConsequence(rules, setting) ?? "other"),
      details: groups.map((group) =>
        createMessage("verify/drift.value", { members: formatNameList(listNames(group)), value: group[0].value }),
      ),
      findings: [],
      holdings: held,
    },
  ];
}

function compareWithFiles(servers: readonly ServerSettings[], rules: SettingRules): readonly Drift[] {
  const pending = servers.flatMap((server) =>
    [...server.atRestart].flatMap(([setting, next]) => {
      const value = server.values.get(setting) ?? (rules.omitsDefaults ? defaultValue : next);
      return isSame(value, next)
        ? []
        : [{ member: server.member, kind: identifyGroup(server), facts: { setting, value, next } }];
    }),
  );
  return groupBy(pending, ({ facts }) => JSON.stringify(facts)).map((group): Drift => {
    const [{ facts }] = group;
    const kinds = new Set(group.map(({ kind }) => kind));
    const peers = servers.filter((server) => kinds.has(identifyGroup(server)));
    return {
      code: computeCode(facts, listNames(group)),
      kind: "at-restart",
      setting: facts.setting,
      consequence: findConsequence(rules, facts.setting) ?? "other",
      details: [createMessage("verify/drift.pending", { ...facts, members: formatNameList(listNames(group)) })],
      findings: [],
      holdings: listHoldings(peers, facts.setting, rules).map((one) => ({
        ...one,
        isPending: group.some(({ member }) => member === one.member),
      })),
    };
  });
}

/** Lists the differences, worst first. A successor difference joins the entry of its setting if there is one. */
export function listDrift(
  servers: readonly ServerSettings[],
  rules: SettingRules,
  successorDifferences: readonly Pick<DetectedProblem, "subject" | "facts">[],
): readonly Drift[] {
  const between = groupBy(servers, identifyGroup).flatMap((group) =>
    [...new Set(group.flatMap(({ values }) => [...values.keys()]))]
      .filter((setting) => setting !== versionSetting && rules.perRole?.test(setting) !== true)
      .flatMap((setting) => compareSetting(group, setting, rules)),
  );
  const entries = new Set([
    ...compareSetting(servers, versionSetting, rules),
    ...between,
    ...compareWithFiles(servers, rules),
  ]);
  const named = successorDifferences.map((one) => ({
    ...one,
    setting: "object" in one.subject ? one.subject.object : "",
  }));
  for (const group of groupBy(named, ({ setting }) => setting)) {
    const [{ setting }] = group;
    const findings = group.map(identifySuccessorDifference).sort();
    const same = between.find((one) => one.setting === setting);
    if (same !== undefined) entries.delete(same);
    // A difference that is not about one setting has only an internal name, so it goes by its members.
    const isSetting = same !== undefined || readSubject(group[0].facts).setting !== undefined;
    const members = group.flatMap(({ subject }) => ("member" in subject ? [subject.member] : []));
    entries.add({
      code: same?.code ?? computeCode(findings),
      kind: "between-servers",
      setting: isSetting ? setting : formatNameList([...new Set(members)]),
      consequence: findConsequence(rules, setting) === "data" ? "data" : "failover",
      details:
        same?.details ?? group.map(({ facts }) => ({ code: readFacts<ShortfallFacts>(facts).shortfall ?? "", facts })),
      findings,
      ...(same?.holdings !== undefined && { holdings: same.holdings }),
    });
  }
  const rank = ({ consequence }: Drift): number => driftConsequenceSchema.options.indexOf(consequence);
  return [...entries].sort((one, other) => rank(one) - rank(other) || one.setting.localeCompare(other.setting));
}

/** An upgrade changes dozens of defaults, which would bury the other events. */
const maxChangesPerServer = 10;

/** "Patroni 3.0.2, PostgreSQL 15" becomes "Patroni 3.0.2" while PostgreSQL does not answer, which is no change. */
function lacksOnlyProduct(one: string, other: string): boolean {
  return one.startsWith(`${other}, `) || other.startsWith(`${one}, `);
}

export function listSettingChanges(
  before: SettingValues,
  { member, values, isFromFile }: ServerSettings,
  rules: SettingRules,
): readonly Message[] {
  const rank = (setting: string): number =>
    setting === versionSetting
      ? -1
      : driftConsequenceSchema.options.indexOf(findConsequence(rules, setting) ?? "other");
  const changes = [...new Set([...before.keys(), ...values.keys()])]
    .flatMap((setting) => {
      const absent = setting !== versionSetting && (isFromFile || rules.omitsDefaults) ? defaultValue : undefined;
      const [old, value] = [before.get(setting) ?? absent, values.get(setting) ?? absent];
      if (old === undefined || value === undefined || isSame(old, value)) return [];
      return setting === versionSetting && lacksOnlyProduct(old, value) ? [] : [{ member, setting, old, value }];
    })
    .sort((one, other) => rank(one.setting) - rank(other.setting));
  const count = changes.length - maxChangesPerServer;
  return [
    ...changes.slice(0, maxChangesPerServer).map((facts) => createMessage("verify/drift.changed", facts)),
    ...(count > 0 ? [createMessage("verify/drift.changed-more", { member, count })] : []),
  ];
}
