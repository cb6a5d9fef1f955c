import { existsSync } from "node:fs";
import { join } from "node:path";
import type { Assessment } from "../../contract/model/assessment";
import type { Gives, RequestName, Takes } from "../../contract/ipc/channels";
import { sentence, type Language, type Sentence } from "../../contract/i18n/message";
import type { Core, ShellPort } from "../core/ipc/port";
import { suggest } from "./suggest";

export interface CommandParts {
  readonly version: string;
  readonly standardDirectory: string;
  readonly out: (line: string) => void;
  readonly err: (line: string) => void;
  /** Writes raw bytes to standard output. If omitted, the bytes are printed as text through `out`. */
  readonly write?: (bytes: Buffer) => void;
  /** Renders a PDF. Omitted in plain Node.js, which has no renderer. */
  readonly printPdf?: ShellPort["printPdf"];
  /** Resolves when the process receives a termination signal. If omitted, the command does not wait. */
  readonly untilEnded?: () => Promise<void>;
  /** Whether ANSI colours may be written to standard output. */
  readonly hasColour?: boolean;
  /** Prompts the operator for input. Omitted if prompting is not possible. */
  readonly input?: Input;
  /** Calls `interrupted` instead of exiting on Ctrl-C or SIGTERM, and survives a hangup, until the returned function is called. */
  readonly trapSignals?: (interrupted: () => void) => () => void;
}

export interface Input {
  /** Whether input comes from a terminal. Secrets are prompted for only on a terminal. */
  readonly isTerminal: boolean;
  /** Reads one line. Returns null at the end of input, on Ctrl-C, or when `signal` aborts. */
  read(prompt: string, options: { readonly isSecret: boolean; readonly signal: AbortSignal }): Promise<string | null>;
}

/** Thrown after an error has been printed, to make the command exit with code 3. */
export class Stop extends Error {}

/** An invalid command line. The command exits with code 3 and refers the user to its help. */
export class UsageError extends Error {
  constructor(readonly problems: readonly Sentence[]) {
    super(problems.map(({ code }) => code).join(", "));
  }
}

/**
 * The output functions available to a command. With `--json`, only values passed to `data` are written to standard
 * output.
 */
export interface Output {
  /** The process's I/O functions. `out` and `err` print each text on one line and escape control characters. */
  readonly parts: CommandParts;
  readonly tell: (one: Sentence) => string;
  readonly language: Language;
  readonly isJson: boolean;
  /** Prints a value as one line of JSON if `--json` was given. */
  readonly data: (value: unknown) => void;
  /** Prints a line without escaping it. The line must already be safe for a terminal and may contain colour codes. */
  readonly styled: (line: string) => void;
}

export interface Context extends Output {
  readonly core: Core;
  readonly directory: string;
}

export async function ask<N extends RequestName>(context: Context, name: N, argument: Takes<N>): Promise<Gives<N>> {
  const reply = await context.core.handle(name, argument);
  return reply.ok ? reply.value : fail(context, reply.sentence);
}

/**
 * Fails the command with exit code 3. The reason is printed as the first line of standard output, which monitoring
 * systems display.
 */
export function fail({ parts, tell, data }: Output, reason: Sentence, ...more: readonly Sentence[]): never {
  const message = [reason, ...more].map(tell).reduce(joined);
  data({ error: { code: reason.code, message } });
  parts.out(`EVENKEEL UNKNOWN - ${message}`);
  throw new Stop();
}

/**
 * Throws UsageError for an invalid argument or option value. `expected` is literal text, a message code or a list of
 * valid choices.
 */
export function refuseValue(name: string, value: string, expected: string | readonly string[]): never {
  const isList = typeof expected !== "string";
  throw new UsageError([
    sentence("cli/invalid-value", { name, value: `"${value}"`, expected: isList ? expected.join(" | ") : expected }),
    ...(isList ? suggest(value, expected) : []),
  ]);
}

export function chooseValue<T extends string>(name: string, value: string, choices: readonly T[]): T {
  return choices.find((choice) => choice === value) ?? refuseValue(name, value, choices);
}

export async function clusterNamed(context: Context, name: string): Promise<string> {
  const fleet = await ask(context, "fleet:read", undefined);
  const cluster = fleet.find((one) => one.name === name || one.clusterId === name);
  if (cluster !== undefined) return cluster.clusterId;
  // If the inventory file was corrupt and has not been rewritten yet, the unknown cluster may have been lost with it.
  const damage = (await ask(context, "damage:read", undefined)).find(
    ({ file }) => file === "inventory.json" && !existsSync(join(context.directory, file)),
  );
  const names = fleet.map((one) => one.name);
  const hints = damage === undefined ? suggest(name, names) : [damage.sentence];
  return fail(context, sentence("request/cluster-unknown", { cluster: name }), ...hints);
}

export async function assessed(context: Context, name: string): Promise<Assessment> {
  const clusterId = await clusterNamed(context, name);
  await ask(context, "cluster:refresh", { clusterId });
  const assessment = await ask(context, "cluster:read", { clusterId });
  return assessment ?? fail(context, sentence("request/nothing-read-yet", { cluster: name }));
}

/** Joins two sentences with a space, or without one after Chinese punctuation. */
export function joined(seen: string, toDo: string): string {
  return /[。？]$/.test(seen) ? `${seen}${toDo}` : `${seen} ${toDo}`;
}
