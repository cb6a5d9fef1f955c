// Names the error with which a Java server ended, also if no log pattern knows it.
import { explainExit, selectJvmComplaint } from "../../../../contract/logic/exit-cause";
import { getLineBody, listExceptionChain } from "../../../../contract/logic/log-entries";
import type { Cause } from "../../../../contract/model/diagnosis";
import type { LogLine } from "../../../../contract/model/logs";
import type { Check, InvestigatedServer } from "../../api/investigation";
import { checkEach, createCause, quoteLine, type ServerSelector } from "../investigate/causes";

/** How the servers and the JVM announce an error that ends the process. Any other error may have been survived. */
const fatalPattern =
  /\bFATAL |Fatal error (?:during|occurred)|fatal (?:exception|fault)|Exception in thread "main"|Uncaught exception in thread Thread\[|Exception in secureMain|Failed to start (?:secondary )?(?:namenode|journalnode)|Error starting (?:Node|Resource)Manager|RMFatalEvent|exiting abnormally|Severe unrecoverable error|Exception encountered during startup|Could not start cluster entrypoint|Terminating TaskManagerRunner|Exiting with status [1-9]/;

export function checkJavaFailure<S>(select: ServerSelector<S>): Check<S> {
  return (inquiry) =>
    checkEach(select(inquiry), async (server) => {
      const { lines } = explainExit(await inquiry.readLog(server));
      const cause = describeJvmComplaint(lines, server) ?? describeException(lines, server);
      return cause === null ? {} : { causes: [cause] };
    });
}

function describeJvmComplaint(lines: readonly LogLine[], { member }: InvestigatedServer): Cause | null {
  const error = selectJvmComplaint(lines).map(getLineBody).join(" ");
  return error === "" ? null : createCause("investigate/java-failure", { member, error });
}

function describeException(lines: readonly LogLine[], { member }: InvestigatedServer): Cause | null {
  const heading = lines.find(({ text }) => fatalPattern.test(text));
  if (heading === undefined) return null;
  const chain = listExceptionChain([heading, ...lines.slice(lines.indexOf(heading) + 1)]);
  const root = chain.at(-1) ?? heading;
  const error = getLineBody(root).replace(/^(?:Caused by:|Exception in thread "[^"]*") /, "");
  // The heading says when the server failed, and the outer exception what it was doing.
  const context = [...new Set([heading, ...chain])].filter((line) => line !== root);
  return createCause("investigate/java-failure", { member, error }, { quotes: context.map(quoteLine) });
}
