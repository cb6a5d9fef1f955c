// Reads the files that a daemon loads when it starts: first its site files, and then the files that those name.
import { createMessage } from "../../../../../contract/i18n/message";
import { ValueUnavailableError, type Probe, type Reading } from "../../../../remote/probe/probe";
import { quoteShellArgs } from "../../../../remote/ssh/quote";
import type { PlanLookup } from "../../../api/recovery";
import { buildHostOrContainerCommand, findContainer } from "../../control/container";
import { parseServiceControl } from "../../control/service-control";
import { getDaemonAccount } from "../account";
import type { HadoopCliConfig } from "../command-line";
import { equalsIgnoreCase, parseHadoopConfiguration, type HadoopConfiguration } from "../configuration";
import type { HadoopEngine } from "../messages";
import { buildSiteXmlFilterScript } from "../site-filter";
import { parseSyntaxFaults, type SyntaxFault } from "../site-syntax";

export interface NamedFile {
  /** A `library` file belongs to another part of Hadoop, and is loaded if that part is on the class path. */
  readonly role: "keytab" | "include" | "exclude" | "policy" | "queues" | "allocations" | "resources" | "library";
  readonly path: string;
}

/** What one kind of daemon loads. */
export interface StartFileSpec {
  readonly engine: HadoopEngine;
  /** Shell patterns for the properties to read. None may match a secret. */
  readonly patterns: readonly string[];
  /** The properties without which the daemon exits, and those that it parses as integers. */
  readonly required: readonly string[];
  readonly integers: readonly string[];
  /** The properties that can name the keytab, the most specific first. */
  readonly keytabSettings: readonly string[];
  listOwnFiles(site: HadoopConfiguration): readonly NamedFile[];
}

export interface FileContent {
  readonly state: "read" | "absent" | "unread";
  readonly syntaxFaults: readonly SyntaxFault[];
  readonly configuration: HadoopConfiguration;
  /** The whole text of a host list or an allocation file. */
  readonly text: string;
}

export interface StartFileProbes {
  readonly siteFiles?: Probe<FileContent>;
  readonly namedFiles?: Probe<ReadonlyMap<string, FileContent>>;
}

interface StartFileReadings {
  readonly siteFiles?: Reading<FileContent> | null | undefined;
  readonly namedFiles?: Reading<ReadonlyMap<string, FileContent>> | null | undefined;
}

export interface StartFiles {
  readonly spec: StartFileSpec;
  readonly site: FileContent;
  readonly named: readonly (NamedFile & FileContent)[];
  readonly evidence: readonly string[];
}

/** The shell parses slowly, and the host's other probes wait for it. Larger files are read only for a plan. */
const maxPolledCharacters = 250_000;

export function listSiteFilePaths(engine: HadoopEngine, { settings }: HadoopCliConfig): readonly string[] {
  return ["core", engine].map((name) => `${settings.configurationDirectory}/${name}-site.xml`);
}

function buildSiteScript(spec: StartFileSpec, config: HadoopCliConfig, maxCharacters?: number): string {
  const patterns = [
    "hadoop.security.authentication",
    "hadoop.security.authorization",
    ...spec.patterns,
    ...[...spec.required, ...spec.integers, ...spec.keytabSettings].map((name) => quoteShellArgs([name])),
  ];
  return `${buildSiteXmlFilterScript(patterns, maxCharacters)}
if [ -x ${quoteShellArgs([config.settings.configurationDirectory])} ]; then
  hx_read "" ${quoteShellArgs(listSiteFilePaths(spec.engine, config))}; echo end
fi`;
}

/** A path that is relative, or has a variable of the daemon's environment, cannot be followed. */
function listNamedFiles(spec: StartFileSpec, config: HadoopCliConfig, site: FileContent): readonly NamedFile[] {
  if (site.state !== "read" || site.syntaxFaults.length > 0) return [];
  const { setting } = site.configuration;
  const directory = config.settings.configurationDirectory;
  const keytab = spec.keytabSettings.map(setting).find((path) => path !== null) ?? "";
  const usesPolicy = equalsIgnoreCase(setting("hadoop.security.authorization"), "true");
  const files: readonly NamedFile[] = [
    { role: "keytab", path: equalsIgnoreCase(setting("hadoop.security.authentication"), "kerberos") ? keytab : "" },
    { role: "policy", path: usesPolicy ? `${directory}/hadoop-policy.xml` : "" },
    { role: "library", path: `${directory}/${spec.engine === "hdfs" ? "yarn" : "hdfs"}-site.xml` },
    { role: "library", path: `${directory}/mapred-site.xml` },
    ...spec.listOwnFiles(site.configuration),
  ];
  return files.filter(({ path }) => /^\/[^$\n]*$/.test(path));
}

const readProperties = 'hx_read "" "$hx_named"';
const printLines = `while IFS= read -r hx_line || [ "$hx_line" ]; do printf 'line %s\\n' "$hx_line"; done <"$hx_named"`;

