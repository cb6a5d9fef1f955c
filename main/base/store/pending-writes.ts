// Collects what polls have found, so that a whole fleet shares one commit. Nothing that a user has confirmed waits here.
import { stringifyRecord } from "../files/storable-json";
import { putRow } from "./state-file";
import { selectDigest, type StateRows } from "./state-rows";
import { logStoreFailure } from "./store-error";

interface PendingWrite {
  readonly kind: string;
  readonly key: string;
  readonly value: unknown;
  /** If set, the write applies only while the stored record has this digest. */
  readonly baseDigest?: string | null | undefined;
  readonly isRoutine: boolean;
}

export interface PendingWrites {
  put(write: PendingWrite): void;
  /** Returns the write that replaces the stored record with this digest. */
  find(kind: string, key: string, digest: string | null): PendingWrite | null;
  listKeys(kind: string): readonly string[];
  /** Drops what a confirmed write has overtaken, in every kind if none is given, and has the copy updated. */
  noteWritten(kind: string | null, key: string): void;
  flush(): void;
}

const promptDelayMs = 500;
const routineDelayMs = 60_000;
const retryDelayMs = 5_000;

function appliesTo({ baseDigest }: PendingWrite, digest: string | null): boolean {
  return baseDigest === undefined || baseDigest === digest;
}

export function createPendingWrites(rows: StateRows, nowMs: () => number): PendingWrites {
  const writes = new Map<string, PendingWrite>();
  let timer: { readonly handle: NodeJS.Timeout; readonly delayMs: number } | null = null;

  function schedule(delayMs: number): void {
    if (timer !== null && timer.delayMs <= delayMs) return;
    clearTimeout(timer?.handle);
    timer = { handle: setTimeout(flush, delayMs).unref(), delayMs };
  }

  function writeAll(): void {
    rows.write((database) => {
      for (const write of writes.values()) {
        const { kind, key, value } = write;
        if (!appliesTo(write, selectDigest(database, kind, key))) continue;
        putRow(database, kind, key, value === null ? null : stringifyRecord(value), nowMs());
      }
    });
    writes.clear();
  }

  /** A failure is only logged, because the values hold in this process until the disk takes them. */
  function flush(): void {
    if (timer === null) return;
    clearTimeout(timer.handle);
    timer = null;
    try {
      if (writes.size > 0) writeAll();
      rows.updateCopy();
    } catch (error) {
      logStoreFailure("state", error);
      schedule(retryDelayMs);
    }
  }

  return {
    put: (write) => {
      const id = `${write.kind}\0${write.key}`;
      const isOwed = writes.has(id) && writes.get(id)?.baseDigest === undefined;
      writes.set(id, isOwed ? { ...write, baseDigest: undefined } : write);
      schedule(write.isRoutine ? routineDelayMs : promptDelayMs);
    },
    find: (kind, key, digest) => {
      const write = writes.get(`${kind}\0${key}`);
      return write !== undefined && appliesTo(write, digest) ? write : null;
    },
    listKeys: (kind) => [...writes.values()].flatMap((one) => (one.kind === kind ? one.key : [])),
    noteWritten: (kind, key) => {
      for (const [id, one] of writes) if (one.key === key && one.kind === (kind ?? one.kind)) writes.delete(id);
      schedule(promptDelayMs);
    },
    flush,
  };
}
