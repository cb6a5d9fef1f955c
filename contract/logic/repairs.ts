import { readFacts } from "../i18n/facts";
import { createMessage, type Message } from "../i18n/message";
import type { Assessment } from "../model/assessment";
import type { DataDifferenceFacts } from "../model/finding-facts";
import { listSuggestedActions } from "./suggested-actions";
import { dataDiffersCode } from "./verification";

export interface Repair {
  readonly member: string;
  /** Which copy is taken to be right, and what stands in the way. */
  readonly advice: readonly Message[];
  /** Null if no recovery can repair this copy now. */
  readonly plan: { readonly action: string; readonly target: string } | null;
}

/** Lists the ordinary recovery that repairs each copy that is known to differ. */
export function listRepairs({ findings, recoveries }: Pick<Assessment, "findings" | "recoveries">): readonly Repair[] {
  return findings
    .filter(({ code }) => code === dataDiffersCode)
    .map((finding) => {
      const { member = "", peers = "", odd } = readFacts<DataDifferenceFacts>(finding.facts);
      const basis = createMessage(`verify/repair.${odd === "leader" || odd === "replica" ? odd : "unknown"}`, {
        member,
        peers,
      });
      const repair = { member, plan: null };
      if (odd === "leader") return { ...repair, advice: [basis] };
      const [best] = listSuggestedActions(finding, findings, recoveries);
      if (best === undefined) return { ...repair, advice: [basis, createMessage("verify/repair.no-plan")] };
      const { action, target, objections } = best;
      if (target === null || objections.length > 0) return { ...repair, advice: [basis, ...objections] };
      return { ...repair, advice: [basis], plan: { action, target } };
    });
}
