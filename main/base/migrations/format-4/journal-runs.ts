// Reads every run of the journal for the migration. The journal itself is never rewritten, because it is a hash chain.
import { readdirSync } from "node:fs";
import { join } from "node:path";
import { z } from "zod";
import { runRecordSchema, type RunRecord } from "../../../../contract/model/recovery";
import { readFormatVersion } from "../../files/format-version";
import { hashChainStartPosition, readHashChainedLog } from "../../files/hash-chain";
import { upgradeJournalledRun } from "../journal-lines";

export interface JournalledRun {
  readonly run: RunRecord;
  /** Set if its operation was given up. */
  readonly isAbandoned: boolean;
  /** Set if all that it had left undone was seen put back. */
  readonly isRepaid: boolean;
}

const lineSchema = z.looseObject({ run: z.looseObject({ runId: z.string() }) });
type Line = z.infer<typeof lineSchema>;

/** Oldest first. Damage ends the reading of a file, and the core reports it when it opens the journal. */
export function readJournalledRuns(directory: string): readonly JournalledRun[] {
  const lines = new Map<string, Line>();
  // The closed segments sort before the active file.
  const segments = readdirSync(directory).filter((name) => /^journal(?:-\d+)?\.log$/.test(name));
  for (const name of segments.sort())
    readHashChainedLog(join(directory, name), hashChainStartPosition, (body) => {
      const line = parseLine(body);
      if (line !== null) lines.set(line.run.runId, line);
      return line !== null;
    });
  return [...lines.values()].flatMap(toJournalledRun).sort((one, other) => one.run.approvedAt - other.run.approvedAt);
}

function parseLine(body: Buffer): Line | null {
  try {
    return lineSchema.safeParse(JSON.parse(body.toString("utf8"))).data ?? null;
  } catch (error) {
    if (error instanceof SyntaxError) return null;
    throw error;
  }
}

function toJournalledRun(line: Line): JournalledRun[] {
  const run = runRecordSchema.safeParse(upgradeJournalledRun(line.run, readFormatVersion(line))).data;
  if (run === undefined) return [];
  const { isAbandoned, isRepaid, operationId } = line.run;
  // Before runs named their operation, only the acknowledgement could end one.
  const wasEnded = operationId === undefined && run.endedAt !== null && !run.needsAcknowledgement;
  return [{ run, isAbandoned: isAbandoned === true || wasEnded, isRepaid: isRepaid === true }];
}
