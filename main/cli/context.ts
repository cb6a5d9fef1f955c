import { existsSync } from "node:fs";
import { join } from "node:path";
import type { Assessment } from "../../contract/assessment";
import type { Gives, RequestName, Takes } from "../../contract/channels";
import { sentence, type Language, type Sentence } from "../../contract/sentence";
import type { Core, ShellPort } from "../core/port";

export interface CommandParts {
  readonly version: string;
  readonly standardDirectory: string;
  readonly out: (line: string) => void;
  readonly err: (line: string) => void;
  /** Left out where nothing is there to draw it: in plain Node. */
  readonly printPdf?: ShellPort["printPdf"];
  /** Settles when the process is asked to end. Left out: at once. */
  readonly untilEnded?: () => Promise<void>;
}

/** Something in the way, already said in full; the command ends with 3. */
export class Stop extends Error {}

export interface Context {
  readonly core: Core;
  readonly parts: CommandParts;
  readonly tell: (one: Sentence) => string;
  readonly language: Language;
  readonly directory: string;
}

export async function ask<N extends RequestName>(
  { core, parts, tell }: Context,
  name: N,
  argument: Takes<N>,
): Promise<Gives<N>> {
  const reply = await core.handle(name, argument);
  if (reply.ok) return reply.value;
  parts.out(`EVENKEEL UNKNOWN - ${tell(reply.sentence)}`);
  throw new Stop();
}

/** The first line on standard output is what a monitoring plugin shows, also of a command line that is wrong. */
export function notUnderstood(parts: CommandParts, tell: Context["tell"]): number {
  parts.out(`EVENKEEL UNKNOWN - ${tell(sentence("cli/not-understood"))}`);
  return 3;
}

export async function clusterNamed(context: Context, name: string): Promise<string> {
  const cluster = (await ask(context, "fleet:read", undefined)).find(
    (one) => one.name === name || one.clusterId === name,
  );
  if (cluster !== undefined) return cluster.clusterId;
  const { directory, parts, tell } = context;
  const unknown = tell(sentence("request/cluster-unknown", { cluster: name }));
  // What is not known of a damaged inventory may have been in it, until one is written again.
  const damage = (await ask(context, "damage:read", undefined)).find(
    ({ file }) => file === "inventory.json" && !existsSync(join(directory, file)),
  );
  parts.out(`EVENKEEL UNKNOWN - ${damage === undefined ? unknown : joined(unknown, tell(damage.sentence))}`);
  throw new Stop();
}

export async function assessed(context: Context, name: string): Promise<Assessment> {
  const clusterId = await clusterNamed(context, name);
  await ask(context, "cluster:refresh", { clusterId });
  const assessment = await ask(context, "cluster:read", { clusterId });
  if (assessment !== null) return assessment;
  context.parts.out(`EVENKEEL UNKNOWN - ${context.tell(sentence("request/nothing-read-yet", { cluster: name }))}`);
  throw new Stop();
}

/** Chinese puts no space after a full stop. */
export function joined(seen: string, toDo: string): string {
  return seen.endsWith("。") ? `${seen}${toDo}` : `${seen} ${toDo}`;
}
