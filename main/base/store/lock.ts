import { randomUUID } from "node:crypto";
import { linkSync, rmSync } from "node:fs";
import { hostname } from "node:os";
import { createFileDurably } from "../files/durable-write";
import { renameWithRetry } from "../files/file-in-use";
import { createLocalSystemInfo, readFileOrNull, type LocalSystemInfo } from "./local-system";
import { StoreError } from "./store-error";

/**
 * The process that holds a lock. `startedAt` distinguishes it from a later process with the same PID, and is null if
 * the system does not report start times.
 */
export interface LockHolder {
  readonly host: string;
  /** The machine ID, which is independent of the host name. Null if the machine has none. */
  readonly machine: string | null;
  /** The boot ID, which is unique even among cloned machines. Null if the system does not report it. */
  readonly boot: string | null;
  readonly pid: number;
  readonly startedAt: string | null;
  /** The process's start time in Unix milliseconds, used to detect PID reuse on systems other than Linux. */
  readonly startedAtMs: number | null;
  /** The system's uptime when the lock was taken. */
  readonly uptimeSeconds: number | null;
  /** A unique value for each acquisition of the lock, so that two holders in the same process can be distinguished. */
  readonly token: string;
}

export type LockResult =
  | { readonly kind: "held"; readonly release: () => void }
  /**
   * The lock is held by someone else. `by` identifies the holder, or is null if the lock file has an unrecognized
   * format.
   */
  | { readonly kind: "busy"; readonly by: LockHolder | null };

const localSystem = createLocalSystemInfo(process.platform);

/**
 * Tries to acquire a lock file without waiting. A lock whose process has exited is taken over, unless it belongs to
 * another machine, whose processes cannot be checked. Throws if the disk is full or not writable, and leaves no files
 * behind.
 */
export function tryAcquireLock(path: string, token: string, system = localSystem): LockResult {
  // Check the lock first, so that a waiting caller does not write to the disk on every attempt.
  const now = readFileOrNull(path);
  if (now !== null && isBusy(now, system)) return { kind: "busy", by: parseLockHolder(now) };
  const self: LockHolder = {
    host: hostname(),
    machine: system.readMachineId(),
    boot: system.readBootId(),
    pid: process.pid,
    startedAt: system.readStartTicks(process.pid),
    startedAtMs: Math.round(performance.timeOrigin),
    uptimeSeconds: Math.floor(system.readUptimeSeconds()),
    token,
  };
  const own = `${path}.${token}`;
  try {
    // Flush the content before linking the file into place, so that a power failure cannot leave a lock without an
    // owner.
    createFileDurably(own, Buffer.from(JSON.stringify(self)));
    for (let attempt = 0; attempt < 3; attempt += 1) {
      if (tryLink(own, path)) return { kind: "held", release: () => release(path, token) };
      const text = readFileOrNull(path);
      if (text === null) continue;
      if (isBusy(text, system)) return { kind: "busy", by: parseLockHolder(text) };
      removeStaleLock(path, `${own}.stale`, text);
    }
    return { kind: "busy", by: parseLockHolder(readFileOrNull(path) ?? "") };
  } finally {
    rmSync(own, { force: true });
  }
}

/** The migration of a large history takes about a minute. */
const maxWaitMs = 300_000;
const waitPauseMs = 50;

/** Blocks until the lock is free, and returns the function that releases it. Throws StoreError if it stays taken. */
export function waitForLock(path: string): () => void {
  for (let waitedMs = 0; ; waitedMs += waitPauseMs) {
    const lock = tryAcquireLock(path, randomUUID());
    if (lock.kind === "held") return lock.release;
    if (waitedMs >= maxWaitMs)
      throw new StoreError("in-use", { lock: path, pid: lock.by?.pid ?? "?", host: lock.by?.host ?? "?" });
    Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0, waitPauseMs);
  }
}

/** Returns null unless a running process holds the lock. Writes nothing. */
export function findLockHolder(path: string): { readonly by: LockHolder | null } | null {
  const text = readFileOrNull(path);
  return text !== null && isBusy(text, localSystem) ? { by: parseLockHolder(text) } : null;
}

export function isLockHeld(path: string): boolean {
  return findLockHolder(path) !== null;
}

function tryLink(own: string, path: string): boolean {
  try {
    // Create the lock file as a hard link to a fully written file. This is atomic and, unlike a rename, fails if the
    // lock already exists.
    linkSync(own, path);
    return true;
  } catch (error) {
    if ((error as NodeJS.ErrnoException).code === "EEXIST") return false;
    throw error;
  }
}

