import { statSync } from "node:fs";
import type { UserPrompt } from "../../contract/model/inventory";
import type { RunRecord } from "../../contract/model/recovery";
import { languages, createMessage } from "../../contract/i18n/message";
import { getUserFacingMessage } from "../ipc/dispatch";
import { createCore } from "../core/core";
import type { BackendApi, CoreDeps } from "../ipc/port";
import { findCaller } from "../ipc/caller";
import { findNewerFormatFile } from "../store/newer-data";
import { unavailableKeyStorage } from "../store/secrets";
import {
  sendCoreRequest,
  failCommand,
  CommandAborted,
  UsageError,
  type CommandDeps,
  type CommandOutput,
} from "./context";
import type { FileDialogPaths, CliCommandUsingBackend, ParsedCliOptions } from "./definition";
import { createOutput } from "./output";
import { findCommand, parseCommandLine, splitArguments, type TokenizedCommandLine } from "./parse";
import { createPromptHandler } from "./prompts";
import { commandRegistry, selectCommands } from "./registry";
import { connectToRunningCore, attachCommand, findServerOption } from "./remote-core";
import { formatRunHeadline } from "./run-text";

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
    const parsed = parseCommandLine(selectCommands(words.positionals[0]), words, output.translate);
    if (parsed.kind !== "run") {
      output.styled(parsed.kind === "help" ? parsed.text : deps.version);
      if (parsed.kind === "version") output.data({ version: deps.version });
      return 0;
    }
    const { command, args, options } = parsed;
    if (options.server !== undefined && (command.access === "none" || command.access === "watch"))
      failCommand(output, createMessage("attach/only-on-server", { command: command.name }));
    return command.access === "none" ? command.run(output, args, options) : runWithCore(output, command, args, options);
  };
  const exitCode = await run()
    .catch((error: unknown) => reportFailure(output, words, error))
    .catch((error: unknown) => (error instanceof CommandAborted ? 3 : Promise.reject(error as Error)));
  output.finish(exitCode);
  return exitCode;
}

function reportFailure(output: CommandOutput, { positionals }: TokenizedCommandLine, error: unknown): never {
  if (error instanceof CommandAborted) throw error;
  if (!(error instanceof UsageError)) {
    const problem = error instanceof Error ? error.message : String(error);
    return failCommand(output, getUserFacingMessage(error) ?? createMessage("cli/internal", { problem }));
  }
  if (error.problems.length === 0) return failCommand(output, createMessage("cli/not-understood"));
  const help = ["evenkeel", findCommand(commandRegistry, positionals)?.name ?? [], "--help"].flat().join(" ");
  return failCommand(output, createMessage("cli/invalid"), ...error.problems, createMessage("cli/see-help", { help }));
}

async function runWithCore(
  output: CommandOutput,
  command: CliCommandUsingBackend,
  args: readonly string[],
  options: ParsedCliOptions,
): Promise<number> {
  const { deps, translate } = output;
  const directory = options.data ?? deps.defaultDirectory;
  try {
    const exitCode =
      findServerOption(command, options) !== "" || isMissing(directory)
        ? null
        : await command.runWithoutCore?.(output, directory, args, options);
    if (typeof exitCode === "number") return exitCode;
  } catch (error) {
    // Starting the core either does without the file or socket, or explains why it cannot.
    if (!(error instanceof Error && "syscall" in error)) throw error;
  }
  const files: FileDialogPaths = { savePath: null, openPath: null };
  const core = await openCore(output, command, options, directory, files).catch((error: unknown) => {
    if (error instanceof CommandAborted) throw error;
    return failCommand(
      output,
      getUserFacingMessage(error) ?? createMessage("cli/not-started", { directory, problem: (error as Error).message }),
    );
  });
  const context = { ...output, core, directory, files, isAttached: findServerOption(command, options) !== "" };
  try {
    for (const corruptFile of await sendCoreRequest(context, "damage:read", undefined))
      deps.err(translate(corruptFile.sentence));
    return await command.run(context, args, options);
  } finally {
    await core.close();
  }
}

async function openCore(
  output: CommandOutput,
  command: CliCommandUsingBackend,
  options: ParsedCliOptions,
  directory: string,
  files: FileDialogPaths,
): Promise<BackendApi> {
  const { deps } = output;
  if (options.data !== undefined && !command.createsDirectory && isMissing(directory))
    failCommand(output, createMessage("cli/no-data-directory", { directory }));
  const access = command.access === "recover" && options["dry-run"] ? "plan" : command.access;
  const coreDeps: CoreDeps = {
    userDataDirectory: directory,
    version: deps.version,
    electron: "none",
    shell: {
      keyStorage: unavailableKeyStorage,
      chooseSavePath: () => Promise.resolve(files.savePath),
      chooseOpenPath: () => Promise.resolve(files.openPath),
      printPdf: deps.printPdf ?? null,
    },
    sshConfigPath: options["ssh-config"] ?? process.env.EVENKEEL_SSH_CONFIG ?? null,
    interactive: true,
    watch: access === "watch",
    isService: access === "watch",
    attachDirectory: access === "watch" ? process.env.EVENKEEL_ATTACH_DIRECTORY : undefined,
    mayRecover: access === "watch" || access === "recover",
    plansOnly: access === "plan",
  };
  const answerPrompts = (core: BackendApi): void => {
    const handlePrompt = createPromptHandler(
      core,
      output,
      options["accept-host-key"] ?? [],
      command.promptsForSecrets === true || options.server !== undefined,
    );
    core.onEvent((name, payload) => {
      // An attached administrator answers the prompts that their own request causes.
      if (name === "question:raised" && findCaller()?.notify == null) handlePrompt(payload as UserPrompt);
    });
  };
  const server = findServerOption(command, options);
  if (server !== "") return attachCommand(output, coreDeps, server, answerPrompts);
  if (access === "recover" || access === "plan") {
    // Refuse to use a data directory written by a newer Evenkeel version. Check this before connecting to a running
    // Evenkeel process: if that process is the newer version, it would accept the directory and apply this older
    // command's changes.
    const newer = findNewerFormatFile(directory, { skipDatabases: true });
    if (newer !== null) throw newer;
    const running = await connectToRunningCore(directory);
    if (running !== null) return running;
  }
  const core = createCore(coreDeps);
  answerPrompts(core);
  if (access === "recover") await waitForRollback(output, core);
  return core;
}

/**
 * Waits for the automatic rollback of an interrupted recovery and prints its progress. Such a rollback starts whenever
 * this process locks the recovery journal, and the command must not exit halfway through it.
 */
async function waitForRollback({ deps, translate }: CommandOutput, core: ReturnType<typeof createCore>): Promise<void> {
  let lastLine = "";
  const stopListening = core.onEvent((name, payload) => {
    const line = name === "run:changed" ? formatRunHeadline(translate, payload as RunRecord) : lastLine;
    if (line !== lastLine) deps.err(line);
    lastLine = line;
  });
  await core.resumed.finally(stopListening);
}

/**
 * Returns true if the path does not exist. Any other error, such as denied access, returns false and is reported later,
 * when the data directory is opened.
 */
function isMissing(path: string): boolean {
  try {
    statSync(path);
    return false;
  } catch (error) {
    return (error as NodeJS.ErrnoException).code === "ENOENT";
  }
}
