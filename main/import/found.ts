import type { ImportColumn, ImportedHost, ImportProblem } from "../../contract/model/hosts";
import { sentence, type Fact, type Code } from "../../contract/i18n/message";

/** A position in a file. Line numbers start at 1. */
export interface Position {
  readonly file: string;
  readonly line: number | null;
}

/** The hosts and problems parsed from a file, before they are compared with the saved hosts. */
export interface FoundHosts {
  readonly hosts: readonly ImportedHost[];
  /** The names of hosts whose entries in the file could not be parsed. */
  readonly unreadHosts: readonly string[];
  /** True if part of the file could not be read, so the list of hosts may be incomplete. */
  readonly isPartial: boolean;
  readonly unreadable: readonly ImportProblem[];
  readonly notTaken: readonly ImportProblem[];
  /** Set only if the file is a table. */
  readonly columns?: readonly ImportColumn[];
}

export function problem(
  { file, line }: Position,
  code: Code,
  facts: Readonly<Record<string, Fact>> = {},
): ImportProblem {
  const short = (fact: Fact): Fact =>
    typeof fact === "string" && fact.length > longestFact ? `${fact.slice(0, longestFact)}…` : fact;
  const shown = Object.fromEntries(Object.entries(facts).map(([name, fact]) => [name, short(fact)]));
  return { file, line, what: sentence(code, shown) };
}

/** Message parameters are truncated to this length, because a single line can be as long as the whole file. */
const longestFact = 400;

/** Returns the result for a file from which no hosts could be read. */
export function nothingRead(found: ImportProblem): FoundHosts {
  return { hosts: [], unreadHosts: [], isPartial: true, unreadable: [found], notTaken: [] };
}

const mostNames = 5;

/** Formats a list of host names. A long list is shortened to the first few names and the total count. */
export function namesOf(hosts: readonly string[]): string {
  const shown = hosts.slice(0, mostNames).join(", ");
  return hosts.length > mostNames ? `${shown}, … (${hosts.length})` : shown;
}
