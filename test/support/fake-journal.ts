import type { RunRecord } from "../../contract/model/recovery";
import { createMessage } from "../../contract/i18n/message";
import type { Journal } from "../../main/recovery/runner/journal/journal";
import { RecoveryError } from "../../main/recovery/runner/recovery-error";

/** Simulates `kill -9`: the simulated process runs nothing after this error is thrown. */
export class SimulatedCrashError extends Error {}

/** An in-memory journal that survives a simulated crash. It can simulate a full disk or a crash at any write. */
export interface FakeJournal extends Journal {
  /** Every record ever written, in order. */
  readonly lines: readonly RunRecord[];
  /** The number of the first write, counted from 1, that fails because the disk is full. */
  fullFrom: number;
  /** The write at which the process crashes, and whether the crash happens `before` or `after` the line is stored. */
  killAt: { readonly write: number; readonly when: "before" | "after" } | null;
}

export function createFakeJournal(lines: RunRecord[] = []): FakeJournal {
  let writes = 0;
  let isDead = false;
  const journal: FakeJournal = {
    lines,
    fullFrom: Infinity,
    killAt: null,
    write: (run) => {
      if (isDead) throw new SimulatedCrashError();
      writes += 1;
      const { killAt } = journal;
      const dies = killAt?.write === writes;
      if (dies && killAt.when === "before") {
        isDead = true;
        throw new SimulatedCrashError();
      }
      if (writes >= journal.fullFrom)
        throw new RecoveryError(
          "journal",
          createMessage("recovery/journal-unwritable", { path: "journal", problem: "no space left on device" }),
        );
      // Stores a JSON copy, so that reads return plain data as they would from a disk.
      lines.push(JSON.parse(JSON.stringify(run)) as RunRecord);
      if (dies) {
        isDead = true;
        throw new SimulatedCrashError();
      }
    },
    runs: () => [...new Map(lines.map((run) => [run.runId, run])).values()],
    head: () => String(lines.length),
    problem: () => null,
    close: () => undefined,
  };
  return journal;
}
