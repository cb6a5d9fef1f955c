import { getUserFacingMessage } from "../../../base/ipc/user-facing-error";
import { runWithCore } from "../run-with-core";
import { CommandAborted, type CommandOutput, UsageError } from "../context";
import type { CliCommandUsingBackend, ParsedCliOptions } from "../definition";
import { createOutput } from "../output";
import type { ToolOutput } from "./pages";
import type { Tool } from "./tools";

/**
 * Runs a tool as a viewer's command, and returns what it prints. Each call opens a new core, so a `watch` may start or
 * stop between two calls.
 */
export async function callTool(
  { deps: { version, defaultDirectory }, language }: Pick<CommandOutput, "deps" | "language">,
  options: ParsedCliOptions,
  tool: Tool,
  input: unknown,
): Promise<ToolOutput> {
  const lines: string[] = [];
  const collect = (line: string): void => void lines.push(line);
  // Standard input belongs to the protocol, so there is none for prompts.
  const deps = { version, defaultDirectory, out: collect, err: collect };
  const output = createOutput(deps, language, { isJson: false, isPlain: true });
  const command: CliCommandUsingBackend = {
    name: "mcp",
    arguments: "",
    options: [],
    examples: [],
    access: "view",
    run: (context) => tool.run(context, input),
  };
  try {
    // An exit code rates the cluster, and not the call.
    await runWithCore(output, command, [], options);
    return { lines, isError: false };
  } catch (error) {
    for (const line of explainFailure(output, error)) output.deps.err(line);
    return { lines, isError: true };
  }
}

function explainFailure({ translate }: CommandOutput, error: unknown): readonly string[] {
  if (error instanceof CommandAborted) return [];
  if (error instanceof UsageError) return error.problems.map(translate);
  const message = getUserFacingMessage(error);
  return [message === null ? String(error) : translate(message)];
}
