// The stages that test a server's process, its directories and its connections.
import { getNamedMember } from "../../../../contract/i18n/facts";
import { isProved, selectBestCauses } from "../../../../contract/logic/diagnoses";
import type { CheckResult, Inquiry, InvestigatedServer } from "../../../engines/api/investigation";
import {
  checkEach,
  hasCause,
  hasProvedCause,
  mergeResults,
  selectSubject,
} from "../../../engines/shared/investigate/causes";
import { checkLinks, leadsToRunningPeer, type Link } from "../../../engines/shared/investigate/check-link";
import { checkDirectories } from "../../../engines/shared/investigate/check-paths";
import { checkServerProcess } from "../../../engines/shared/investigate/check-process";
import { explainSystemError, findAnsweredSystemError } from "../../../engines/shared/investigate/system-errors";
import { checkDisplacedServer } from "../../../engines/shared/network/port-conflict";
import { unknownErrorCode } from "./logged-errors";
import { checkOpenFiles } from "./open-files";
import { gradeFault, isAboutExit, isFailure, selectExamined } from "./scope";
import type { ExaminationFacts } from "./stage";

/** Looks for a server that is suspended, waits for a disk, or has no file left. */
export async function addProcessFaults(inquiry: Inquiry<unknown>, found: CheckResult): Promise<CheckResult> {
  if (hasProvedCause(found) || isAboutExit(inquiry)) return found;
  const { causes = [], ruledOut = [] } = await checkEach(selectExamined(inquiry), (server) =>
    checkRunningProcess(inquiry, server),
  );
  const faults = causes.map((cause) => gradeFault(inquiry, cause));
  // That a process runs is worth saying only of the server that has failed.
  const notes = isFailure(inquiry) ? ruledOut.filter(({ facts }) => isSubject(inquiry, getNamedMember(facts))) : [];
  return {
    ...found,
    causes: selectBestCauses([...faults, ...(found.causes ?? [])]),
    ruledOut: [...(found.ruledOut ?? []), ...notes],
  };
}

/** A server that cannot be read may also have lost its port to another program, or answer with an error of its host. */
export async function checkUnreadProcess(inquiry: Inquiry<unknown>): Promise<CheckResult> {
  const [server] = selectSubject(inquiry);
  if (server === undefined) return {};
  const displaced = await checkDisplacedServer(inquiry, server);
  if (hasCause(displaced)) return displaced;
  const text = findAnsweredSystemError(inquiry.finding);
  const answer = text === null ? [] : [{ member: server.member, node: server.node, at: null, text, explanation: null }];
  const cause = await explainSystemError(inquiry, server, answer);
  // The finding quotes that answer already.
  return cause === null ? checkRunningProcess(inquiry, server) : { causes: [{ ...cause, quotes: [] }] };
}

async function checkRunningProcess(inquiry: Inquiry<unknown>, server: InvestigatedServer): Promise<CheckResult> {
  if (server.pid == null) return {};
  const state = await checkServerProcess(inquiry, server, server.pid);
  return hasCause(state) ? state : mergeResults([state, await checkOpenFiles(inquiry, server)]);
}

/** Looks for a directory that cannot be written, or a connection that fails. */
export async function addObstacles(
  inquiry: Inquiry<unknown>,
  found: CheckResult,
  { links }: ExaminationFacts,
): Promise<CheckResult> {
  if (isExplained(found)) return found;
  const obstacles = await findObstacles(inquiry, links);
  if (!hasProvedCause(obstacles)) return mergeResults([found, obstacles]);
  const errors = (found.causes ?? []).filter(isProved).map((one) => ({ ...one, repair: null }));
  return mergeResults([obstacles, { ...found, causes: errors }]);
}

/** An exception that no rule knows says how a server failed, and the host may still show why. */
function isExplained({ causes = [] }: CheckResult): boolean {
  return causes.some((one) => isProved(one) && one.message.code !== unknownErrorCode);
}

async function findObstacles(inquiry: Inquiry<unknown>, links: readonly Link[]): Promise<CheckResult> {
  const servers = selectExamined(inquiry);
  const isExamined = (member: string | undefined): boolean => servers.some((one) => one.member === member);
  const needed = links
    .filter(({ from, to }) => isSubject(inquiry, from) || isSubject(inquiry, to))
    .filter(({ from, to }) => isExamined(from) || isExamined(to))
    .filter((link) => leadsToRunningPeer(inquiry, link));
  const [directories, ports] = await Promise.all([
    checkDirectories(() => servers)(inquiry),
    isAboutExit(inquiry) ? {} : checkLinks(() => needed)(inquiry),
  ]);
  const { causes = [], ...rest } = mergeResults(hasCause(directories) ? [directories] : [directories, ports]);
  return { ...rest, causes: causes.map((cause) => gradeFault(inquiry, cause)) };
}

function isSubject(inquiry: Inquiry<unknown>, member: unknown): boolean {
  return selectSubject(inquiry).some((one) => one.member === member);
}