/**
 * Removes a stale lock file. If another process has acquired the lock since the caller read the file, that process's
 * lock file is put back.
 */
function removeStaleLock(path: string, quarantinePath: string, stale: string): void {
  try {
    renameWithRetry(path, quarantinePath);
  } catch (error) {
    if ((error as NodeJS.ErrnoException).code === "ENOENT") return;
    throw error;
  }
  if (readFileOrNull(quarantinePath) !== stale) tryLink(quarantinePath, path);
  rmSync(quarantinePath, { force: true });
}

function release(path: string, token: string): void {
  if (parseLockHolder(readFileOrNull(path) ?? "")?.token === token) rmSync(path, { force: true });
}

function parseLockHolder(text: string): LockHolder | null {
  try {
    const stored = JSON.parse(text) as Partial<LockHolder> | null;
    const { host, machine, boot, pid, startedAt, startedAtMs, uptimeSeconds, token } = stored ?? {};
    const toStringOrNull = (value: unknown): string | null => (typeof value === "string" ? value : null);
    return typeof host === "string" && typeof pid === "number" && typeof token === "string"
      ? {
          host,
          machine: toStringOrNull(machine),
          boot: toStringOrNull(boot),
          pid,
          startedAt: toStringOrNull(startedAt),
          startedAtMs: typeof startedAtMs === "number" ? startedAtMs : null,
          uptimeSeconds: typeof uptimeSeconds === "number" ? uptimeSeconds : null,
          token,
        }
      : null;
  } catch (error) {
    if (error instanceof SyntaxError) return null;
    throw error;
  }
}

function isBusy(text: string, system: LocalSystemInfo): boolean {
  const by = parseLockHolder(text);
  return by === null ? !isCorruptLock(text) : isHolderAlive(by, system);
}

/** A lock is complete before it gets its name, so one that is not valid JSON was damaged by a crash, and has no holder. */
function isCorruptLock(text: string): boolean {
  try {
    JSON.parse(text);
    return false;
  } catch (error) {
    if (error instanceof SyntaxError) return true;
    throw error;
  }
}

/** The tolerance when comparing process start times, because `ps` reports only whole seconds. */
const startToleranceMs = 2_000;
/**
 * A lock younger than this is assumed to be held by a running process. This avoids a slow process lookup for file locks
 * that normally last milliseconds.
 */
const recentLockSeconds = 5;

function isHolderAlive(holder: LockHolder, system: LocalSystemInfo): boolean {
  const { pid, startedAt } = holder;
  if (isOnOtherMachine(holder, system)) return true;
  try {
    process.kill(pid, 0);
  } catch (error) {
    // Only ESRCH means that the process has exited. EPERM means that it exists but belongs to another user.
    if ((error as NodeJS.ErrnoException).code === "ESRCH") return false;
  }
  if (system.platform !== "linux") return !isPidReused(holder, system);
  const now = system.readStartTicks(pid);
  return now !== null && (startedAt === null || now === startedAt);
}

/**
 * Returns true if the lock's PID certainly no longer belongs to the process that took the lock. That is the case after
 * a reboot, or if the current process with that PID started later. Reboots are detected from uptime, because the
 * reported boot time shifts when the clock is set.
 */
function isPidReused({ pid, startedAtMs, uptimeSeconds }: LockHolder, system: LocalSystemInfo): boolean {
  if (startedAtMs === null || uptimeSeconds === null) return false;
  const uptimeNowSeconds = system.readUptimeSeconds();
  const ageSeconds = uptimeNowSeconds - uptimeSeconds;
  const hasRebooted = ageSeconds < -recentLockSeconds;
  if (hasRebooted) return true;
  const seemsOfThisBoot = startedAtMs > Date.now() - uptimeNowSeconds * 1000;
  if (seemsOfThisBoot && ageSeconds < recentLockSeconds) return false;
  const createdAtMs = system.queryStartMs(pid);
  return createdAtMs !== null && createdAtMs > startedAtMs + startToleranceMs;
}

/**
 * Returns true if the lock was taken on another machine that shares this directory. If the host name matches, the
 * machine is the same unless the machine IDs differ. If the host name differs, this machine may have been renamed, so
 * the machine IDs are compared. Except on macOS, the boot IDs must then match too, because cloned images share a
 * machine ID.
 */
function isOnOtherMachine({ host, machine, boot }: LockHolder, system: LocalSystemInfo): boolean {
  const here = system.readMachineId();
  if (host === hostname()) return machine !== null && here !== null && machine !== here;
  if (machine === null || machine !== here) return true;
  return system.platform !== "darwin" && (boot === null || boot !== system.readBootId());
}
