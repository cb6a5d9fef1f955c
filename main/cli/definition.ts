import { alertLevels } from "../../contract/model/alerts";
import { environments } from "../../contract/model/inventory";
import { importFormatSchema } from "../../contract/model/hosts";
import { reportFormatSchema } from "../../contract/model/report";
import { languageSchema } from "../../contract/i18n/message";
import type { Context, Output } from "./context";

export interface OptionDefinition {
  /** What help shows for its value; left out for a switch. */
  readonly value?: string;
  /** For help and completion. The command checks the value, so that each keeps its own message. */
  readonly choices?: readonly string[];
  readonly isRepeatable?: true;
}

/** Every option, by its name without the dashes. Its help text is the message cli/option.NAME. */
export const optionDefinitions = {
  data: { value: "directory" },
  "ssh-config": { value: "file" },
  language: { value: "language", choices: languageSchema.options },
  "accept-host-key": { value: "fingerprint", isRepeatable: true },
  json: {},
  "no-color": {},
  version: {},

  name: { value: "name" },
  transport: { value: "transport", choices: ["auto", "builtin", "system"] },
  user: { value: "user" },
  port: { value: "port" },
  "host-for": { value: "address=host", isRepeatable: true },
  add: { value: "host", isRepeatable: true },
  remove: { value: "member", isRepeatable: true },
  "service-user": { value: "user" },
  "client-cert": { value: "file" },
  "client-key": { value: "file" },
  format: { value: "format", choices: reportFormatSchema.options },
  out: { value: "file" },
  since: { value: "period" },
  schema: { value: "version", choices: ["1", "2"] },
  anonymous: {},
  evidence: {},
  head: { value: "digest" },
  as: { value: "format", choices: importFormatSchema.options },
  accept: {},
  "damage-seen": {},
  "as-found": { value: "name", isRepeatable: true },
  "accept-certificate": { value: "fingerprint", isRepeatable: true },
  reason: { value: "text" },
  for: { value: "duration" },
  end: {},
  "dry-run": {},
  fingerprint: { value: "fingerprint" },
  confirm: { value: "text" },
  yes: {},
  command: { value: "command" },
  note: { value: "text" },
  limit: { value: "count" },
  column: { value: "column=meaning", isRepeatable: true },
  url: { value: "url" },
  key: { value: "source" },
  proxy: { value: "url" },
  from: { value: "address" },
  to: { value: "address", isRepeatable: true },
  level: { value: "level", choices: alertLevels },
  cluster: { value: "cluster", isRepeatable: true },
  environment: { value: "environment", choices: environments, isRepeatable: true },
  "quiet-hours": { value: "mode", choices: ["hold", "send"] },
  heartbeat: { value: "interval" },
  "metrics-listen": { value: "[host:]port" },
  "metrics-file": { value: "file" },
} as const satisfies Record<string, OptionDefinition>;

export type OptionName = keyof typeof optionDefinitions;

export const globalOptions: readonly OptionName[] = [
  ...(["data", "ssh-config", "language", "accept-host-key"] as const),
  ...(["json", "no-color", "version"] as const),
];

type OptionValue<D> = D extends { isRepeatable: true }
  ? readonly string[]
  : D extends { value: string }
    ? string
    : true;
/** The options that were given. */
export type Options = { readonly [N in OptionName]?: OptionValue<(typeof optionDefinitions)[N]> };

interface Described {
  /** `check`, or `runs show`. Its help text is the messages cli/about.NAME and, if there is one, cli/details.NAME, with `.` for the space. */
  readonly name: string;
  /** In commander's notation: `<cluster> [member...]`. */
  readonly arguments: string;
  readonly options: readonly OptionName[];
  /** Each without the leading `evenkeel`. */
  readonly examples: readonly string[];
}

/** Positional arguments in order; the required ones are present. */
type Run<C> = (context: C, args: readonly string[], options: Options) => Promise<number> | number;

/**
 * What a command needs of the data directory:
 * - `read`: a core of its own that cannot change a cluster.
 * - `watch`: a core that holds the journal, polls and starts automatic recoveries.
 * - `recover`: the core of the app or `watch` if one is running, else a core of its own that holds the journal.
 * - `plan`: the same, but a core of its own takes no lock and cannot send a step.
 */
export type Access = "read" | "watch" | "recover" | "plan";

export interface CoreCommand extends Described {
  readonly access: Access;
  /** It may start a new data directory. For other commands a `--data` that does not exist is a mistake. */
  readonly createsDirectory?: true;
  /** It asks for passwords on a terminal. Commands that scripts ran before this existed never ask. */
  readonly asksForSecrets?: true;
  readonly run: Run<Context & { readonly files: ChosenFiles }>;
}

/** What the core gets where the app would open a file dialog. */
export interface ChosenFiles {
  savePath: string | null;
  openPath: string | null;
}

export interface PlainCommand extends Described {
  readonly access: "none";
  readonly run: Run<Output>;
}

export type CommandDefinition = CoreCommand | PlainCommand;
