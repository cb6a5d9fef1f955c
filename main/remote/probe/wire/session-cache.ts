import { ServiceProtocolError } from "../wire-error";

/** The session calls `forget` when it has ended. */
type OpenSession<S> = (forget: () => void) => Promise<S>;

export interface SessionCache<S> {
  /**
   * Returns the session that is open or opening under this key. Passing `drain`, which waits for a session's requests to
   * end, declares that no caller keeps state in that session, so that a newer one may take its place.
   */
  getOrOpen(key: string, open: OpenSession<S>, drain?: (session: S) => Promise<void>): Promise<S>;
  readonly close: () => void;
}

interface Entry<S> {
  readonly session: Promise<S>;
  loggedInAtMs: number;
  drain?: ((session: S) => Promise<void>) | undefined;
}

/**
 * A session keeps the settings and privileges of its login, and outlives a change of its password. Logging in again at
 * this interval shows what a new client gets.
 */
export const loginIntervalMs = 240_000;

const refusals: readonly ServiceProtocolError["kind"][] = [
  "login-refused",
  "password-missing",
  "permission-denied",
  "database-missing",
  "statement-failed",
  "shutting-down",
];

export function createSessionCache<S>(closeSession: (session: S) => void): SessionCache<S> {
  const entries = new Map<string, Entry<S>>();

  function openEntry(key: string, open: OpenSession<S>): Entry<S> {
    // A newer session may have replaced this one. Removing the newer one would leak its connection.
    const forget = (): void => {
      if (entries.get(key) === entry) entries.delete(key);
    };
    const entry: Entry<S> = { session: open(forget), loggedInAtMs: performance.now() };
    entry.session.catch(forget);
    return entry;
  }

  /** A session that failed to open has reported that to its caller, and has nothing to close. */
  function retire({ session, drain }: Entry<S>): void {
    const closeWhenIdle = async (opened: S): Promise<void> => {
      await drain?.(opened);
      closeSession(opened);
    };
    void session.then(closeWhenIdle, () => undefined);
  }

  /**
   * After a refusal the kept session is given up, and the next call reports why. It stays if the server is only full or
   * slow, because nothing else could then see inside.
   */
  async function logInAgain(key: string, kept: Entry<S>, open: OpenSession<S>): Promise<void> {
    kept.loggedInAtMs = performance.now();
    const fresh = openEntry(key, open);
    const outcome = await fresh.session.then(() => "accepted" as const, classifyFailure);
    const isReplaced = outcome === "refused" || (outcome === "accepted" && kept.drain !== undefined);
    if (!isReplaced || entries.get(key) !== kept) return retire(fresh);
    if (outcome === "accepted") entries.set(key, fresh);
    else entries.delete(key);
    retire(kept);
  }

  return {
    getOrOpen: (key, open, drain) => {
      const entry = entries.get(key) ?? openEntry(key, open);
      entries.set(key, entry);
      entry.drain ??= drain;
      if (performance.now() - entry.loggedInAtMs >= loginIntervalMs) void logInAgain(key, entry, open);
      return entry.session;
    },
    close: () => {
      for (const { session } of entries.values()) session.then(closeSession, () => undefined);
      entries.clear();
    },
  };
}

function classifyFailure(error: unknown): "refused" | "inconclusive" {
  return error instanceof ServiceProtocolError && refusals.includes(error.kind) ? "refused" : "inconclusive";
}
