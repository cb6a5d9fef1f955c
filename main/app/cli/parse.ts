import { Command, CommanderError, Option } from "commander";
import { createMessage, type Message } from "../../../contract/i18n/message";
import { UsageError, type CommandOutput } from "./context";
import {
  describeOption,
  globalOptions,
  optionDefinitions,
  viewingOptions,
  type CommandDefinition,
  type OptionDefinition,
  type OptionName,
  type ParsedCliOptions,
} from "./definition";
import { isKnownMessageCode, measureTerminalWidth } from "./output";
import { formatShortHelp } from "./short-help";
import { suggestCommands, suggestCorrections } from "./suggest";

export type ParsedCommandLine =
  | { readonly kind: "help"; readonly text: string }
  | { readonly kind: "version" }
  | {
      readonly kind: "run";
      readonly command: CommandDefinition;
      readonly args: string[];
      readonly options: ParsedCliOptions;
    };

const definitions: Readonly<Record<string, OptionDefinition | undefined>> = optionDefinitions;

/** A command line split into positional arguments and options, before parsing. */
export interface TokenizedCommandLine {
  readonly positionals: readonly string[];
  /** The options, each in the form `--name` or `--name=value`. */
  readonly options: readonly string[];
}

/**
 * Separates options from positional arguments, so that any option may precede the command; the commander library allows
 * that only for global options. An argument that starts with `--` is never taken as an option's value, so `--reason
 * --data x` is an error.
 */
export function splitArguments(argv: readonly string[]): TokenizedCommandLine {
  const [positionals, options, rest]: [string[], string[], string[]] = [[], [], [...argv]];
  for (let word = rest.shift(); word !== undefined; word = rest.shift()) {
    if (word === "--") positionals.push(...rest.splice(0));
    else if (!/^-./.test(word)) positionals.push(word);
    else {
      const hasValue = takesValue(word) && rest[0] !== undefined && !rest[0].startsWith("--");
      options.push(hasValue ? `${word}=${rest.shift() ?? ""}` : word);
    }
  }
  return { positionals, options };
}

function takesValue(flag: string): boolean {
  return flag.startsWith("--") && definitions[flag.slice(2)]?.value !== undefined;
}

/** Returns the command with the longest name that matches the leading positional arguments. */
export function findCommand(
  all: readonly CommandDefinition[],
  positionals: readonly string[],
): CommandDefinition | undefined {
  const findByWordCount = (count: number): CommandDefinition | undefined =>
    all.find(({ name }) => name.split(" ").length === count && name === positionals.slice(0, count).join(" "));
  return findByWordCount(2) ?? findByWordCount(1);
}

/** Parses a command line. Throws UsageError if it is invalid. */
export function parseCommandLine(
  all: readonly CommandDefinition[],
  words: TokenizedCommandLine,
  translate: CommandOutput["translate"],
): ParsedCommandLine {
  const isHelpCommand = words.positionals[0] === "help";
  const wantsHelp = isHelpCommand || words.options.some((one) => one === "--help" || one === "-h");
  const positionals = words.positionals.slice(Number(isHelpCommand));
  const [first] = positionals;
  const definition = findCommand(all, positionals);
  const { program, commands } = buildProgram(all, translate);
  const command = commands.get(definition?.name ?? "");
  const isShortHelp = command === undefined && !words.options.includes("--all");
  if (wantsHelp)
    return { kind: "help", text: isShortHelp ? formatShortHelp(translate) : renderHelp(command ?? program) };
  if (words.options.includes("--version")) return { kind: "version" };
  if (first === undefined) throw new UsageError([]);
  if (definition === undefined || command === undefined) {
    const names = all.map(({ name }) => name);
    throw new UsageError([createMessage("cli/unknown-command", { name: first }), ...suggestCommands(first, names)]);
  }
  const withoutValue = words.options.find(takesValue);
  if (withoutValue !== undefined) throw new UsageError([createMessage("cli/missing-value", { name: withoutValue })]);
  const path = definition.name.split(" ");
  const args = positionals.slice(path.length);
  try {
    program.parse([...path, ...words.options, "--", ...args], { from: "user" });
  } catch (error) {
    if (!(error instanceof CommanderError)) throw error;
    throw new UsageError(translateCommanderError(error, definition, command, args));
  }
  const values = command.optsWithGlobals();
  const providedOptions = [...program.options, ...command.options].flatMap((option) => {
    const value: unknown = values[option.attributeName()];
    return value === undefined || option.negate ? [] : [[option.name(), value] as const];
  });
  const mayChange = providedOptions.some(([name]) => !viewingOptions.some((one) => one === name));
  if (definition.assumesOnlyCluster && args.length === 0 && mayChange)
    throw new UsageError([createMessage("cli/missing-argument", { name: "CLUSTER" })]);
  return { kind: "run", command: definition, args, options: Object.fromEntries(providedOptions) };
}

