import { withDeadline } from "./deadline";
import { OutcomeUnknownError, type ServicePasswordProvider } from "./service-login";
import { createSessionCache } from "./session-cache";

/** A result row with its values as text, exactly as the server sent them. */
export type RawRow = Readonly<Record<string, string | null>>;

export interface SharedSession {
  readonly key: string;
  /** Set by polls, which keep no state in a session. Theirs is replaced from time to time. */
  readonly isRoutine: true | undefined;
}

/** How a call opens a session, if there is none. */
export interface SessionLogin<S> {
  readonly service: string;
  readonly node: string;
  readonly deadlineMs: number;
  open(passwords: ServicePasswordProvider): Promise<S>;
}

/** A login that is under way. Other calls wait for it instead of starting their own. */
interface PendingLogin {
  readonly deadlineMs: number;
  /** Set while it waits for a password, which says nothing about the server. */
  needsPassword: boolean;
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
    login: SessionLogin<S>,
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

function createQueue<S>(session: S, forget: () => void): QueuedSession<S> {
  return { session, forget, last: Promise.resolve(), serialCount: 0 };
}

export function createSqlSessionCache<S>(
  closeSession: (session: S) => void,
  passwords: ServicePasswordProvider,
): SqlSessionCache<S> {
  const sessions = createSessionCache<QueuedSession<S>>(({ session }) => closeSession(session));
  const pendingLogins = new Map<string, PendingLogin>();

  async function openShared(key: string, login: SessionLogin<S>, forget: () => void): Promise<QueuedSession<S>> {
    const pending = { deadlineMs: login.deadlineMs, needsPassword: false };
    const take: ServicePasswordProvider["take"] = (...request) => {
      pending.needsPassword = true;
      return passwords.take(...request).finally(() => (pending.needsPassword = false));
    };
    pendingLogins.set(key, pending);
    try {
      return createQueue(await login.open({ ...passwords, take }), forget);
    } finally {
      if (pendingLogins.get(key) === pending) pendingLogins.delete(key);
    }
  }

  /**
   * A call keeps its own deadline while it waits for the login of a much more patient one. Otherwise a background read
   * would delay every poll of a hung server.
   */
  async function getOrOpenSession(shared: SharedSession | null, login: SessionLogin<S>): Promise<QueuedSession<S>> {
    if (shared === null) return createQueue(await login.open(passwords), () => undefined);
    const { key, isRoutine } = shared;
    const opening = sessions.getOrOpen(key, (forget) => openShared(key, login, forget), isRoutine && drainQueue);
    const pending = pendingLogins.get(key);
    const { service, node, deadlineMs } = login;
    if (pending === undefined || pending.deadlineMs < 2 * deadlineMs) return opening;
    const joinedAtMs = performance.now();
    return withDeadline(opening, deadlineMs, { service, node }, () => undefined).catch((error: unknown) => {
      const waitedForPassword = pending.needsPassword || (passwords.lastWaitEndedAt?.(node) ?? 0) > joinedAtMs;
      if (waitedForPassword) return opening;
      throw error;
    });
  }

  return {
    run: async (shared, login, send, sendAhead) => {
      for (let timeoutsAhead = 0; ;) {
        const queued = await getOrOpenSession(shared, login);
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
