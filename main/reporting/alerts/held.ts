// Remembers what a mute or quiet hours keep from a channel, so that the channel also hears of what has ended meanwhile.
import { createMessage, type Message } from "../../../contract/i18n/message";
import { compareSeverity } from "../../../contract/logic/level";
import { quoteShellArgs } from "../../remote/ssh/quote";
import type { AlertBasis } from "./confirm";
import { heldAlertSchema, type Alert, type HeldAlert } from "./state";

export const missedAlertsCode = "alerts/Missed";

/** Of a longer list, the gravest are kept. The incidents have all of them. */
const maxHeldAlerts = 200;
const maxQuotedAlerts = 10;

/** `held` and the result belong to one cluster and channel. An alert that recurs is listed once, with its first start. */
export function addHeldAlerts(
  held: readonly HeldAlert[],
  alerts: readonly Alert[],
  context: Pick<HeldAlert, "channel" | "unreachableNodes">,
): HeldAlert[] {
  const added = alerts
    .filter(({ key }) => !held.some((one) => one.key === key))
    .map((alert) => heldAlertSchema.parse({ ...alert, ...context }));
  return [...held, ...added].toSorted((one, other) => compareSeverity(one.level, other.level)).slice(0, maxHeldAlerts);
}

/** Sums up the alerts that ended before they could be sent. They are over, so the summary never pages. */
export function describeMissedAlerts(missed: readonly HeldAlert[], basis: AlertBasis): Alert {
  const { cluster, assessment, translator } = basis;
  const isGrave = missed.some(({ level }) => level === "critical" || level === "degraded");
  const quoted = missed.slice(0, maxQuotedAlerts).toSorted((one, other) => one.startedAt - other.startedAt);
  const restCount = missed.length - quoted.length;
  const sentences: readonly Message[] = [
    ...quoted.map(({ title, startedAt }) => createMessage("alerts/missed.item", { title, at: startedAt })),
    ...(restCount > 0 ? [createMessage("alerts/missed.more", { count: restCount })] : []),
    createMessage("alerts/missed.next", { command: quoteShellArgs(["evenkeel", "incidents", cluster.name]) }),
  ];
  return {
    key: JSON.stringify([cluster.clusterId, missedAlertsCode, missed[0]?.channel, assessment.takenAt]),
    clusterId: cluster.clusterId,
    cluster: cluster.name,
    engine: cluster.engine,
    environment: cluster.environment ?? null,
    code: missedAlertsCode,
    subject: "",
    level: isGrave ? "degraded" : "watch",
    title: translator.format(createMessage(missedAlertsCode, { count: missed.length })),
    remedy: sentences.map((one) => translator.format(one)).join(" "),
    startedAt: assessment.takenAt,
    incident: String(assessment.takenAt),
  };
}
