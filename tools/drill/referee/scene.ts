import type { LabConsole } from "../../lab/console";
import type { Client } from "./client";
import type { Range } from "./judge";
import type { Said } from "./statements";
import type { RefereeTarget, Site, Weakness } from "./target";

/** A round whose weaknesses are planted. */
export interface Scene extends Site {
  readonly target: RefereeTarget;
  readonly weaknesses: readonly Weakness[];
  readonly evenkeel: LabConsole;
  readonly clusterId: string;
  readonly client: Client;
  /** What the client saw before the predictions. An event is not blamed for what was broken already. */
  readonly before: { readonly atMs: number; readonly isServed: boolean; readonly parts: readonly string[] };
  /** Records what Evenkeel says. */
  quote(...statements: readonly Said[]): void;
  /** Records what the client sees: an amount of the harm, or whether it happened. */
  observe(harm: string, amount: Range | boolean, detail?: string): void;
  note(line: string): void;
}
