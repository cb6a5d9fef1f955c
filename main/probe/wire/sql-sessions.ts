import { createSessionCache } from "./session-cache";

/** A result row with its values as text, exactly as the server sent them. */
export type RawRow = Readonly<Record<string, string | null>>;

export interface SqlSessionCache<S> {
  /**
   * Calls `send` when the session's earlier statements have finished, and returns the rows as JSON. Sessions are shared
   * by `key`; with a null key, the session is closed afterwards. `send` returns null if it sent nothing because the
   * session has ended, and is then called with a new session.
   */
  run(
    key: string | null,
    open: () => Promise<S>,
    send: (session: S) => Promise<readonly RawRow[] | null>,
  ): Promise<string>;
  readonly close: () => void;
}

interface QueuedSession<S> {
  readonly session: S;
  readonly forget: () => void;
  /** The most recently queued statement. */
  last: Promise<unknown>;
}

export function createSqlSessionCache<S>(closeSession: (session: S) => void): SqlSessionCache<S> {
  const sessions = createSessionCache<QueuedSession<S>>(({ session }) => closeSession(session));

  function getOrOpenSession(key: string | null, open: () => Promise<S>): Promise<QueuedSession<S>> {
    const openQueue = async (forget: () => void): Promise<QueuedSession<S>> => ({
      session: await open(),
      forget,
      last: Promise.resolve(),
    });
    return key === null ? openQueue(() => undefined) : sessions.getOrOpen(key, openQueue);
  }

  return {
    run: async (key, open, send) => {
      for (;;) {
        const queued = await getOrOpenSession(key, open);
        // The time spent connecting is not deducted from the statement's timeout, because connecting has its own
        // timeout and may include a password prompt.
        const response = queued.last.then(() => send(queued.session));
        queued.last = response.catch(() => undefined);
        try {
          const rows = await response;
          if (rows !== null) return JSON.stringify(rows);
          queued.forget();
        } finally {
          if (key === null) closeSession(queued.session);
        }
      }
    },
    close: sessions.close,
  };
}
