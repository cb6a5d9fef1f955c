import {
  appendFileSync,
  existsSync,
  mkdtempSync,
  readdirSync,
  readFileSync,
  renameSync,
  rmSync,
  writeFileSync,
} from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterEach, beforeEach, describe, expect, it } from "vitest";
import type { RunRecord } from "../../../../contract/model/recovery";
import { systemClock } from "../../../../main/base/clock";
import { openJournal, readJournal } from "../../../../main/recovery/runner/journal/journal";
import { listClosedSegments, verifyJournal } from "../../../../main/recovery/runner/journal/journal-segments";
import { RecoveryError } from "../../../../main/recovery/runner/recovery-error";
import { canTransition } from "../../../../main/recovery/runner/journal/run-state";
import { planStepSchema, runStateSchema } from "../../../../contract/model/recovery";

function run(runId: string, state: RunRecord["state"]): RunRecord {
  return {
    runId,
    clusterId: "c",
    clusterName: "demo",
    action: "postgresql/failover",
    target: "keel-2",
    risk: "R2",
    state,
    fingerprint: "f",
    operator: "o",
    reason: "",
    approvedAt: 1,
    endedAt: null,
    lease: null,
    leaseId: null,
    origin: [],
    goal: [],
    steps: [],
    acts: [],
    verdict: null,
    undoObstacle: null,
    byHand: null,
    needsAcknowledgement: false,
    wayBackEndedBy: null,
    acknowledgement: null,
  };
}

