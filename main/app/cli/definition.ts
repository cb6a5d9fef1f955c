import {
  alertLevels,
  environments,
  importFormats,
  reportFormats,
  reportFrequencies,
} from "../../../contract/model/choices";
import { languages } from "../../../contract/i18n/message";
import type { CommandContext, CommandOutput } from "./context";
import { nameLevel } from "./output";

export interface OptionDefinition {
  /** The placeholder that help shows for the option's value. Omitted for a boolean flag. */
  readonly value?: string;
  /**
   * The valid values, used only for help and completion. Each command validates the value itself so that it can report
   * its own error message.
   */
  readonly choices?: readonly string[];
  readonly isRepeatable?: true;
  /** Set for a flag whose `no-` form is defined after it. That form gives it the value false. */
  readonly isNegatable?: true;
}

/** All options, keyed by name without the leading dashes. An option's help text is the message cli/option.NAME. */
export const optionDefinitions = {
  data: { value: "directory" },
  server: { value: "host" },
  "ssh-config": { value: "file" },
  language: { value: "language", choices: languages },
  "accept-host-key": { value: "fingerprint", isRepeatable: true },
  json: {},
  "no-color": {},
  version: {},

  name: { value: "name" },
  transport: { value: "transport", choices: ["auto", "builtin", "system"] },
  user: { value: "user" },
  port: { value: "port" },
  relay: { isNegatable: true },
  "no-relay": {},
  "start-check": { isNegatable: true },
  "no-start-check": {},
  "host-for": { value: "address=host", isRepeatable: true },
  add: { value: "host", isRepeatable: true },
  remove: { value: "server", isRepeatable: true },
  gone: {},
  "service-user": { value: "user" },
  client: {},
  "client-cert": { value: "file" },
  "client-key": { value: "file" },
  format: { value: "format", choices: reportFormats },
  out: { value: "file" },
  since: { value: "period" },
  until: { value: "period" },
  month: { value: "month" },
  "time-zone": { value: "zone" },
  "server-time-zone": { value: "zone" },
  redirected: {},
  anonymous: {},
  evidence: {},
  head: { value: "digest" },
  as: { value: "format", choices: importFormats },
  accept: {},
  fresh: {},
  verbose: {},
  whole: {},
  thorough: {},
  topic: { value: "topic" },
  idle: {},
  filter: { value: "words" },
  "damage-seen": {},
  "as-found": { value: "name", isRepeatable: true },
  "accept-certificate": { value: "fingerprint", isRepeatable: true },
  "replace-with": { value: "fingerprint" },
  reason: { value: "text" },
  for: { value: "duration" },
  end: {},
  repeat: { value: "days" },
  at: { value: "time" },
  every: { value: "interval" },
  account: { value: "account" },
  "tool-config": { value: "file" },
  "base-backups": { value: "pattern" },
  "binary-logs": { value: "directory" },
  before: { value: "table" },
  transaction: { value: "id" },
  table: { value: "table" },
  database: { value: "database" },
  "time-limit": { value: "seconds" },
  owner: { value: "name" },
  deadline: { value: "time" },
  source: { value: "source" },
  host: { value: "host" },
  directory: { value: "directory" },
  "replication-user": { value: "role" },
  "dry-run": {},
  check: {},
  prune: {},
  leave: {},
  fingerprint: { value: "fingerprint" },
  confirm: { value: "text" },
  yes: {},
  command: { value: "command" },
  reboot: {},
  "reboot-if-needed": {},
  "reboot-timeout": { value: "duration" },
  parallel: { value: "count" },
  "accept-outage": { value: "host", isRepeatable: true },
  "leave-roles": {},
  "last-start": { value: "time" },
  option: { value: "name=value", isRepeatable: true },
  note: { value: "text" },
  limit: { value: "count" },
  only: { value: "pattern", isRepeatable: true },
  differences: {},
  unthrottled: {},
  restart: {},
  on: { value: "server", isRepeatable: true },
  undo: {},
  estimate: {},
  last: {},
  pause: {},
  schedule: { value: "interval" },
  revoke: { value: "code", isRepeatable: true },
  column: { value: "column=meaning", isRepeatable: true },
  sheet: { value: "name", isRepeatable: true },
  encoding: { value: "name" },
  url: { value: "url" },
  key: { value: "source" },
  proxy: { value: "url" },
  from: { value: "address" },
  to: { value: "address", isRepeatable: true },
  level: { value: "level", choices: alertLevels.map(nameLevel) },
  cluster: { value: "cluster", isRepeatable: true },
  environment: { value: "environment", choices: environments, isRepeatable: true },
  "quiet-hours": { value: "mode", choices: ["hold", "send"] },
  report: { value: "frequency", choices: [...reportFrequencies, "off"] },
  "report-hour": { value: "hour" },
  "availability-target": { value: "percent" },
  heartbeat: { value: "interval" },
  "heartbeat-url": { value: "url" },
  machine: { value: "name" },
  rack: { value: "name" },
  zone: { value: "name" },
  "metrics-listen": { value: "[host:]port" },
  "metrics-file": { value: "file" },
} as const satisfies Record<string, OptionDefinition>;

