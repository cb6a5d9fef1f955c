// Commands that an administrator wrote. They can hold a password in any form, so they are secret as a whole.
import type { Cluster } from "../model/inventory";
import type { PlanStep, RunRecord } from "../model/recovery";

export const removedMarker = "[removed]";

/** The member settings and the recovery options whose value is a command line. */
export const customCommandFields: ReadonlySet<string> = new Set([
  ...["fenceCommand", "beforePromotionCommand", "afterPromotionCommand"],
  ...["stopCommand", "startCommand", "resumeCommand", "submitCommand"],
]);

function selectCommands(values: Readonly<Record<string, unknown>> = {}): readonly string[] {
  return Object.entries(values).flatMap(([name, value]) =>
    customCommandFields.has(name) && typeof value === "string" && value !== "" ? [value] : [],
  );
}

export function listSavedCommands({ members }: Pick<Cluster, "members">): readonly string[] {
  return [...new Set(members.flatMap(({ settings }) => selectCommands(settings)))];
}

/** Lists the custom commands that a request for a plan, or the plan itself, carries. */
export function listRequestedCommands({
  options,
}: {
  readonly options?: Readonly<Record<string, unknown>> | undefined;
}): readonly string[] {
  return selectCommands(options);
}

/** A rollback or a continuation takes its commands from the journal, and the settings may have changed since. */
export function listRecordedCommands(runs: readonly RunRecord[]): readonly string[] {
  return runs.flatMap(({ steps }) => steps.flatMap(({ step, isCustom }) => (isCustom ? listStepCommands(step) : [])));
}

function listStepCommands({ shown, undo, wrongRole }: PlanStep): readonly string[] {
  return [shown, ...(undo.kind === "by" ? [undo.shown] : []), ...(wrongRole ? [wrongRole.stop.shown] : [])];
}

/** Quoting a command for a shell or for JSON, at any depth, adds only these characters. */
function stripQuoting(text: string): string {
  return text.replace(/['"\\]/g, "").trim();
}

function createCommandMatcher(commands: readonly string[]): (text: string) => boolean {
  const wanted = [...new Set(commands.map(stripQuoting))].filter((command) => command !== "");
  return (text) => {
    const plain = stripQuoting(text);
    return wanted.some((command) => plain.includes(command));
  };
}

/** Returns a test of whether a script runs one of these commands. */
export function createCustomScriptTest(commands: readonly string[]): (script: string) => boolean {
  // A bare word such as `true` also occurs in Evenkeel's own scripts.
  return createCommandMatcher(commands.filter((command) => /[\s/]/.test(command)));
}

/** Returns a test of whether a step, its rollback or its emergency stop runs one of these commands. */
export function createCustomStepTest(commands: readonly string[]): (step: PlanStep) => boolean {
  const containsCommand = createCustomScriptTest(commands);
  return (step) =>
    (step.task?.kind === "command" && step.reboots !== true) || listStepCommands(step).some(containsCommand);
}

/** Removes every text that quotes one of these commands with its arguments, such as a sudo rule or a log line. */
export function hideQuotedCommands<T>(value: T, commands: readonly string[]): T {
  const withArguments = commands.filter((command) => /\s/.test(command.trim()));
  if (withArguments.length === 0) return value;
  const containsCommand = createCommandMatcher(withArguments);
  const walk = (one: unknown): unknown => {
    if (typeof one === "string") return /\s/.test(one) && containsCommand(one) ? removedMarker : one;
    if (Array.isArray(one)) return one.map(walk);
    if (typeof one !== "object" || one === null) return one;
    return Object.fromEntries(Object.entries(one).map(([name, part]) => [name, walk(part)]));
  };
  return walk(value) as T;
}

/** Returns the value of a setting or an option as it may be logged or exported. */
export function hideCommandValue<V>(name: string, value: V): V | string {
  return customCommandFields.has(name) && value !== "" && value !== null ? removedMarker : value;
}
