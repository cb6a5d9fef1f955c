// What an engine says about the logins of its clients. `main/recovery/client-check/logins` judges it for the leaders.
import type { MessageCode } from "../i18n/message";

export interface ClientAccess {
  /** The cumulative number of failed logins, if the server counts them. */
  readonly refusedCount?: number | undefined;
  /** What to check if only that number is known, for a server whose clients have no passwords. */
  readonly refusalAdvice?: MessageCode;
  /** Set if clients need this server although it is no leader. Its logins are then judged too. */
  readonly servesInEveryRole?: true;
  /** For a server that counts requests without a login too: the others' share of the latest requests. */
  readonly admittedShare?: number;
  /** Parses a line of the server's log. Returns null for any other line, and for a replica's login. */
  readonly parseRefusal?: ((line: string) => Omit<LoginRefusal, "atMs"> | null) | undefined;
}

export interface LoginRefusal {
  readonly account: string;
  /** Null if the server does not say where the client is. */
  readonly host: string | null;
  /** `expired`, `locked` and `limit` concern an account that exists. A single stray client can cause the others. */
  readonly reason: "password" | "expired" | "host" | "locked" | "limit";
  readonly atMs: number;
}
