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
import type { RunRecord } from "../../../contract/model/recovery";
import { systemClock } from "../../../main/clock";
import { openJournal, readJournal } from "../../../main/recovery/journal/journal";
import { listClosedSegments, verifyJournal } from "../../../main/recovery/journal/journal-parts";
import { RecoveryError } from "../../../main/recovery/recovery-error";
import { canTransition } from "../../../main/recovery/journal/run-state";
import { planStepSchema, runStateSchema } from "../../../contract/model/recovery";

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

  it("gives the last word on each run", () => {
    const journal = openJournal(path, systemClock);
    expect(journal.runs().map(({ runId, state }) => [runId, state])).toEqual([
      ["one", "done"],
      ["two", "approved"],
    ]);
    journal.close();
  });

  it("cuts off a line that a crash left half written, wherever it was cut", () => {
    const whole = readFileSync(path);
    const lastLine = whole.lastIndexOf(0x0a, whole.length - 2) + 1;
    for (let length = lastLine; length < whole.length; length += 37) {
      writeFileSync(path, whole.subarray(0, length));
      const journal = openJournal(path, systemClock);
      // A line that lacks nothing but its end says what it says.
      const last = length === whole.length - 1 ? "done" : "approved";
      expect(journal.runs().find(({ runId }) => runId === "one")?.state).toBe(last);
      journal.write(run("one", "failed"));
      journal.close();
      expect(verifyJournal(path, null).kind).toBe("whole");
    }
  });

  it("notices every flipped byte", () => {
    const whole = readFileSync(path);
    for (let at = 0; at < whole.length - 1; at += 1) {
      const damaged = Buffer.from(whole);
      damaged[at] = (damaged[at] ?? 0) ^ 1;
      writeFileSync(path, damaged);
      expect([at, verifyJournal(path, null).kind]).toEqual([at, "damaged"]);
    }
  });

  it("is not cut to nothing where it has no line's end, or another kind of it", () => {
    const whole = readFileSync(path);
    const converted = Buffer.from(whole.toString("latin1").replaceAll("\n", "\r"), "latin1");
    const joined = Buffer.from(whole.toString("latin1").replaceAll("\n", ""), "latin1");
    for (const bytes of [converted, joined, Buffer.alloc(2 ** 23), Buffer.from("notes of mine")]) {
      writeFileSync(path, bytes);
      expect(() => openJournal(path, systemClock)).toThrow(RecoveryError);
      expect(readFileSync(path).equals(bytes)).toBe(true);
    }
    // What a power cut leaves of a line that was never acknowledged, and an editor of one that was.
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

  it("goes on in a new file when one is large, in one chain, and keeps what is owed an answer", () => {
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
    for (const head of heads) expect(verifyJournal(path, head)).toMatchObject({ kind: "whole", holdsKept: true });
    const runs = journal.runs();
    // "two" was approved and never ended.
    expect([runs.length < 150, runs.some(({ runId }) => runId === "two"), runs.at(-1)?.runId]).toEqual([
      true,
      true,
      "run-299",
    ]);
    journal.close();
    const anew = openJournal(path, systemClock, 20_000);
    expect(new Set(anew.runs().map(({ runId }) => runId))).toEqual(new Set(runs.map(({ runId }) => runId)));
    anew.close();

    // Ended between the two renames: the written file is not there, and the chain goes on all the same.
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

  it("refuses to go on after damage in the middle", () => {
    const lines = readFileSync(path, "utf8").split("\n");
    writeFileSync(path, [lines[0], lines[2], ""].join("\n"));
    expect(() => openJournal(path, systemClock)).toThrow(RecoveryError);
    appendFileSync(path, "x");
    expect(() => openJournal(path, systemClock)).toThrow(RecoveryError);
  });
});

it("of a run of an older version says that it is not known whether a connection was open", () => {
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

describe("the states of a run", () => {
  it("never lead back to sending, and out of doubt only by evidence", () => {
    const states = runStateSchema.options;
    for (const state of states.filter((one) => one !== "approved"))
      expect([state, canTransition(state, "running")]).toEqual([state, false]);
    expect(states.filter((to) => canTransition("in-doubt", to))).toEqual(["done", "undone", "failed", "stopped"]);
    expect(states.filter((to) => canTransition("refused", to) || canTransition("undone", to))).toEqual([]);
  });
});