function buildNamedFilesScript(files: readonly NamedFile[], maxCharacters?: number): string {
  const reads = files.map(({ role, path }) => {
    const isList = role === "include" || role === "exclude";
    const read = isList ? printLines : `${readProperties}${role === "allocations" ? `; ${printLines}` : ""}`;
    const otherwise =
      role === "keytab" ? "else echo end" : `elif [ -f "$hx_named" ] && [ -r "$hx_named" ]; then ${read}; echo end`;
    return `hx_named=${quoteShellArgs([path])}; printf 'file %s\\n' "$hx_named"
if hx_absent "$hx_named"; then echo absent; ${otherwise}; fi`;
  });
  return [buildSiteXmlFilterScript(["yarn.scheduler.capacity.*", "security.*.acl"], maxCharacters), ...reads].join(
    "\n",
  );
}

function parseContent(output: string): FileContent {
  const configuration = parseHadoopConfiguration(output.replace(/^line .*$/gm, ""));
  const isComplete = output.endsWith("end\n") && configuration.unread.length === 0;
  return {
    state: output === "absent\n" ? "absent" : isComplete ? "read" : "unread",
    syntaxFaults: parseSyntaxFaults(output),
    configuration,
    text: [...output.matchAll(/^line (.*)$/gm)].map(([, line]) => line).join("\n"),
  };
}

function parseSiteFiles(output: string): FileContent {
  if (!output.endsWith("end\n")) throw new ValueUnavailableError(createMessage("probe/not-told"));
  return parseContent(output);
}

/**
 * Parses one section for each file:
 * ```
 * file /etc/hadoop/conf/dfs.exclude
 * line h3
 * end
 * file /etc/hadoop/conf/mapred-site.xml
 * absent
 * ```
 */
function parseNamedFiles(output: string): ReadonlyMap<string, FileContent> {
  const sections = output.split(/^file (?=\/)/m).slice(1);
  return new Map(sections.map((one) => [one.split("\n", 1)[0] ?? "", parseContent(one.slice(one.indexOf("\n") + 1))]));
}

/** A container's paths mean nothing on its host, so its files are read only for a plan. */
export function createStartFileProbes(spec: StartFileSpec, config: HadoopCliConfig): StartFileProbes {
  const { control, configurationDirectory } = config.settings;
  if (configurationDirectory === "" || findContainer(parseServiceControl(control)) !== null) return {};
  const schedule = { everyMs: 60_000, isChangedByRecoveries: true, cachesFailure: true } as const;
  const listFiles = ({ siteFiles }: StartFileReadings): readonly NamedFile[] =>
    siteFiles?.kind === "value" ? listNamedFiles(spec, config, siteFiles.value) : [];
  const ask = { kind: "read", script: buildSiteScript(spec, config, maxPolledCharacters) } as const;
  return {
    siteFiles: { ...schedule, ask, parse: parseSiteFiles },
    namedFiles: {
      ...schedule,
      ask,
      isNeeded: (others) => listFiles(others).length > 0,
      buildQuery: (others) => ({ kind: "read", script: buildNamedFilesScript(listFiles(others), maxPolledCharacters) }),
      parse: parseNamedFiles,
    },
  };
}

/** Returns null if the site files could not be read. */
export function combineStartFiles(
  spec: StartFileSpec,
  config: HadoopCliConfig,
  { siteFiles, namedFiles }: StartFileReadings,
): StartFiles | null {
  if (siteFiles?.kind !== "value") return null;
  const contents = namedFiles?.kind === "value" ? namedFiles.value : null;
  return {
    spec,
    site: siteFiles.value,
    named: listNamedFiles(spec, config, siteFiles.value).map((file) => ({
      ...file,
      ...(contents?.get(file.path) ?? parseContent("")),
    })),
    evidence: [siteFiles, namedFiles].flatMap((one) => one?.evidence.id ?? []),
  };
}

export function areAllFilesRead(files: StartFiles | null): boolean {
  return (
    files?.site.state === "read" && files.named.every(({ state, role }) => state !== "unread" || role === "library")
  );
}

/** Reads the files as the daemon's account, and in its container if that is running. */
export function lookUpStartFiles(spec: StartFileSpec, config: HadoopCliConfig, lookUp: PlanLookup): StartFiles | null {
  const [control, account] = [parseServiceControl(config.settings.control), getDaemonAccount(config.settings)];
  const read = <T>(script: string, parse: (text: string) => T): Reading<T> | null => {
    const command = buildHostOrContainerCommand(control, account, ["/bin/sh", "-c", script], "running");
    return lookUp(config.node, { ask: { kind: "run", command }, parse, deadlineMs: 60_000 });
  };
  const siteFiles = read(buildSiteScript(spec, config), parseSiteFiles);
  if (siteFiles?.kind !== "value") return null;
  const namedFiles = read(buildNamedFilesScript(listNamedFiles(spec, config, siteFiles.value)), parseNamedFiles);
  return combineStartFiles(spec, config, { siteFiles, namedFiles });
}
