import { languages, createMessage } from "../../../contract/i18n/message";
import { currentBuild } from "../../base/ipc/build";
import { getUserFacingMessage } from "../../base/ipc/user-facing-error";
import { failCommand, CommandAborted, UsageError, type CommandDeps, type CommandOutput } from "./context";
import type { CommandDefinition } from "./definition";
import { createOutput } from "./output";
import { findCommand, parseCommandLine, splitArguments, type TokenizedCommandLine } from "./parse";

/** Runs one command line and returns its exit code. Never rejects: an internal failure is exit code 3. */
export async function runCommand(argv: readonly string[], deps: CommandDeps): Promise<number> {
  const words = splitArguments(argv);
  // Read the language and output options first, because they determine how errors in the other arguments are reported.
  const requestedLanguage =
    words.options.findLast((one) => one.startsWith("--language="))?.slice("--language=".length) ?? "en";
  const output = createOutput(deps, languages.find((one) => one === requestedLanguage) ?? "en", {
    isJson: words.options.includes("--json"),
    isPlain: words.options.includes("--no-color"),
  });
  const run = async (): Promise<number> => {
    if (output.language !== requestedLanguage)
      failCommand(output, createMessage("cli/language-unknown", { language: requestedLanguage }));
    const parsed = parseCommandLine(await loadCommands(words), words, output.translate);
    if (parsed.kind !== "run") {
      output.styled(parsed.kind === "help" ? parsed.text : deps.version);
      if (parsed.kind === "version") output.data({ version: deps.version, commit: currentBuild.commit ?? null });
      return 0;
    }
    const { command, args, options } = parsed;
    const isLocalOnly = command.access === "none" ? command.acceptsServer !== true : command.access === "watch";
    if (options.server !== undefined && isLocalOnly)
      failCommand(output, createMessage("attach/only-on-server", { command: command.name }));
    if (command.access === "none") return command.run(output, args, options);
    return (await import("./run-with-core")).runWithCore(output, command, args, options);
  };
  const exitCode = await run()
    .catch((error: unknown) => reportFailure(output, words, error))
    .catch((error: unknown) => (error instanceof CommandAborted ? 3 : Promise.reject(error as Error)));
  output.finish(exitCode);
  return exitCode;
}

/**
 * Returns the commands that a command line can mean. The short help needs none, and those that scripts run every minute
 * load no other. Splitting the rest would gain nothing, because each further file slows the start of the core.
 */
async function loadCommands({ positionals, options }: TokenizedCommandLine): Promise<readonly CommandDefinition[]> {
  const [name] = positionals.slice(positionals[0] === "help" ? 1 : 0);
  if (name === undefined && !options.includes("--all")) return [];
  if (name === "list") return [(await import("./subcommands/list-command")).listClustersCommand];
  if (name !== "check" && name !== "status") return (await import("./registry")).commandRegistry;
  const { checkCommand, statusCommand } = await import("./subcommands/status-commands");
  return [checkCommand, statusCommand];
}

async function reportFailure(output: CommandOutput, words: TokenizedCommandLine, error: unknown): Promise<never> {
  if (error instanceof CommandAborted) throw error;
  if (!(error instanceof UsageError)) {
    const problem = error instanceof Error ? error.message : String(error);
    return failCommand(output, getUserFacingMessage(error) ?? createMessage("cli/internal", { problem }));
  }
  if (error.problems.length === 0) return failCommand(output, createMessage("cli/not-understood"));
  const command = findCommand(await loadCommands(words), words.positionals);
  const help = ["evenkeel", command?.name ?? [], "--help"].flat().join(" ");
  return failCommand(output, createMessage("cli/invalid"), ...error.problems, createMessage("cli/see-help", { help }));
}