export type OptionName = keyof typeof optionDefinitions;

export const globalOptions: readonly OptionName[] = [
  ...(["data", "server", "ssh-config", "language", "accept-host-key"] as const),
  ...(["json", "no-color", "version"] as const),
];

/** The options that choose what is shown. With any other, a command needs its cluster's name. */
export const viewingOptions: readonly OptionName[] = [
  ...globalOptions,
  "since",
  "until",
  "time-zone",
  "verbose",
  "whole",
  "last",
  "estimate",
  "differences",
  "only",
];

type OptionValue<D> = D extends { isRepeatable: true }
  ? readonly string[]
  : D extends { value: string }
    ? string
    : D extends { isNegatable: true }
      ? boolean
      : true;
/** The parsed options of a command line. */
export type ParsedCliOptions = { readonly [N in OptionName]?: OptionValue<(typeof optionDefinitions)[N]> };

interface CommandHelp {
  /**
   * The command name, such as `check` or `runs show`. Its help text comes from the messages cli/about.NAME and
   * (optionally) cli/details.NAME, with spaces in NAME replaced by `.`.
   */
  readonly name: string;
  /** The positional arguments in commander's notation, such as `<cluster> [member...]`. */
  readonly arguments: string;
  readonly options: readonly OptionName[];
  /**
   * Set if the command changes nothing when it gets no arguments and only `viewingOptions`. It then needs no name while
   * one cluster is saved.
   */
  readonly assumesOnlyCluster?: true;
  /** Example command lines, without the leading `evenkeel`. */
  readonly examples: readonly string[];
}

/**
 * Runs a command and returns its exit code. `args` lists the positional arguments in order; required ones are always
 * present.
 */
type CommandHandler<C> = (context: C, args: readonly string[], options: ParsedCliOptions) => Promise<number> | number;

/**
 * How a command uses the data directory and the core (Evenkeel's backend):
 * - `read`: starts its own core, which cannot change a cluster.
 * - `inspect`: asks the running app or `watch`, which has its connections open, or else is like `read`.
 * - `watch`: starts a core that locks the journal, polls and runs automatic recoveries.
 * - `recover`: connects to the running app or `watch`, or else starts a core that locks the journal.
 * - `plan`: like `recover`, but a core that it starts takes no lock and can only build plans.
 * - `view`: connects to the running app or `watch`, or else is like `read`. Either way it has only a viewer's rights.
 */
export type CommandAccessMode = "read" | "inspect" | "watch" | "recover" | "plan" | "view";

export interface CliCommandUsingBackend extends CommandHelp {
  readonly access: CommandAccessMode;
  /**
   * Set if the command may create a new data directory. Other commands fail if the `--data` directory does not exist.
   */
  readonly createsDirectory?: true;
  /**
   * Set if the command prompts for passwords on a terminal. Other commands never prompt, so that existing scripts do
   * not block.
   */
  readonly promptsForSecrets?: true;
  /** Set if the command ends within seconds and changes no cluster, so that it may load each part when it needs it. */
  readonly isBrief?: true;
  /** A faster way that is tried before a core is started. Returns null, having printed nothing, to leave it to `run`. */
  readonly runWithoutCore?: (
    output: CommandOutput,
    directory: string,
    args: readonly string[],
    options: ParsedCliOptions,
  ) => Promise<number | null> | number | null;
  readonly run: CommandHandler<CommandContext & { readonly files: FileDialogPaths }>;
}

/** File paths from the command line, used wherever the desktop app would show an Open or Save dialog. */
export interface FileDialogPaths {
  savePath: string | null;
  openPath: string | null;
}

export interface StandaloneCommand extends CommandHelp {
  readonly access: "none";
  /** Set if the command opens cores itself, which may be a server's. */
  readonly acceptsServer?: true;
  readonly run: CommandHandler<CommandOutput>;
}

export type CommandDefinition = CliCommandUsingBackend | StandaloneCommand;

/** Returns an option's help text. A command that accepts other values than the rest has a message of its own. */
export function describeOption(
  name: OptionName,
  commandName: string,
  findText: (code: string) => string | undefined,
): string {
  const own = findText(`cli/option.${name}.${commandName.split(" ")[0]}`);
  if (own !== undefined) return own;
  const description = findText(`cli/option.${name}`);
  if (description === undefined) throw new Error(`The option --${name} has no message cli/option.${name}.`);
  const { choices }: OptionDefinition = optionDefinitions[name];
  return choices === undefined ? description : `${description} (${choices.join(", ")})`;
}
