import type { Finding } from "../../../contract/model/health";
import { collectInvestigations } from "../../engines/api/findings";
import type { Check, Investigation, InvestigationTable } from "../../engines/api/investigation";
import { checkExit } from "../../engines/shared/investigate/check-exit";
import { checkLogs } from "../../engines/shared/investigate/check-logs";
import { commonFindings } from "../assess/common-findings";

/** A server that runs out of heap or descriptors stays up, and answers nothing. */
const exhaustionPattern = /lang\.OutOfMemoryError|too many open files|no space left on device/i;

const commonInvestigations = collectInvestigations<unknown>(commonFindings);

interface EngineChecks<S> {
  readonly investigations?: InvestigationTable<S>;
  readonly exitChecks?: readonly Check<S>[];
}

/** A finding that declares no checks gets those of its kind, if that is about a server's process. */
export function findInvestigation<S>(
  { investigations = {}, exitChecks = [checkExit()] }: EngineChecks<S>,
  { code, kind }: Pick<Finding, "code" | "kind">,
): Investigation<S> | undefined {
  const declared = investigations[code] ?? commonInvestigations[code];
  if (declared !== undefined) return declared;
  if (kind === "stopped" || kind === "start-failure") return exitChecks;
  return kind === "unresponsive" ? [checkLogs({ failure: exhaustionPattern })] : undefined;
}
