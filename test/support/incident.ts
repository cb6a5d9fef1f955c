import { formatMessage } from "../../contract/i18n/format-message";
import { getFindingMessage, listRootCauseFindings } from "../../contract/logic/findings";
import type { Assessment } from "../../contract/model/assessment";
import { catalogues } from "../../main/catalogue";
import type { AnyEngine } from "../../main/engines/api/engine";
import { listOfferedActions } from "./altered";
import { explainLogLine } from "./field-cases";

/** Returns what an administrator reads first: the level, the finding at the top, and the recoveries on offer. */
export function readOverview(seen: Assessment) {
  const [first] = listRootCauseFindings(seen.findings);
  const format = (part: "title" | "meaning" | "remedy"): string =>
    first === undefined
      ? ""
      : formatMessage(
          catalogues.en,
          "en",
          getFindingMessage(first, (code) => code in catalogues.en, part),
        );
  return {
    level: seen.level,
    headline: format("title"),
    meaning: format("meaning"),
    remedy: format("remedy"),
    offered: listOfferedActions(seen),
  };
}

/** Returns the explanation and the remedy that the Logs page shows for a line, or an empty string if it shows none. */
export function readLogAdvice(engine: AnyEngine, line: string): string {
  const code = explainLogLine(engine, line);
  return code === undefined
    ? ""
    : ["", ".remedy"].map((part) => formatMessage(catalogues.en, "en", { code: code + part, facts: {} })).join(" ");
}
