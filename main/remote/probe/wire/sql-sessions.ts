import { OutcomeUnknownError } from "./service-login";
import { createSessionCache } from "./session-cache";

/** A result row with its values as text, exactly as the server sent them. */
export type RawRow = Readonly<Record<string, string | null>>;

export interface SharedSession {
  readonly key: string;
  /** Set by polls, which keep no state in a session. Theirs is replaced from time to time. */
  readonly isRoutine: true | undefined;
}

export interface SqlSessionCache<S> {
  /**
   * Calls `send` when the session's earlier statements have finished, and returns the rows as JSON. Unless it is
   * `shared`, the session is closed afterwards. `send` returns null if it sent nothing because the
   * session has ended, and is then called with a new session. `sendAhead` is called at once, if every earlier statement
   * has been sent too, and its result is passed to `send`. A statement fails unsent if earlier ones time out in three
   * sessions in a row.
   */
  run<A>(
    shared: SharedSession | null,
    open: () => Promise<S>,
    send: (session: S, sentAhead: A | undefined) => Promise<readonly RawRow[] | null>,
    sendAhead?: (session: S) => A | undefined,
  ): Promise<string>;
  readonly close: () => void;
}

interface QueuedSession<S> {
  readonly session: S;
  readonly forget: () => void;
  /** The most recently queued statement. */
  last: Promise<unknown>;
  /** The number of unfinished statements that were not sent ahead. */
  serialCount: number;
  /** The timeout that ended the session. */
  timeout?: Error;
}

/**
 * A timeout ends its session, and the statements behind it move to a new one. On a slow server each of them would time
 * out in turn, so that one poll would start a dozen sessions. Two slow statements still harm only themselves.
 */
const maxTimeoutsAhead = 3;

async function drainQueue(queued: QueuedSession<unknown>): Promise<void> {
  const { last } = queued;
  await last;
  if (queued.last !== last) await drainQueue(queued);
}

export function createSqlSessionCache<S>(closeSession: (session: S) => void): SqlSessionCache<S> {
  const sessions = createSessionCache<QueuedSession<S>>(({ session }) => closeSession(session));

  function getOrOpenSession(shared: SharedSession | null, open: () => Promise<S>): Promise<QueuedSession<S>> {
    const openQueue = async (forget: () => void): Promise<QueuedSession<S>> => ({
      session: await open(),
      forget,
      last: Promise.resolve(),
      serialCount: 0,
    });
    return shared === null
      ? openQueue(() => undefined)
      : sessions.getOrOpen(shared.key, openQueue, shared.isRoutine && drainQueue);
  }

  return {
    run: async (shared, open, send, sendAhead) => {
      for (let timeoutsAhead = 0; ;) {
        const queued = await getOrOpenSession(shared, open);
        const sentAhead = queued.serialCount === 0 ? sendAhead?.(queued.session) : undefined;
        if (sentAhead === undefined) queued.serialCount += 1;
        // The time spent connecting is not deducted from the statement's timeout, because connecting has its own
        // timeout and may include a password prompt.
        const response = queued.last.then(() => send(queued.session, sentAhead));
        queued.last = response.catch((error: unknown) => {
          if (error instanceof OutcomeUnknownError && error.problem.kind === "silent") queued.timeout = error.problem;
        });
        try {
          const rows = await response;
          if (rows !== null) return JSON.stringify(rows);
          queued.forget();
          if (queued.timeout === undefined) continue;
          timeoutsAhead += 1;
          if (timeoutsAhead === maxTimeoutsAhead) throw queued.timeout;
        } finally {
          if (sentAhead === undefined) queued.serialCount -= 1;
          if (shared === null) closeSession(queued.session);
        }
      }
    },
    close: sessions.close,
  };
}
