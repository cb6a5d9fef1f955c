export interface SessionCache<S> {
  /** Returns the session that is open or opening under this key. The session calls `forget` when it has ended. */
  getOrOpen(key: string, open: (forget: () => void) => Promise<S>): Promise<S>;
  readonly close: () => void;
}

export function createSessionCache<S>(closeSession: (session: S) => void): SessionCache<S> {
  const sessions = new Map<string, Promise<S>>();
  return {
    getOrOpen: (key, open) => {
      const existing = sessions.get(key);
      if (existing !== undefined) return existing;
      // A newer session may have replaced this one. Removing the newer one would leak its connection.
      const forget = (): void => {
        if (sessions.get(key) === opening) sessions.delete(key);
      };
      const opening = open(forget);
      sessions.set(key, opening);
      opening.catch(forget);
      return opening;
    },
    close: () => {
      // A session that failed to open has reported that to its caller, and has nothing to close.
      for (const session of sessions.values()) session.then(closeSession, () => undefined);
      sessions.clear();
    },
  };
}
