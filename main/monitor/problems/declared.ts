import type { Finding } from "../../../contract/model/health";
import { lookUpConsequences } from "../../engines/api/consequences";
import type { FindingProperties } from "../../engines/api/findings";
import { commonConsequences, commonFindings } from "../assess/common-findings";

type Code = "problem/Crashed" | "problem/DataLost" | "problem/FailoverUnfinished";

/** Creates a finding that no poll shows, with what its declaration says. */
export function createDeclaredFinding(
  code: Code,
  occurrence: Pick<Finding, "subject" | "facts" | "firstSeenAt" | "exit" | "lostAmount" | "traits">,
): Finding {
  const { level, kind = "other", traits = [] }: FindingProperties<unknown> = commonFindings[code];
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
