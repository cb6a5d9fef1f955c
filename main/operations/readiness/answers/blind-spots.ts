// A failure that goes unnoticed contradicts no answer. Like those of limits, its risks are listed with the first question.
import { createMessage } from "../../../../contract/i18n/message";
import type { ReadinessFacts } from "../facts";
import { createFix, formatCommand, type FoundRisk, type Verdict } from "./parts";

export function addBlindSpots({ blindSpots = [], cluster }: ReadinessFacts, verdict: Verdict): Verdict {
  const { name } = cluster;
  const risks = blindSpots.map(({ problem, remedy }): FoundRisk => ({
    identity: ["blind-spot", remedy.code],
    level: "watch",
    problem: createMessage("readiness/risk.blind-spot"),
    reasons: [problem],
    fix: createFix(cluster, createMessage("readiness/fix.blind-spot", { name }), {
      advice: [remedy],
      command: formatCommand("readiness", name),
    }),
  }));
  return { ...verdict, risks: [...(verdict.risks ?? []), ...risks] };
}
