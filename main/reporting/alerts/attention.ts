import type { ClusterSummary } from "../../../contract/model/assessment";
import type { EventPayload } from "../../../contract/ipc/channels";
import { downgradeStaleHealthLevel, getMostSevereLevel, isStale } from "../../../contract/logic/level";
import { isStoppedOnPurpose } from "../../../contract/logic/platform";
import { formatMessage } from "../../../contract/i18n/format-message";
import {
  createMessage,
  type Catalogue,
  type MessageCode,
  type MessageParam,
  type Language,
} from "../../../contract/i18n/message";

/**
 * Counts the clusters that need attention and builds the translated labels for the tray icon. If any cluster is
 * critical, only the critical clusters are counted.
 */
export function buildTrayStatusSummary(
  fleet: readonly ClusterSummary[],
  nowMs: number,
  catalogue: Catalogue,
  language: Language,
): EventPayload<"attention:changed"> {
  const translate = (code: MessageCode, params?: Readonly<Record<string, MessageParam>>): string =>
    formatMessage(catalogue, language, createMessage(code, params));
  const stopped = fleet.filter((one) => isStoppedOnPurpose(one) && !isStale(one, nowMs));
  const levels = fleet.filter((one) => !stopped.includes(one)).map((one) => downgradeStaleHealthLevel(one, nowMs));
  const down = levels.filter((level) => level === "critical").length;
  const needAttentionCount = levels.filter((level) => level !== "critical" && level !== "ok").length;
  const calmTitle = stopped.length > 0 ? "request/attention-stopped" : "request/attention-none";
  const title = down + needAttentionCount > 0 ? "request/attention" : calmTitle;
  const counts = { down, look: needAttentionCount, stopped: stopped.length };
  return {
    level: fleet.length === 0 ? "unknown" : getMostSevereLevel([...stopped, ...levels.map((level) => ({ level }))]),
    count: down > 0 ? down : needAttentionCount,
    title: fleet.length === 0 ? translate("request/attention-empty") : translate(title, counts),
    open: translate("request/attention-open"),
    quit: translate("request/attention-quit"),
  };
}