describe("the journal", () => {
  let directory: string;
  let path: string;
  beforeEach(() => {
    directory = mkdtempSync(join(tmpdir(), "evenkeel-journal-"));
    path = join(directory, "journal.log");
    const journal = openJournal(path, systemClock);
    journal.write(run("one", "approved"));
    journal.write(run("two", "approved"));
    journal.write(run("one", "done"));
    journal.close();
  });
  afterEach(() => rmSync(directory, { recursive: true }));

  it("returns the latest record of each run", () => {
    const journal = openJournal(path, systemClock);
    expect(journal.runs().map(({ runId, state }) => [runId, state])).toEqual([
      ["one", "done"],
      ["two", "approved"],
    ]);
    journal.close();
  });

  it("truncates a line that a crash left incomplete, at any byte position", () => {
    const whole = readFileSync(path);
    const lastLine = whole.lastIndexOf(0x0a, whole.length - 2) + 1;
    for (let length = lastLine; length < whole.length; length += 37) {
      writeFileSync(path, whole.subarray(0, length));
      const journal = openJournal(path, systemClock);
      // A line that lacks only its newline is still valid.
      const last = length === whole.length - 1 ? "done" : "approved";
      expect(journal.runs().find(({ runId }) => runId === "one")?.state).toBe(last);
      journal.write(run("one", "failed"));
      journal.close();
      expect(verifyJournal(path, null).kind).toBe("whole");
    }
  });

  it("detects every corrupted byte", () => {
    const whole = readFileSync(path);
    for (let at = 0; at < whole.length - 1; at += 1) {
      const damaged = Buffer.from(whole);
      damaged[at] = (damaged[at] ?? 0) ^ 1;
      writeFileSync(path, damaged);
      expect([at, verifyJournal(path, null).kind]).toEqual([at, "damaged"]);
    }
  });

  it("is not truncated to empty if it has no newline or uses different line endings", () => {
    const whole = readFileSync(path);
    const converted = Buffer.from(whole.toString("latin1").replaceAll("\n", "\r"), "latin1");
    const joined = Buffer.from(whole.toString("latin1").replaceAll("\n", ""), "latin1");
    for (const bytes of [converted, joined, Buffer.alloc(2 ** 23), Buffer.from("notes of mine")]) {
      writeFileSync(path, bytes);
      expect(() => openJournal(path, systemClock)).toThrow(RecoveryError);
      expect(readFileSync(path).equals(bytes)).toBe(true);
    }
    // A power cut can leave zeros in place of an unacknowledged line, and an editor can alter an acknowledged one.
    for (const [bytes, count] of [
      [Buffer.concat([whole, Buffer.alloc(5_000)]), 2],
      [whole.subarray(0, -1), 2],
      [Buffer.alloc(300), 0],
    ] as const) {
      writeFileSync(path, bytes);
      const journal = openJournal(path, systemClock);
      expect(journal.runs()).toHaveLength(count);
      journal.write(run("late", "approved"));
      journal.close();
      expect(verifyJournal(path, null).kind).toBe("whole");
    }
  });

  it("rotates a large file, continues the hash chain and keeps unresolved runs", () => {
    const journal = openJournal(path, systemClock, 20_000);
    const reader = readJournal(path);
    const heads: string[] = [];
    for (let at = 0; at < 300; at += 1) {
      journal.write(run(`run-${at}`, "done"));
      if (at % 50 === 0) heads.push(journal.head());
      expect([reader.head(), reader.problem()]).toEqual([journal.head(), null]);
    }
    const parts = listClosedSegments(path);
    expect(parts.length).toBeGreaterThan(3);
    expect(parts.map((part) => part.slice(directory.length + 1))).toEqual(
      parts.map((_part, at) => `journal-000${at + 1}.log`),
    );
    for (const head of heads)
      expect(verifyJournal(path, head)).toMatchObject({ kind: "whole", containsGivenDigest: true });
    const runs = journal.runs();
    // The run "two" was approved and never finished.
    expect([runs.length < 150, runs.some(({ runId }) => runId === "two"), runs.at(-1)?.runId]).toEqual([
      true,
      true,
      "run-299",
    ]);
    journal.close();
    const reopened = openJournal(path, systemClock, 20_000);
    expect(new Set(reopened.runs().map(({ runId }) => runId))).toEqual(new Set(runs.map(({ runId }) => runId)));
    reopened.close();

    // Simulates a crash between the two renames: the current file is missing, and the chain must still continue.
    renameSync(path, join(directory, `journal-000${parts.length + 1}.log`));
    const after = openJournal(path, systemClock, 20_000);
    after.write(run("after", "done"));
    after.close();
    expect(verifyJournal(path, null).kind).toBe("whole");
    const [, second = ""] = parts;
    const text = readFileSync(second, "utf8");
    writeFileSync(second, text.replace("demo", "dema"));
    expect(verifyJournal(path, null)).toEqual({ kind: "damaged", path: second, line: 1 });
    rmSync(second);
    expect(verifyJournal(path, null)).toEqual({ kind: "gap", path: parts[2] });
    const still = openJournal(path, systemClock, 20_000);
    still.close();
    expect([readdirSync(directory).filter((name) => name.endsWith(".next")), existsSync(path)]).toEqual([[], true]);
  });

  it("refuses to continue after corruption in the middle", () => {
    const lines = readFileSync(path, "utf8").split("\n");
    writeFileSync(path, [lines[0], lines[2], ""].join("\n"));
    expect(() => openJournal(path, systemClock)).toThrow(RecoveryError);
    appendFileSync(path, "x");
    expect(() => openJournal(path, systemClock)).toThrow(RecoveryError);
  });
});

it("reports the connection state as unknown for a run from an older version", () => {
  const step = {
    title: { code: "t", facts: {} },
    node: "n1",
    reachedAs: "ops@n1:22",
    runsAs: "root",
    shown: "true",
    deadlineMs: 1,
    preconditions: [],
    postconditions: [],
    changes: true,
    undo: { kind: "needless", reason: { code: "r", facts: {} } },
  };
  expect(planStepSchema.parse(step).isConnected).toBeNull();
  expect(planStepSchema.parse({ ...step, isConnected: false }).isConnected).toBe(false);
});

describe("run state transitions", () => {
  it("never return to sending, and leave the in-doubt state only on evidence", () => {
    const states = runStateSchema.options;
    for (const state of states.filter((one) => one !== "approved"))
      expect([state, canTransition(state, "running")]).toEqual([state, false]);
    expect(states.filter((to) => canTransition("in-doubt", to))).toEqual(["done", "undone", "failed", "stopped"]);
    expect(states.filter((to) => canTransition("refused", to) || canTransition("undone", to))).toEqual([]);
  });
});
