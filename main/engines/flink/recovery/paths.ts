import type { RememberedJob } from "../model/memory";

/** Returns one form for the spellings of a state path. Flink prints `file:///a/` as `file:/a`, and accepts `/_metadata`. */
export function normalizeStatePath(path: string): string {
  return path
    .replace(/^file:\/+/, "/")
    .replace(/^(\w+):\/\/\//, "$1:/")
    .replace(/\/_metadata$/, "")
    .replace(/(?<=.)\/+$/, "");
}

export function isSameStatePath(one: string | null | undefined, other: string): boolean {
  return typeof one === "string" && normalizeStatePath(one) === normalizeStatePath(other);
}

/** Returns the path in a host's own file system, or null for a path in HDFS or an object store. */
export function toLocalPath(path: string): string | null {
  const normalized = normalizeStatePath(path);
  return normalized.startsWith("/") ? normalized : null;
}

/** A path is put into a JSON request as it is, so it must not contain a character that JSON escapes. */
export function isUsableStatePath(path: string): boolean {
  return /^(?:[a-z][\w+.-]*:)?\/[^"\\\p{Control}]*$/iu.test(path);
}

/** Returns the configured checkpoint directory from the path of a checkpoint, `DIRECTORY/[JOB_ID/]chk-N`. */
export function findCheckpointDirectory(checkpointPath: string | null | undefined): string | null {
  return /^(.+?)(?:\/[0-9a-f]{32})?\/chk-\d+$/.exec(checkpointPath ?? "")?.[1] ?? null;
}

/** With `execution.checkpointing.create-subdir: false`, a checkpoint's path does not say which job wrote it. */
export function lacksJobDirectory(path: string): boolean {
  return /(?<!\/[0-9a-f]{32})\/chk-\d+$/.test(path);
}

/** Returns where a job writes its checkpoints. One that it only restored may be a copy in any directory. */
export function findOwnCheckpointDirectory({ checkpoint }: RememberedJob): string | null {
  const mayBeCopy = checkpoint?.triggeredAtMs === null && lacksJobDirectory(checkpoint.path);
  return mayBeCopy ? null : findCheckpointDirectory(checkpoint?.path);
}
