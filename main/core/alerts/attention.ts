import type { ClusterSummary } from "../../../contract/model/assessment";
import type { EventPayload } from "../../../contract/ipc/channels";
import { levelNow, levelOf } from "../../../contract/logic/level";
import { say } from "../../../contract/i18n/format-message";
import { sentence, type Catalogue, type Code, type Fact, type Language } from "../../../contract/i18n/message";

/**
 * Builds the count of clusters that need attention, with translated labels for display outside the window. If any
 * cluster is critical, only the critical clusters are counted.
 */
export function attentionOf(
  fleet: readonly ClusterSummary[],
  nowMs: number,
  catalogue: Catalogue,
  language: Language,
): EventPayload<"attention:changed"> {
  const tell = (code: Code, facts?: Readonly<Record<string, Fact>>): string =>
    say(catalogue, language, sentence(code, facts));
  const levels = fleet.map((one) => levelNow(one, nowMs));
  const down = levels.filter((level) => level === "critical").length;
  const look = levels.filter((level) => level !== "critical" && level !== "ok").length;
  const title = down + look > 0 ? "request/attention" : "request/attention-none";
  return {
    level: fleet.length === 0 ? "unknown" : levelOf(levels.map((level) => ({ level }))),
    count: down > 0 ? down : look,
    title: fleet.length === 0 ? tell("request/attention-empty") : tell(title, { down, look }),
    open: tell("request/attention-open"),
    quit: tell("request/attention-quit"),
  };
}
