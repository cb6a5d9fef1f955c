// Looks in the log of a process that a server has started for a job, such as an executor or a container.
import { readFacts } from "../../../../contract/i18n/facts";
import type { Quote } from "../../../../contract/model/diagnosis";
import type { UnreadLogFacts } from "../../../../contract/model/message-facts";
import type { Command } from "../../../remote/ssh/access";
import { loadScript } from "../../../remote/ssh/script";
import type { CheckResult, Inquiry, InvestigatedServer } from "../../api/investigation";
import { buildHostOrContainerCommand, findContainer } from "../control/container";
import { parseServiceControl } from "../control/service-control";
import { reduceJobError } from "../logs/stack-trace";
import { checkLog, type LogCheck } from "./check-logs";

export interface JobLog {
  /** A directory of the server, as it sees it. */
  readonly root: string;
  /** The directories below it. They come from a server's response, so anything but a plain ID is refused. */
  readonly ids: readonly string[];
  /** A shell pattern, which must be a constant. The newest match is read. */
  readonly file: string;
}

const script = loadScript(new URL("./read-job-log.sh", import.meta.url));

export function isPlainId(id: string): boolean {
  return /^\w[\w-]{0,200}$/.test(id);
}

/** A job can put a link to any file in place of its log, so the log is read with the server's rights, or the login's. */
export async function checkJobLog<S>(
  inquiry: Inquiry<S>,
  server: InvestigatedServer,
  { root, ids, file }: JobLog,
  check: LogCheck<S>,
): Promise<CheckResult> {
  if (!server.isReachable || !root.startsWith("/") || !ids.every(isPlainId)) return {};
  const control = parseServiceControl(server.control);
  const argv = ["/bin/sh", "-c", script, "sh", [root, ...ids].join("/"), file] as const;
  const read = (command: Command): Promise<CheckResult> =>
    checkLog(inquiry, server, { ...check, isLoggedOnce: true }, { kind: "command", command });

  const asServer = await read(buildHostOrContainerCommand(control, server.account, argv, "running"));
  const lacksSudo =
    findContainer(control) === null &&
    asServer.unread?.some(({ facts }) => readFacts<UnreadLogFacts>(facts).failure === "investigate/no-sudo");
  const { causes = [], lastErrors = [], unread = [] } = lacksSudo === true ? await read({ argv }) : asServer;
  return {
    causes: causes.map((cause) => ({ ...cause, quotes: cause.quotes.map(cleanQuote) })),
    lastErrors: lastErrors.map(cleanQuote),
    unread,
  };
}

function cleanQuote(quote: Quote): Quote {
  return { ...quote, text: reduceJobError(quote.text) };
}
