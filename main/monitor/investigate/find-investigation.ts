import type { FindingKind, Finding } from "../../../contract/model/health";
import { collectInvestigations } from "../../engines/api/findings";
import type { Investigation, InvestigationTable } from "../../engines/api/investigation";
import { checkExit } from "../../engines/shared/investigate/check-exit";
import { checkLogs } from "../../engines/shared/investigate/check-logs";
import { commonFindings } from "../assess/common-findings";

/** A server that runs out of heap or descriptors stays up, and answers nothing. */
const exhaustionPattern = /lang\.OutOfMemoryError|too many open files|no space left on device/i;

const defaultsByKind: Partial<Record<FindingKind, Investigation<unknown>>> = {
  stopped: [checkExit()],
  "start-failure": [checkExit()],
  unresponsive: [checkLogs({ failure: exhaustionPattern })],
};

const commonInvestigations = collectInvestigations<unknown>(commonFindings);

export function findInvestigation<S>(
  table: InvestigationTable<S>,
  { code, kind = "other" }: Pick<Finding, "code" | "kind">,
): Investigation<S> | undefined {
  return table[code] ?? commonInvestigations[code] ?? defaultsByKind[kind];
}
