import type { Finding, FindingKind } from "../../../../contract/model/health";
import { collectInvestigations } from "../../api/findings";
import type { Investigation, InvestigationTable } from "../../api/investigation";
import { commonFindings } from "../findings";
import { checkExit } from "./check-exit";
import { checkLogs } from "./check-logs";

/** A server that runs out of heap or descriptors stays up, and answers nothing. */
const exhaustionPattern = /lang\.OutOfMemoryError|too many open files|no space left on device/i;

const defaultsByKind: Partial<Record<FindingKind, Investigation<unknown>>> = {
  stopped: [checkExit()],
  "start-failure": [checkExit()],
  unresponsive: [checkLogs({ failure: exhaustionPattern })],
};

const commonInvestigations = collectInvestigations(commonFindings);

export function findInvestigation<S>(
  table: InvestigationTable<S>,
  { code, kind = "other" }: Pick<Finding, "code" | "kind">,
): Investigation<S> | undefined {
  return table[code] ?? commonInvestigations[code] ?? defaultsByKind[kind];
}
