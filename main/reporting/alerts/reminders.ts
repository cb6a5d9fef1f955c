// Alerts that do not come from a finding. They are repeated for as long as they need a person.
import type { Message } from "../../../contract/i18n/message";
import type { AlertChannel } from "../../../contract/model/alerts";
import { alertLevels } from "../../../contract/model/choices";
import type { Cluster } from "../../../contract/model/inventory";
import { enqueueAlertEvent } from "./queue";
import { type ActiveAlert, type Alert, type AlertEvent, type AlertState, createAlertEvent } from "./state";
import type { AlertTranslator } from "./text";
import { isClusterInChannelScope } from "./channels";

export interface Concern {
  /** Empty if the concern is about Evenkeel itself. */
  readonly clusterId: string;
  readonly subject: string;
  readonly level: Alert["level"];
  /** The code of the first message is the alert's code. */
  readonly messages: readonly Message[];
  readonly remedy?: readonly Message[];
  /** How long the concern must last before it is sent. */
  readonly afterMs?: number;
  /** Goes only to PagerDuty, where the usual announcement notifies nobody. */
  readonly isCountdown?: true;
  /** The channel that the concern is about. */
  readonly skippedChannel?: string;
  /** The codes of milder alerts that stay open, without reminders, for as long as this concern lasts. */
  readonly hiddenCodes?: readonly string[];
}

export interface ReminderInput {
  readonly concerns: readonly (Concern & { readonly sinceMs: number })[];
  readonly clusters: readonly Cluster[];
  readonly channels: readonly AlertChannel[];
  readonly isMuted: (clusterId: string) => boolean;
  readonly translator: AlertTranslator;
  readonly nowMs: number;
}

const remindEveryMs = 30 * 60_000;

export function getConcernKey({ clusterId, messages, subject }: Concern): string {
  return JSON.stringify([clusterId, messages[0]?.code, subject]);
}

function isForChannel(concern: Concern, cluster: Cluster | undefined, channel: AlertChannel): boolean {
  if (channel.name === concern.skippedChannel) return false;
  if (concern.isCountdown && channel.kind !== "pagerduty") return false;
  if (cluster !== undefined) return isClusterInChannelScope(channel, cluster);
  return alertLevels.indexOf(concern.level) <= alertLevels.indexOf(channel.minLevel);
}

export function updateReminders(state: AlertState, input: ReminderInput): AlertState {
  const { concerns, clusters, translator, nowMs } = input;
  const known = state.active.filter(({ remindedAt }) => remindedAt !== undefined);
  if (known.length + concerns.length === 0) return state;
  let next = state;
  const emit = (alert: ActiveAlert, type: AlertEvent["type"]): void => {
    for (const channel of alert.channels) next = enqueueAlertEvent(next, channel, createAlertEvent(alert, type, nowMs));
  };
  const format = (messages: readonly Message[] = []): string => messages.map((one) => translator.format(one)).join(" ");
  const lasting = concerns.flatMap((concern): readonly ActiveAlert[] => {
    const { clusterId, subject, level, messages, sinceMs, afterMs = 0 } = concern;
    const key = getConcernKey(concern);
    const before = known.find((one) => one.key === key);
    if (
      before !== undefined &&
      (input.isMuted(clusterId) || Math.abs(nowMs - (before.remindedAt ?? 0)) < remindEveryMs)
    )
      return [before];
    const cluster = clusters.find((one) => one.clusterId === clusterId);
    const channels = input.channels.filter((one) => isForChannel(concern, cluster, one)).map(({ name }) => name);
    if (channels.length === 0 || (before === undefined && nowMs - sinceMs < afterMs)) return [];
    const code = messages[0]?.code ?? "";
    const alert = {
      ...{ key, clusterId, code, subject, level, channels, unreachableNodes: [], clearPolls: 0, remindedAt: nowMs },
      ...{ cluster: cluster?.name ?? "", engine: cluster?.engine ?? "", environment: cluster?.environment ?? null },
      title: format(messages),
      remedy: format(concern.remedy),
      startedAt: before?.startedAt ?? sinceMs,
      incident: `${code}/${subject}`,
    };
    emit(alert, "firing");
    return [alert];
  });
  const unlisted = known.filter((alert) => !lasting.some(({ key }) => key === alert.key));
  const hidden = unlisted.filter(({ code }) => concerns.some(({ hiddenCodes }) => hiddenCodes?.includes(code)));
  for (const alert of unlisted) if (!hidden.includes(alert)) emit(alert, "resolved");
  const active = [...state.active.filter((alert) => !known.includes(alert)), ...hidden, ...lasting];
  return { ...next, active: active.sort((one, other) => one.key.localeCompare(other.key)) };
}
