// Lets a command that otherwise only reads make one run, without holding the journal for the rest of its time.
import { CommandAborted, type CommandContext } from "./context";
import type { ParsedCliOptions } from "./definition";

/**
 * Runs `work` on a core that may change a cluster: the running app's or `watch`'s, or else a new one. Its output goes to
 * standard error, because scripts read the command's own result from standard output. A failure is printed, not thrown.
 */
export async function withRecoveringCore(
  context: CommandContext,
  options: ParsedCliOptions,
  work: (context: CommandContext) => Promise<void>,
): Promise<void> {
  const { err } = context.deps;
  const output = { ...context, deps: { ...context.deps, out: err }, styled: err, data: () => undefined };
  const { openCore } = await import("./open-core");
  const command = { access: "recover", promptsForSecrets: context.promptsForSecrets } as const;
  const { "dry-run": _isDryRun, ...changing } = options;
  const core = await openCore(output, command, changing, context.directory, { savePath: null, openPath: null });
  try {
    await work({ ...output, core });
  } catch (error) {
    // The reason has been printed.
    if (!(error instanceof CommandAborted)) throw error;
  } finally {
    await core.close();
  }
}
