// The facts about running backups, transactions and jobs. `shared/safety/work-in-flight.ts` decides which of them a plan names.
import type { Message } from "../../../contract/i18n/message";

export interface Interruption {
  readonly member: string;
  readonly kind:
    | "stop"
    /** All of its clients' sessions end. */
    | "disconnect"
    /** The last three are the parts in a planned change of leader. If the cluster elects, every candidate has `new-leader`. */
    | "demotion"
    | "promotion"
    | "new-leader";
}

export interface WorkInFlight {
  readonly kind: "backup" | "transaction" | "job";
  /** Such as the program and its account. It must not change while the work runs, and never holds a statement. */
  readonly name: string;
  /** Null if the server does not say. */
  readonly ageMs: number | null;
}

/** Null while a lookup is pending. */
export type WorkReading =
  | { readonly kind: "value"; readonly value: readonly WorkInFlight[] }
  | { readonly kind: "failed" | "not-there"; readonly reason: Message }
  | null;
