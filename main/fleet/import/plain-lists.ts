// Parsers for host lists without columns: pssh and pdsh lists, /etc/hosts, and ClusterShell group files.
import { isIP } from "node:net";
import type { ImportedHost, ImportProblem } from "../../../contract/model/hosts";
import { isHostAddress, parseSshAddress } from "./address";
import { buildValidatedSshLogin } from "./ansible/hosts";
import { createFailedImport, createImportProblem, type ParsedHosts, type FilePosition } from "./parse-result";
import { exceedsRangeLimit, expandNodeSet, maxNames, splitNodeSets } from "./node-set";
import { maskPasswordInAddress } from "./tables/secret-cells";
import { collectHostsFromRows, maxHostRows, rowLimit, type ParsedHostRow } from "./tables/table-hosts";
import { ImportLimitError, limitMatches } from "./budget";

const maxEntries = 2 * maxHostRows;
const entryLimit = { of: "entries", most: maxEntries } as const;
const contentLinePattern = /^[ \t]*[^\s#;]/gm;

export interface NumberedLine {
  readonly text: string;
  readonly number: number;
}

/** Returns the non-empty lines, with comments removed. */
export function listContentLines(text: string): readonly NumberedLine[] {
  return text
    .split(/\r\n|[\r\n]/)
    .map((line, index) => ({ text: (line.split("#", 1)[0] ?? "").trim(), number: index + 1 }))
    .filter((line) => line.text !== "" && !line.text.startsWith(";"));
}

function readEntry(written: string, at: FilePosition): ParsedHostRow {
  const address = parseSshAddress(written);
  const login = address && buildValidatedSshLogin({ ...address, identityFile: null, jump: null });
  if (login === null)
    return {
      at,
      name: "",
      problem: createImportProblem(at, "import/address-invalid", { address: maskPasswordInAddress(written) }),
    };
  return { at, name: login.host, host: { name: login.host, login, groups: [], source: at.file } };
}

/**
 * Returns a function that expands host ranges such as `db[01-03]`. The function limits the total number of hosts,
 * because one short line can expand to thousands.
 */
function createExpander(): (sets: readonly string[], at: FilePosition) => readonly ParsedHostRow[] {
  let count = 0;
  return (sets, at) => {
    if (sets.length > maxEntries) throw new ImportLimitError(entryLimit, at);
    return sets.flatMap((set) => {
      const names = expandNodeSet(set);
      count += names?.length ?? 1;
      if (count > maxEntries) throw new ImportLimitError(entryLimit, at);
      if (names === null && exceedsRangeLimit(set))
        return [{ at, name: "", problem: createImportProblem(at, "import/too-wide-range", { set, most: maxNames }) }];
      return (names ?? [set]).map((name) => readEntry(name, at));
    });
  };
}

/** Returns true if the text starts like a JSON array, and not like an INI section or an IPv6 address in brackets. */
export function isJsonArray(text: string): boolean {
  return /^\s*\[\s*["{[\]]/.test(text);
}

/** Returns the strings of a JSON array with their line numbers, or null if the text is anything else. */
function listJsonEntries(text: string): readonly NumberedLine[] | null {
  let entries: unknown;
  try {
    entries = JSON.parse(text);
  } catch (error) {
    if (error instanceof SyntaxError) return null;
    throw error;
  }
  if (!Array.isArray(entries) || !entries.every((entry) => typeof entry === "string")) return null;
  // A JSON string cannot span lines, so each line can be searched separately.
  const numbers = text
    .split(/\r\n|[\r\n]/)
    .flatMap((line, index) => (line.replace(/\\./g, "").match(/"[^"]*"/g) ?? []).map(() => index + 1));
  return entries.map((entry, at) => ({ text: entry.trim(), number: numbers[at] ?? 1 }));
}

export const sshCommandPattern = /^ssh(?:pass)?\s+\S/;

/** Reads `ssh [-p PORT] [USER@]HOST [-p PORT]`. Any other option may change the route, and sshpass has a password. */
function readSshCommand(line: string, at: FilePosition): ParsedHostRow {
  const [, before, target, after] = /^ssh(?:\s+-p\s*(\d+))?\s+([^\s-]\S*)(?:\s+-p\s*(\d+))?$/.exec(line) ?? [];
  if (target === undefined) return { at, name: "", problem: createImportProblem(at, "import/ssh-command") };
  const port = before ?? after;
  return readEntry(port === undefined ? target : `${target.replace(/[^@]*:.*:.*/, "[$&]")}:${port}`, at);
}

/** Matches pssh's older format, `host:port user`. Without the port, the two words are read as two hosts. */
export const psshLinePattern = /^([^\s@,;]+:\d+)\s+([A-Za-z_][\w-]*)$/;

/**
 * Reads a list with one or more entries per line, such as `ops@db01:2222` or `db[01-03],web1`, or a JSON array of such
 * entries. Exact duplicates are ignored.
 */
export function readHostList(text: string, file: string): ParsedHosts {
  const expand = createExpander();
  limitMatches(text, isJsonArray(text) ? /"\s*[,\]]/g : contentLinePattern, entryLimit);
  const lines = isJsonArray(text) ? listJsonEntries(text) : listContentLines(text);
  if (lines === null) return createFailedImport(createImportProblem({ file, line: null }, "import/json-array"));
  // If any line has the form `host:port user`, read every two-word line in the file as a host and a user.
  const pattern = lines.some((line) => psshLinePattern.test(line.text))
    ? /^([^\s@,;]+)\s+([A-Za-z_][\w-]*)$/
    : psshLinePattern;
  const rows = lines.flatMap((line) => {
    if (sshCommandPattern.test(line.text)) return [readSshCommand(line.text, { file, line: line.number })];
    const [, address, user] = pattern.exec(line.text) ?? [];
    return expand(user === undefined ? splitNodeSets(line.text) : [`${user}@${address}`], { file, line: line.number });
  });
  return collectHostsFromRows([
    ...new Map(rows.map((row) => [JSON.stringify("host" in row ? row.host : row), row])).values(),
  ]);
}

/**
 * Reads /etc/hosts, using the first name on each line. Loopback, multicast and blocklist entries are skipped. If a name
 * is repeated, the first line wins, as in the resolver.
 */
export function readEtcHosts(text: string, file: string): ParsedHosts {
  limitMatches(text, contentLinePattern, rowLimit);
  const lines = listContentLines(text);
  const hosts = new Map<string, ImportedHost>();
  const unreadable: ImportProblem[] = [];
  for (const line of lines) {
    const [host = "", name = ""] = line.text.split(/\s+/);
    if (/^(?:127\.|0\.0\.0\.0$|255\.255\.255\.255$|::1?$|f[ef]\w\w:)/i.test(host)) continue;
    if (isIP(host) === 0 || !isHostAddress(name))
      unreadable.push(createImportProblem({ file, line: line.number }, "import/etc-hosts-line"));
    else if (!hosts.has(name)) hosts.set(name, { name, login: { host }, groups: [], source: file });
  }
  return { hosts: [...hosts.values()], unreadHosts: [], isPartial: unreadable.length > 0, unreadable, notTaken: [] };
}

/** Reads a ClusterShell group file with lines such as `db: db[01-03]`. `@other` includes the hosts of another group. */
export function readClusterShellGroups(text: string, file: string): ParsedHosts {
  limitMatches(text, contentLinePattern, entryLimit);
  const expand = createExpander();
  const unreadable: ImportProblem[] = [];
  const definitions = new Map<string, { readonly sets: string[]; readonly at: FilePosition }>();
  for (const line of listContentLines(text)) {
    const at = { file, line: line.number };
    const [, group, sets = ""] = /^([\w.-]+):(.*)$/.exec(line.text) ?? [];
    if (group === undefined || /[!&^]/.test(sets)) unreadable.push(createImportProblem(at, "import/clush-line"));
    else {
      // Merge repeated definitions of a group and strip the quotes around its node list. Both occur in ClusterShell's
      // groups.yaml.
      const known = definitions.get(group) ?? { sets: [], at };
      for (const set of splitNodeSets(sets.trim().replace(/^(["'])(.*)\1$/, "$2"))) known.sets.push(set);
      definitions.set(group, known);
    }
  }
  const hosts = new Map<string, ImportedHost>();
  for (const group of definitions.keys()) {
    // Collect this group and every group that it references with `@`. The Set visits each group once, so circular
    // references cannot cause an endless loop.
    const included = new Set([group]);
    for (const name of included) {
      const { sets = [], at = { file, line: null } } = definitions.get(name) ?? {};
      const report = (found: ImportProblem): void => void (name === group && unreadable.push(found));
      for (const reference of sets.filter((set) => set.startsWith("@")))
        if (definitions.has(reference.slice(1))) included.add(reference.slice(1));
        else report(createImportProblem(at, "import/clush-group-unknown", { group: reference }));
      for (const row of expand(
        sets.filter((set) => !set.startsWith("@")),
        at,
      ))
        if ("problem" in row) report(row.problem);
        else
          hosts.set(row.name, {
            ...row.host,
            groups: [...new Set([...(hosts.get(row.name)?.groups ?? []), group])].sort(),
          });
    }
  }
  return { hosts: [...hosts.values()], unreadHosts: [], isPartial: unreadable.length > 0, unreadable, notTaken: [] };
}
