// The recent changes of a cluster's settings: Evenkeel's own runs, and what a comparison with the last reading has found.
import { readFacts } from "../i18n/facts";
import { createMessage, type Message } from "../i18n/message";
import type { EventHistory } from "../model/history/event-history";
import type { SettingConditionFacts } from "../model/message-facts";
import type { RunRecord } from "../model/recovery";
import { groupBy } from "./lists";
import { findRecordedChange, settingConditionCodes } from "./setting-change";
import { hasRecoveryTrait } from "./traits";
import { formatNameList } from "./verdicts";

export interface SettingHistoryEntry {
  readonly atMs: number;
  readonly message: Message;
  /** Null for a change that was only noticed. */
  readonly run: RunRecord | null;
  readonly canBeUndone: boolean;
}

export const settingHistoryMs = 7 * 86_400_000;
/** The settings are read every five minutes. */
const noticedWithinMs = 6 * 60_000;

/** Newest first. */
export function listSettingHistory(
  runs: readonly RunRecord[],
  events: EventHistory["episodes"],
): readonly SettingHistoryEntry[] {
  const own = runs.filter((run) => hasRecoveryTrait(run, "changes-setting") && run.state !== "refused");
  return [...own.map((run) => describeRun(run, own)), ...listNoticed(events, own)].sort(
    (one, other) => other.atMs - one.atMs,
  );
}

/** Only the last change of a setting can be undone. An earlier one would overwrite it. */
function describeRun(run: RunRecord, runs: readonly RunRecord[]): SettingHistoryEntry {
  const { approvedAt: atMs, operator, target, state, endedAt } = run;
  const change = findRecordedChange(run);
  if (change === null)
    return { atMs, run, message: createMessage("setting/history.restarted", { operator, target }), canBeUndone: false };
  const old = [...new Set([...change.before.values()].map(({ running }) => running))].join(", ");
  const isReplaced = runs.some(
    (other) =>
      other.approvedAt > atMs &&
      other.target === target &&
      other.state !== "undone" &&
      findRecordedChange(other) !== null,
  );
  return {
    atMs,
    run,
    message: createMessage("setting/history.changed", { operator, target, old, value: change.values.join(", ") }),
    canBeUndone: !isReplaced && endedAt !== null && state !== "undone",
  };
}

function listNoticed(events: EventHistory["episodes"], runs: readonly RunRecord[]): readonly SettingHistoryEntry[] {
  const isExplained = ({ facts }: Message, atMs: number): boolean =>
    runs.some(
      ({ approvedAt, endedAt, goal }) =>
        atMs >= approvedAt &&
        atMs <= (endedAt ?? atMs) + noticedWithinMs &&
        goal.some(
          (one) =>
            one.code === settingConditionCodes.runs &&
            readFacts<SettingConditionFacts>(one.facts).setting === readFacts<SettingConditionFacts>(facts).setting,
        ),
    );
  const noticed = events.flatMap(({ told: event, fromMs }) =>
    event.kind === "configuration" && !isExplained(event.message, fromMs) ? [{ ...event, atMs: fromMs }] : [],
  );
  const identify = ({ message: { code, facts }, atMs }: (typeof noticed)[number]): string =>
    JSON.stringify([code, { ...facts, member: "" }, Math.floor(atMs / 60_000)]);
  return groupBy(noticed, identify).map((group) => {
    const [{ atMs, message }] = group;
    const member = formatNameList(group.map((one) => one.member).sort());
    return { atMs, message: { ...message, facts: { ...message.facts, member } }, run: null, canBeUndone: false };
  });
}
