import { statSync } from "node:fs";
import { createMessage } from "../../../contract/i18n/message";
import { getUserFacingMessage } from "../../base/ipc/user-facing-error";
import { migrateDataDirectory } from "../../base/migrations";
import { StoreError } from "../../base/store/store-error";
import { sendCoreRequest, failCommand, UsageError, type CommandContext, type CommandOutput } from "./context";
import type { FileDialogPaths, CliCommandUsingBackend, ParsedCliOptions } from "./definition";
import { sendDueFences } from "./due-fences";
import { formatOwnFault } from "./own-fault-text";
import { findServerOption } from "./remote-core";
import { formatNameList } from "../../../contract/logic/verdicts";
import { showSlowRequests } from "./slow-requests";

export async function runWithCore(
  output: CommandOutput,
  command: CliCommandUsingBackend,
  args: readonly string[],
  options: ParsedCliOptions,
): Promise<number> {
  const { deps } = output;
  const directory = options.data ?? deps.defaultDirectory;
  const isAttached = findServerOption(command, options) !== "";
  const explain = (error: unknown): never =>
    failCommand(
      output,
      getUserFacingMessage(error) ?? createMessage("cli/not-started", { directory, problem: (error as Error).message }),
    );
  // An attached command needs the local data too, for its login to the server.
  await migrateDataDirectory(directory).catch(explain);
  if (!isAttached && !isMissing(directory)) {
    try {
      const exitCode = await command.runWithoutCore?.(output, directory, args, options);
      if (typeof exitCode === "number") return exitCode;
    } catch (error) {
      if (error instanceof StoreError) return explain(error);
      // Starting the core either does without the file or socket, or explains why it cannot.
      if (!(error instanceof Error && "syscall" in error)) throw error;
    }
  }
  if (options.data !== undefined && !command.createsDirectory && isMissing(directory))
    failCommand(output, createMessage("cli/no-data-directory", { directory }));
  const { openCore } = await import("./open-core");
  const files: FileDialogPaths = { savePath: null, openPath: null };
  const opened = await openCore(output, command, options, directory, files).catch(explain);
  const core = command.access === "watch" || command.access === "view" ? opened : showSlowRequests(opened, output);
  const context = { ...output, core, directory, files, isAttached, promptsForSecrets: command.promptsForSecrets };
  try {
    // `watch` prints them as events.
    if (command.access !== "watch")
      for (const notice of await sendCoreRequest(context, "damage:read", undefined))
        deps.err(formatOwnFault(output, notice));
    const lacksCluster = command.assumesOnlyCluster === true && args.length === 0;
    return await runWithFences(context, command, lacksCluster ? [await findOnlyCluster(context)] : args, options);
  } finally {
    await core.close();
  }
}

/** A plan must start from the cluster as the fence leaves it. Any other command first reports what it has seen. */
async function runWithFences(
  context: CommandContext & { readonly files: FileDialogPaths },
  command: CliCommandUsingBackend,
  args: readonly string[],
  options: ParsedCliOptions,
): Promise<number> {
  const { access } = command;
  if (access === "recover" || access === "plan") await sendDueFences(context, access, options, args[0]);
  try {
    return await command.run(context, args, options);
  } finally {
    await sendDueFences(context, access, options);
  }
}

async function findOnlyCluster(context: CommandContext): Promise<string> {
  const [first, ...others] = await sendCoreRequest(context, "fleet:read", undefined);
  if (first === undefined) return failCommand(context, createMessage("cli/no-clusters"));
  if (others.length === 0) return first.name;
  throw new UsageError([
    createMessage("cli/missing-argument", { name: "CLUSTER" }),
    createMessage("cli/several-clusters", { names: formatNameList([first, ...others].map(({ name }) => name)) }),
  ]);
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
