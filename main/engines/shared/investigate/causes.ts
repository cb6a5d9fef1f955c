// Building blocks for checks.
import { createMessage, type MessageCode, type MessageParam } from "../../../../contract/i18n/message";
import { isProved } from "../../../../contract/logic/diagnoses";
import type { Cause, Quote } from "../../../../contract/model/diagnosis";
import type { LogLine } from "../../../../contract/model/logs";
import type { CheckResult, Inquiry, InvestigatedServer } from "../../api/investigation";

export type Facts = Readonly<Record<string, MessageParam>>;

export const fullHeapPattern = /OutOfMemoryError: (?:Java heap space|GC overhead limit)/;

/** Creates a cause whose repair is the message `<code>.remedy`, unless `rest` gives another. */
export function createCause(code: MessageCode, facts: Facts, rest: Partial<Cause> = {}): Cause {
  const repair = { code: `${code}.remedy`, facts: { ...facts } };
  return { message: createMessage(code, facts), repair, quotes: [], commands: [], ...rest };
}

export function quoteLine({ member, at, text }: LogLine): Quote {
  return { member, at, text };
}

export function mergeResults(results: readonly CheckResult[]): CheckResult {
  const diskUsage = results.find((one) => one.diskUsage !== undefined)?.diskUsage;
  return {
    causes: results.flatMap(({ causes = [] }) => causes),
    ruledOut: results.flatMap(({ ruledOut = [] }) => ruledOut),
    unread: results.flatMap(({ unread = [] }) => unread),
    lastErrors: results.flatMap(({ lastErrors = [] }) => lastErrors),
    ...(diskUsage && { diskUsage }),
  };
}

export function hasCause({ causes = [] }: CheckResult): boolean {
  return causes.length > 0;
}

export function hasProvedCause({ causes = [] }: CheckResult): boolean {
  return causes.some(isProved);
}

/** Such a cause names no file, port or process. */
export function isReadFromError({ message: { facts } }: Cause): boolean {
  return Object.keys(facts).every((name) => ["member", "node", "error"].includes(name));
}

export type ServerSelector<S> = (inquiry: Inquiry<S>) => readonly InvestigatedServer[];

/** A fault that many servers share shows on the first few as well. */
export const maxServersPerCheck = 5;

/** Selects the server that the finding is about. For a finding about the whole cluster, it selects all, leaders first. */
export function selectSubject({ finding: { subject }, servers }: Inquiry<unknown>): readonly InvestigatedServer[] {
  if (subject.kind === "cluster") return servers.toSorted((one, other) => Number(other.leads) - Number(one.leads));
  if (subject.kind === "node") return servers.filter(({ node }) => node === subject.node);
  return servers.filter(({ member }) => member === subject.member);
}

export function selectLeaders({ servers }: Inquiry<unknown>): readonly InvestigatedServer[] {
  return servers.filter(({ leads }) => leads);
}

/** Selects the servers that one of the finding's facts names, as in `p2, p3`. */
export function selectNamedIn(fact: string): ServerSelector<unknown> {
  return ({ finding, servers }) => {
    const names = String(finding.facts[fact] ?? "").split(", ");
    return servers.filter(({ member }) => names.includes(member));
  };
}

/** Runs a check on the first few of the servers whose hosts can be reached. */
export async function checkEach(
  servers: readonly InvestigatedServer[],
  check: (server: InvestigatedServer) => Promise<CheckResult>,
): Promise<CheckResult> {
  return mergeResults(
    await Promise.all(
      servers
        .filter(({ isReachable }) => isReachable)
        .slice(0, maxServersPerCheck)
        .map(check),
    ),
  );
}
