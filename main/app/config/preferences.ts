// The sections `preferences` and `thresholds`.
import { formatLimits, parseLimits } from "../../../contract/logic/thresholds";
import { environments } from "../../../contract/model/choices";
import { defaultPreferences, type Preferences } from "../../../contract/model/preferences";
import { thresholdNames } from "../../../contract/model/thresholds";
import { requireLimits } from "../../fleet/inventory/thresholds";
import { listValueItem, type Item, type RequestBuilder } from "./item";
import type { Config } from "./schema";

const formatMinute = (minute: number): string => new Date(minute * 60_000).toISOString().slice(11, 16);
const parseMinute = (time: string): number => Date.parse(`1970-01-01T${time}Z`) / 60_000;

export function describePreferences(saved: Preferences): Config["preferences"] {
  const { readOnly, readOnlyEnvironments = [], automaticOff, cycleSeconds, quietHours, language } = saved;
  return {
    ...(readOnly && { "read-only": true }),
    "read-only-environments": environments.filter((one) => readOnlyEnvironments.includes(one)),
    ...(automaticOff === true && { automatic: false }),
    ...(cycleSeconds !== defaultPreferences.cycleSeconds && { "poll-seconds": cycleSeconds }),
    "quiet-hours": quietHours && [quietHours.fromMinute, quietHours.untilMinute].map(formatMinute).join("-"),
    ...(language !== defaultPreferences.language && { language }),
  };
}

function writePreferences(change: Partial<Preferences>): RequestBuilder {
  return ({ preferences }) => ["preferences:write", { ...preferences, ...change }];
}

/** `22:00-07:00` */
function parseQuietHours(text: string | null): Preferences["quietHours"] {
  return text === null
    ? undefined
    : { fromMinute: parseMinute(text.slice(0, 5)), untilMinute: parseMinute(text.slice(6)) };
}

export function listPreferenceItems(given: Config["preferences"]): Item[] {
  const { cycleSeconds, language } = defaultPreferences;
  const readOnlyEnvironments = (given?.["read-only-environments"] ?? []).flatMap((environment) =>
    listValueItem(["preferences", "read-only-environments", environment], { value: true }, (isOn) => () => [
      "read-only:set-environment",
      { environment, isOn: isOn ?? false },
    ]),
  );
  return [
    ...listValueItem(["preferences", "read-only"], { value: given?.["read-only"], byDefault: false }, (isOn) =>
      writePreferences({ readOnly: isOn === true }),
    ),
    ...readOnlyEnvironments,
    ...listValueItem(["preferences", "automatic"], { value: given?.automatic, byDefault: true }, (isOn) =>
      writePreferences({ automaticOff: isOn === false }),
    ),
    ...listValueItem(
      ["preferences", "poll-seconds"],
      { value: given?.["poll-seconds"], byDefault: cycleSeconds },
      (seconds) => writePreferences({ cycleSeconds: seconds ?? cycleSeconds }),
    ),
    ...listValueItem(["preferences", "quiet-hours"], { value: given?.["quiet-hours"] }, (text) =>
      writePreferences({ quietHours: parseQuietHours(text) }),
    ),
    ...listValueItem(["preferences", "language"], { value: given?.language, byDefault: language }, (chosen) =>
      writePreferences({ language: chosen ?? language }),
    ),
  ];
}

export function describeThresholds({ thresholds = [] }: Preferences, clusterId: string | null): Config["thresholds"] {
  const own = thresholds.filter((one) => one.clusterId === clusterId);
  return Object.fromEntries(
    thresholdNames.flatMap((name) =>
      own.filter((one) => one.name === name).map(({ limits }) => [name, formatLimits(name, limits)]),
    ),
  );
}

/** `cluster` is null for the thresholds of all clusters. */
export function listThresholdItems(given: Config["thresholds"], cluster: string | null): Item[] {
  return thresholdNames.flatMap((name) => {
    const text = given?.[name];
    if (text === undefined) return [];
    const path = [...(cluster === null ? [] : ["clusters", cluster]), "thresholds", name];
    const value = formatLimits(name, parseLimits(name, text) ?? []);
    return listValueItem(
      path,
      { value, check: () => void requireLimits(name, text) },
      (limits) =>
        ({ getClusterId }) => [
          "thresholds:write",
          { name, limits, clusterId: cluster === null ? null : getClusterId(cluster) },
        ],
    );
  });
}
