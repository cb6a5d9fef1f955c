import { randomUUID } from "node:crypto";
import { dirname, join } from "node:path";
import { createMessage, type Message } from "../../../../contract/i18n/message";
import type { Clock } from "../../../base/clock";
import { writeWithReserve } from "../../../base/files/reserve";
import { openJournal, readJournal, type Journal } from "./journal";
import { RecoveryError } from "../recovery-error";
import { tryAcquireLock, type LockResult } from "../../../base/store/lock";

/**
 * This process's handle on the journal. If the journal is unavailable, recoveries are blocked but monitoring continues.
 */
export interface JournalHandle {
  readonly journal: Journal;
  /** The reason that this process cannot run recoveries, or null if it can. */
  readonly barred: Message | null;
  /** True if this process holds the journal lock, which means that no other process can be executing a recovery. */
  readonly isAlone: boolean;
  close(): void;
}

export function openJournalWithLock(directory: string, mayRecover: boolean, clock: Clock): JournalHandle {
  const path = join(directory, "journal.log");
  const lockPath = join(directory, "journal.lock");
  const lock = mayRecover ? tryLockJournal(lockPath) : null;
  const blocker = findLockBlocker(lock, lockPath);
  const { journal, problem } =
    blocker === null ? openWritableOrReadOnly(path, clock) : { journal: readJournal(path), problem: blocker };
  return {
    journal,
    barred: problem,
    isAlone: blocker === null,
    close: () => {
      journal.close();
      if (lock?.kind === "held") lock.release();
    },
  };
}

function openWritableOrReadOnly(
  path: string,
  clock: Clock,
): { readonly journal: Journal; readonly problem: Message | null } {
  try {
    return { journal: openJournal(path, clock), problem: null };
  } catch (error) {
    if (!(error instanceof RecoveryError)) throw error;
    return { journal: readJournal(path), problem: error.sentence };
  }
}

type JournalLock = LockResult | { readonly kind: "failed"; readonly problem: string };

/**
 * Tries to take the journal's lock. An I/O error is returned as `failed`, because a disk that cannot store the lock
 * file cannot store the journal either.
 */
function tryLockJournal(path: string): JournalLock {
  try {
    return writeWithReserve(dirname(path), 0, () => tryAcquireLock(path, randomUUID()));
  } catch (error) {
    return { kind: "failed", problem: (error as Error).message };
  }
}

/** Returns the reason that recoveries are blocked if this process does not hold the journal lock, otherwise null. */
function findLockBlocker(lock: JournalLock | null, path: string): Message | null {
  if (lock === null) return createMessage("recovery/only-reads");
  switch (lock.kind) {
    case "held":
      return null;
    case "busy":
      return createMessage("recovery/journal-in-use", { pid: lock.by?.pid ?? "?", host: lock.by?.host ?? "?", path });
    case "failed":
      return createMessage("recovery/journal-unwritable", { path, problem: lock.problem });
  }
}
