import type { Finding } from "../../../contract/model/health";
import { commonConsequences, lookUpConsequences } from "../../engines/api/consequences";
import { commonFindings } from "../../engines/shared/findings";

type Code = "problem/Crashed" | "problem/DataLost" | "problem/FailoverUnfinished";

/** Creates a finding that no poll shows, with what its declaration says. */
export function createDeclaredFinding(
  code: Code,
  occurrence: Pick<Finding, "subject" | "facts" | "firstSeenAt" | "exit" | "lostAmount" | "traits">,
): Finding {
  const declared = commonFindings[code];
  if (!("level" in declared)) throw new Error(`${code} is declared without a level`);
  const { level, kind = "other", traits = [] } = declared;
  const consequences = lookUpConsequences(commonConsequences, { code, level });
  return {
    code,
    level,
    kind,
    consequences,
    ...occurrence,
    traits: [...traits, ...(occurrence.traits ?? [])],
    evidence: [],
    causedBy: null,
    explainedBy: null,
  };
}
