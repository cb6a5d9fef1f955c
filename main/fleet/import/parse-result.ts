import type { ImportColumn, ImportedHost, ImportProblem, ImportSheet } from "../../../contract/model/hosts";
import { createMessage, type MessageParam, type MessageCode } from "../../../contract/i18n/message";

/** A position in a file. Line numbers start at 1. */
export interface FilePosition {
  readonly file: string;
  readonly line: number | null;
}

/** The hosts and problems parsed from a file, before they are compared with the saved hosts. */
export interface ParsedHosts {
  readonly hosts: readonly ImportedHost[];
  /** The names of hosts whose entries in the file could not be parsed. */
  readonly unreadHosts: readonly string[];
  /** True if part of the file could not be read, so the list of hosts may be incomplete. */
  readonly isPartial: boolean;
  readonly unreadable: readonly ImportProblem[];
  readonly notTaken: readonly ImportProblem[];
  /** The detected columns and their meanings. Set only if the imported file is a table. */
  readonly columns?: readonly ImportColumn[];
  readonly sheets?: readonly ImportSheet[];
}

export function createImportProblem(
  { file, line }: FilePosition,
  code: MessageCode,
  params: Readonly<Record<string, MessageParam>> = {},
): ImportProblem {
  const truncateParam = (param: MessageParam): MessageParam =>
    typeof param === "string" && param.length > maxParamLength ? `${param.slice(0, maxParamLength)}…` : param;
  const shown = Object.fromEntries(Object.entries(params).map(([name, param]) => [name, truncateParam(param)]));
  return { file, line, what: createMessage(code, shown) };
}

/**
 * The maximum length of a value quoted in an import error message. Longer values are truncated, because a single line
 * can be as long as the whole file.
 */
const maxParamLength = 400;

/** Returns the result for a file from which no hosts could be read. */
export function createFailedImport(found: ImportProblem): ParsedHosts {
  return { hosts: [], unreadHosts: [], isPartial: true, unreadable: [found], notTaken: [] };
}

const maxListedNames = 5;

/** Formats a list of host names. A long list is shortened to the first few names and the total count. */
export function formatHostNames(hosts: readonly string[]): string {
  const shown = hosts.slice(0, maxListedNames).join(", ");
  return hosts.length > maxListedNames ? `${shown}, … (${hosts.length})` : shown;
}
