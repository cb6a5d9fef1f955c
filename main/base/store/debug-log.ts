import { appendFileSync, existsSync, readFileSync, renameSync, statSync } from "node:fs";
import { redactAll } from "../../../contract/logic/redact";

/**
 * A troubleshooting log of the core process's activity, with one JSON object per line. Disabled unless the user turns
 * it on.
 */
export interface DebugLog {
  /** Appends an event. Never throws, because a full disk must not stop cluster monitoring. */
  note(event: string, fields: Readonly<Record<string, unknown>>): void;
  /** Returns the lines, oldest first. `problem` explains why the log is incomplete, if it is. */
  read(): { readonly lines: readonly string[]; readonly problem: string | null };
}

export interface DebugLogDeps {
  readonly path: string;
  readonly isOn: () => boolean;
  readonly nowMs: () => number;
  /** The maximum size of one file. The previous file is kept as `<path>.1`, and older ones are discarded. */
  readonly maxBytes: number;
}

/**
 * Creates the debug log. Secrets are redacted. A line looks like
 * `{"at":"2026-01-31T03:00:00.000Z","event":"request","name":"fleet:read","tookMs":3}`.
 */
export function createDebugLog({ path, isOn, nowMs, maxBytes }: DebugLogDeps): DebugLog {
  const rotatedPath = `${path}.1`;
  let problem: string | null = null;
  const readLines = (file: string): readonly string[] =>
    existsSync(file)
      ? readFileSync(file, "utf8")
          .split("\n")
          .filter((line) => line !== "")
      : [];
  return {
    note: (event, fields) => {
      if (!isOn()) return;
      const line = `${JSON.stringify(redactAll({ at: new Date(nowMs()).toISOString(), event, ...fields }))}\n`;
      try {
        if (existsSync(path) && statSync(path).size + Buffer.byteLength(line) > maxBytes) renameSync(path, rotatedPath);
        appendFileSync(path, line, { mode: 0o600 });
      } catch (error) {
        problem = (error as Error).message;
      }
    },
    read: () => {
      try {
        return { lines: [...readLines(rotatedPath), ...readLines(path)], problem };
      } catch (error) {
        return { lines: [], problem: (error as Error).message };
      }
    },
  };
}
