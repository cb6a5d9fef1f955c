import { getFindingMessage, listRootCauseFindings } from "../../../contract/logic/findings";
import type { Assessment } from "../../../contract/model/assessment";
import type { HealthLevel } from "../../../contract/model/health";
import type { CommandOutput } from "./context";
import { addTranslatedText, isKnownMessageCode } from "./output";

/** Lists what an operator should know before relying on a failover: an outage, and whatever a successor lacks. */
export function describeSafetyFindings(
  output: CommandOutput,
  { findings }: Assessment,
): readonly { readonly code: string; readonly level: HealthLevel; readonly text: string }[] {
  return listRootCauseFindings(findings)
    .filter(({ code, level }) => level === "critical" || code.startsWith("safety/"))
    .map((one) => ({
      ...addTranslatedText(output, getFindingMessage(one, isKnownMessageCode)),
      code: one.code,
      level: one.level,
    }));
}
