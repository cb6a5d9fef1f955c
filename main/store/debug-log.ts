import { appendFileSync, existsSync, readFileSync, renameSync, statSync } from "node:fs";
import { redactAll } from "../../contract/logic/redact";
import { currentFormat } from "../files/format-version";

/** What the core did, a line of JSON each, for a person who looks for the cause of a fault. Off unless a person wants it. */
export interface DebugLog {
  /** Never throws: a full disk must not keep clusters from being read. */
  note(event: string, facts: Readonly<Record<string, unknown>>): void;
  /** Oldest first, and why it is not whole where it is not. */
  read(): { readonly lines: readonly string[]; readonly problem: string | null };
}

export interface DebugLogParts {
  readonly path: string;
  readonly isOn: () => boolean;
  readonly nowMs: () => number;
  /** Of one file; the one before it is kept as `<path>.1`, and nothing older. */
  readonly maxBytes: number;
}

/** Lines read `{"at":"2026-01-31T03:00:00.000Z","event":"request","name":"fleet:read","tookMs":3,"format":3}`, with secrets taken out. */
export function createDebugLog({ path, isOn, nowMs, maxBytes }: DebugLogParts): DebugLog {
  const before = `${path}.1`;
  let problem: string | null = null;
  const linesOf = (file: string): readonly string[] =>
    existsSync(file)
      ? readFileSync(file, "utf8")
          .split("\n")
          .filter((line) => line !== "")
      : [];
  return {
    note: (event, facts) => {
      if (!isOn()) return;
      const line = `${JSON.stringify(redactAll({ at: new Date(nowMs()).toISOString(), event, ...facts, format: currentFormat }))}\n`;
      try {
        if (existsSync(path) && statSync(path).size + Buffer.byteLength(line) > maxBytes) renameSync(path, before);
        appendFileSync(path, line, { mode: 0o600 });
      } catch (error) {
        problem = (error as Error).message;
      }
    },
    read: () => {
      try {
        return { lines: [...linesOf(before), ...linesOf(path)], problem };
      } catch (error) {
        return { lines: [], problem: (error as Error).message };
      }
    },
  };
}
