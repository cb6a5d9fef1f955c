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
  /** Writes bytes to standard output as they are. Default: as text, through `out`. */
  readonly write?: (bytes: Buffer) => void;
  /** Left out where nothing is there to draw it: in plain Node. */
  readonly printPdf?: ShellPort["printPdf"];
  /** Settles when the process is asked to end. Left out: at once. */
  readonly untilEnded?: () => Promise<void>;
  /** Whether standard output may carry colours. */
  readonly hasColour?: boolean;
  /** Asks the operator. Left out: nobody can be asked. */
  readonly input?: Input;
  /** Calls `interrupted` instead of exiting on Ctrl-C or SIGTERM, and survives a hangup, until the returned function is called. */
  readonly trapSignals?: (interrupted: () => void) => () => void;
}

export interface Input {
  /** Secrets are only asked for on a terminal. */
  readonly isTerminal: boolean;
  /** Null at the end of input, on Ctrl-C, or when `signal` aborts. */
  read(prompt: string, options: { readonly isSecret: boolean; readonly signal: AbortSignal }): Promise<string | null>;
}

/** Something in the way, already said in full; the command ends with 3. */
export class Stop extends Error {}

/** A mistake in the command line. The command exits with 3 and points to its help. */
export class UsageError extends Error {
  constructor(readonly problems: readonly Sentence[]) {
    super(problems.map(({ code }) => code).join(", "));
  }
}

/** What a command prints with. With `--json`, standard output carries only what is given to `data`. */
export interface Output {
  /** `out` and `err` keep each text on one line and make control characters visible. */
  readonly parts: CommandParts;
  readonly tell: (one: Sentence) => string;
  readonly language: Language;
  readonly isJson: boolean;
  /** Prints a value as one line of JSON if `--json` was given. */
  readonly data: (value: unknown) => void;
  /** Prints a line that is already safe for a terminal, and may hold colours. */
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

/** Ends the command with 3. The reason is the first line on standard output, which is what a monitoring system shows. */
export function fail({ parts, tell, data }: Output, reason: Sentence, ...more: readonly Sentence[]): never {
  const message = [reason, ...more].map(tell).reduce(joined);
  data({ error: { code: reason.code, message } });
  parts.out(`EVENKEEL UNKNOWN - ${message}`);
  throw new Stop();
}

/** Throws UsageError for a value of an argument or option. `expected` is literal text or a message code. */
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
  // What is not known of a damaged inventory may have been in it, until one is written again.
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

/** Chinese puts no space after a full stop. */
export function joined(seen: string, toDo: string): string {
  return /[。？]$/.test(seen) ? `${seen}${toDo}` : `${seen} ${toDo}`;
}
