import { linkSync, readFileSync, renameSync, rmSync } from "node:fs";
import { hostname } from "node:os";
import { currentFormatVersion } from "../files/format-version";
import { createFileDurably } from "../files/durable-write";

/**
 * The process that holds a lock. `startedAt` distinguishes it from a later process with the same PID, and is null if
 * the system does not report start times.
 */
export interface LockHolder {
  readonly host: string;
  /**
   * The machine ID, which is independent of the host name. Null if the machine has none or an older version wrote the
   * lock.
   */
  readonly machine: string | null;
  /**
   * The boot ID, which is unique even among cloned machines. Null if the system does not report it or an older version
   * wrote the lock.
   */
  readonly boot: string | null;
  readonly pid: number;
  readonly startedAt: string | null;
  /** Distinguishes two holders within one process. */
  readonly token: string;
}

export type LockResult =
  | { readonly kind: "held"; readonly release: () => void }
  /** `by` is null if a newer version wrote the lock in an unrecognized format. */
  | { readonly kind: "busy"; readonly by: LockHolder | null };

/**
 * Tries to acquire a lock file without waiting. A lock whose process has exited is taken over, unless it belongs to
 * another machine, whose processes cannot be checked. Throws if the disk is full or not writable, and leaves no files
 * behind.
 */
export function tryAcquireLock(path: string, token: string): LockResult {
  // Check the lock first, so that a waiting caller does not write to the disk on every attempt.
  const now = readFileOrNull(path);
  if (now !== null && isBusy(now)) return { kind: "busy", by: parseLockHolder(now) };
  const self: LockHolder = {
    host: hostname(),
    machine: readMachineId(),
    boot: readBootId(),
    pid: process.pid,
    startedAt: readProcessStartTime(process.pid),
    token,
  };
  const own = `${path}.${token}`;
  try {
    // Flush the content before linking the file into place, so that a power failure cannot leave a lock without an
    // owner.
    createFileDurably(own, Buffer.from(JSON.stringify({ ...self, format: currentFormatVersion })));
    for (let attempt = 0; attempt < 3; attempt += 1) {
      if (tryLink(own, path)) return { kind: "held", release: () => release(path, token) };
      const text = readFileOrNull(path);
      if (text === null) continue;
      if (isBusy(text)) return { kind: "busy", by: parseLockHolder(text) };
      removeStaleLock(path, `${own}.stale`, text);
    }
    return { kind: "busy", by: parseLockHolder(readFileOrNull(path) ?? "") };
  } finally {
    rmSync(own, { force: true });
  }
}

/** Returns true if a running process holds the lock. Writes nothing. */
export function isLockHeld(path: string): boolean {
  const text = readFileOrNull(path);
  return text !== null && isBusy(text);
}

function tryLink(own: string, path: string): boolean {
  try {
    // Unlike a rename, a hard link fails if the target exists, and the lock file appears with its complete content.
    linkSync(own, path);
    return true;
  } catch (error) {
    if ((error as NodeJS.ErrnoException).code === "EEXIST") return false;
    throw error;
  }
}

/** Removes a stale lock. If another process has replaced it since it was read, that process's lock is restored. */
function removeStaleLock(path: string, aside: string, stale: string): void {
  try {
    renameSync(path, aside);
  } catch (error) {
    if ((error as NodeJS.ErrnoException).code === "ENOENT") return;
    throw error;
  }
  if (readFileOrNull(aside) !== stale) tryLink(aside, path);
  rmSync(aside, { force: true });
}

function release(path: string, token: string): void {
  if (parseLockHolder(readFileOrNull(path) ?? "")?.token === token) rmSync(path, { force: true });
}

function readFileOrNull(path: string): string | null {
  try {
    return readFileSync(path, "utf8");
  } catch (error) {
    if ((error as NodeJS.ErrnoException).code === "ENOENT") return null;
    throw error;
  }
}

function parseLockHolder(text: string): LockHolder | null {
  try {
    const { host, machine, boot, pid, startedAt, token } = JSON.parse(text) as Partial<LockHolder>;
    const toStringOrNull = (value: unknown): string | null => (typeof value === "string" ? value : null);
    return typeof host === "string" && typeof pid === "number" && typeof token === "string"
      ? {
          host,
          machine: toStringOrNull(machine),
          boot: toStringOrNull(boot),
          pid,
          startedAt: toStringOrNull(startedAt),
          token,
        }
      : null;
  } catch (error) {
    if (error instanceof SyntaxError) return null;
    throw error;
  }
}

function isBusy(text: string): boolean {
  const by = parseLockHolder(text);
  return by === null ? !isCorruptLock(text) : isHolderAlive(by);
}

/**
 * Returns true if the lock file is empty, zero-filled or truncated. Such a file can only come from an older version
 * after a power failure, so its holder is no longer running.
 */
function isCorruptLock(text: string): boolean {
  try {
    JSON.parse(text);
    return false;
  } catch (error) {
    if (error instanceof SyntaxError) return true;
    throw error;
  }
}

function isHolderAlive(holder: LockHolder): boolean {
  const { pid, startedAt } = holder;
  if (isOnOtherMachine(holder)) return true;
  try {
    process.kill(pid, 0);
  } catch (error) {
    // Only ESRCH means that the process has exited. EPERM means that it exists but belongs to another user.
    if ((error as NodeJS.ErrnoException).code === "ESRCH") return false;
  }
  const now = readProcessStartTime(pid);
  return now === null ? process.platform !== "linux" : startedAt === null || now === startedAt;
}

/**
 * Returns true if the holder is on another machine. A machine keeps its ID when it is renamed, for example by DHCP, but
 * clones of one image share an ID and may share a home directory. If the host name differs, the boot ID must therefore
 * match too.
 */
function isOnOtherMachine({ host, machine, boot }: LockHolder): boolean {
  const here = readMachineId();
  if (host === hostname()) return machine !== null && here !== null && machine !== here;
  return machine === null || boot === null || machine !== here || boot !== readBootId();
}

/** Returns the systemd machine ID, or null. An image that has never booted contains `uninitialized` instead. */
function readMachineId(): string | null {
  return /^[0-9a-f]{32}$/.exec(readFileOrNull("/etc/machine-id")?.trim() ?? "")?.[0] ?? null;
}

function readBootId(): string | null {
  return readFileOrNull("/proc/sys/kernel/random/boot_id")?.trim() ?? null;
}

/**
 * Returns a process's start time in clock ticks since boot. Returns null if there is no /proc, or the process has
 * exited or is a zombie.
 * ```
 * 4711 (node) S 1 4711 4711 0 -1 4194304 … 8835217 …
 * ```
 */
function readProcessStartTime(pid: number): string | null {
  const text = readFileOrNull(`/proc/${pid}/stat`);
  if (text === null) return null;
  const [state, ...rest] = text.slice(text.lastIndexOf(")") + 2).split(" ");
  return state === "Z" || state === "X" ? null : (rest[18] ?? null);
}