/**
 * Converts a commander error, which is English only, into translatable messages. The offending argument is taken from
 * the quoted part of the error text.
 */
function translateCommanderError(
  { code, message }: CommanderError,
  definition: CommandDefinition,
  command: Command,
  args: readonly string[],
): readonly Message[] {
  const quoted = /'([^]*)'/.exec(message)?.[1] ?? "";
  if (code === "commander.missingArgument")
    return [createMessage("cli/missing-argument", { name: quoted.toUpperCase() })];
  if (code === "commander.excessArguments") {
    const subcommands = command.commands.map((one) => one.name());
    const value = args[command.registeredArguments.length] ?? "";
    return [createMessage("cli/excess-argument", { value }), ...suggestCorrections(args[0] ?? "", subcommands)];
  }
  if (code !== "commander.unknownOption") return [createMessage("cli/usage-problem", { problem: message })];
  const name = quoted.split("=")[0] ?? "";
  const flags = [...definition.options, ...globalOptions].map((one) => `--${one}`);
  if (flags.includes(name)) return [createMessage("cli/takes-no-value", { name })];
  return [createMessage("cli/unknown-option", { name, command: definition.name }), ...suggestCorrections(name, flags)];
}

function buildProgram(
  all: readonly CommandDefinition[],
  translate: CommandOutput["translate"],
): { readonly program: Command; readonly commands: ReadonlyMap<string, Command> } {
  const text = (code: string): string => translate({ code, facts: {} });
  const titles: Readonly<Record<string, string | undefined>> = {
    "Usage:": "usage",
    "Options:": "options",
    "Global Options:": "global-options",
    "Commands:": "commands",
  };
  const program = new Command("evenkeel")
    .description(text("cli/about"))
    .usage("COMMAND [OPTIONS]")
    .exitOverride()
    .showSuggestionAfterError(false)
    .helpCommand(false)
    .helpOption("-h, --help", text("cli/option.help"))
    .configureOutput({ outputError: () => undefined })
    .configureHelp({
      showGlobalOptions: true,
      helpWidth: 110,
      displayWidth: measureTerminalWidth,
      styleTitle: (title) => (titles[title] === undefined ? title : text(`cli/title.${titles[title]}`)),
      subcommandTerm: (command) => `${command.name()} ${command.usage().replace(/ ?\[OPTIONS\]$/, "")}`.trim(),
    })
    .addHelpText("after", `\n${text("cli/details")}`);
  const findText = (code: string): string | undefined => (isKnownMessageCode(code) ? text(code) : undefined);
  const addOptions = (command: Command, commandName: string, names: readonly OptionName[]): void =>
    names.forEach((name) => command.addOption(createOption(name, describeOption(name, commandName, findText))));
  addOptions(program, "", globalOptions);
  const commands = new Map<string, Command>();
  for (const { name, options, examples, ...definition } of all) {
    const [head = "", tail] = name.split(" ");
    const parent = (tail === undefined ? undefined : commands.get(head)) ?? program;
    const key = name.replace(" ", ".");
    const details = isKnownMessageCode(`cli/details.${key}`) ? `\n${text(`cli/details.${key}`)}\n` : "";
    const operands = definition.arguments.toUpperCase().replaceAll(/[<>]/g, "");
    const switches = operands === "" && options.length === 1 ? `[--${options.join()}]` : "[OPTIONS]";
    const command = parent
      .command(`${tail ?? head} ${definition.arguments}`.trim())
      .description(text(`cli/about.${key}`))
      .usage(`${operands} ${switches}`.trim())
      .addHelpText(
        "after",
        `${details}\n${text("cli/title.examples")}\n${examples.map((one) => `  evenkeel ${one}`).join("\n")}`,
      )
      .action(() => undefined);
    addOptions(command, name, options);
    commands.set(name, command);
  }
  return { program, commands };
}

function createOption(name: OptionName, description: string): Option {
  const { value, isRepeatable }: OptionDefinition = optionDefinitions[name];
  const flags = value === undefined ? `--${name}` : `--${name} <${value}>`;
  const option = new Option(flags, description);
  return isRepeatable ? option.argParser((next, before: string[] | undefined) => [...(before ?? []), next]) : option;
}

function renderHelp(command: Command): string {
  let text = "";
  command.configureOutput({ writeOut: (piece) => void (text += piece) }).outputHelp();
  return text.trimEnd();
}
