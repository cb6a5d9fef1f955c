import { execFileSync } from "node:child_process";
import {
  closeSync,
  copyFileSync,
  mkdtempSync,
  openSync,
  renameSync,
  rmSync,
  statSync,
  truncateSync,
  writeFileSync,
  writeSync,
} from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { describe, expect, it, onTestFinished, vi } from "vitest";
import { createFaultNotice, describeNoIncidents, describeOwnFault } from "../../../../contract/logic/own-faults";
import { alertChannelDefaults } from "../../../../contract/model/alerts";
import { listConcerns } from "../../../../main/reporting/alerts/concerns";
import { formatPrometheusMetrics } from "../../../../main/reporting/alerts/prometheus";
import { updateReminders } from "../../../../main/reporting/alerts/reminders";
import { emptyAlertState } from "../../../../main/reporting/alerts/state";
import { systemClock } from "../../../../main/base/clock";
import { createCore } from "../../../../main/app/core/core";
import { startSelfChecks } from "../../../../main/app/core/self-checks";
import { fillReserve, measureReserveBytes, reserveBytes } from "../../../../main/base/files/reserve";
import { openJournal } from "../../../../main/recovery/runner/journal/journal";
import { verifyJournal } from "../../../../main/recovery/runner/journal/journal-segments";
import { openJournalWithLock } from "../../../../main/recovery/runner/journal/open-journal";
import { classifyDiskSpace } from "../../../../main/base/store/disk-space";
import { createEventHistoryStore } from "../../../../main/base/store/events";
import { unavailableKeyStorage } from "../../../../main/base/store/secrets";
import { createRunnerHarness } from "../../recovery/runner/runner-harness";
import { buildFindingAssessment } from "../../base/store/sample-assessments";
import { openFixture } from "../../base/migrations/fixture";
import { openHistoryStore } from "../../../support/stores";

const steps = [
  { name: "a", undo: "by" },
  { name: "b", undo: "by" },
];

function makeDirectory() {
  const directory = mkdtempSync(join(tmpdir(), "evenkeel-faults-"));
  onTestFinished(() => rmSync(directory, { recursive: true }));
  return directory;
}

function mountDisk() {
  const directory = makeDirectory();
  execFileSync("mount", ["-t", "tmpfs", "-o", "size=32m", "tmpfs", directory]);
  onTestFinished(() => void execFileSync("umount", ["-l", directory]));
  return {
    directory,
    fill: (bytes = 32 << 20) =>
      execFileSync("sh", ["-c", `head -c ${bytes} /dev/zero >>'${directory}/filler' 2>/dev/null || true`]),
    free: () => rmSync(join(directory, "filler")),
  };
}

function zeroPage(path, page) {
  const handle = openSync(path, "r+");
  writeSync(handle, Buffer.alloc(4_096), 0, 4_096, page * 4_096);
  closeSync(handle);
}

describe.runIf(process.getuid?.() === 0)("a disk that fills", () => {
  it("is announced before it is full, when it is full and when there is space again", async () => {
    const { directory, fill, free } = mountDisk();
    const core = createCore({
      ...{ userDataDirectory: directory, version: "1.0.0", sshConfigPath: "/dev/null", watch: true, mayRecover: true },
      shell: { keyStorage: unavailableKeyStorage },
    });
    onTestFinished(() => core.close());
    const announced = [];
    core.onEvent(
      (name, notices) => name === "damage:changed" && announced.push(notices.map((one) => one.sentence.code)),
    );
    const waitFor = (check) => vi.waitFor(check, { timeout: 30_000 });
    await waitFor(() => expect(measureReserveBytes(directory)).toBe(reserveBytes));
    for (const [index, change] of [() => fill(26 << 20), () => fill(), free].entries()) {
      change();
      await waitFor(() => expect(announced).toHaveLength(index + 1));
    }
    expect(announced).toEqual([["store/disk-low"], ["store/disk-full.reserve"], []]);
  }, 120_000);

  it("takes the lock and a whole run from the reserve, although something else fills what is freed", async () => {
    const { directory, fill } = mountDisk();
    const run = { ...(await createRunnerHarness(steps).run()), reason: "x".repeat(20_000) };
    fillReserve(directory, Infinity);
    fill();
    const { journal, barred, close } = openJournalWithLock(directory, true, systemClock);
    for (let line = 0; line < 30; line += 1) {
      fill();
      journal.write(run);
    }
    close();
    expect([barred, verifyJournal(join(directory, "journal.log"), null)]).toMatchObject([null, { lineCount: 30 }]);
    expect(measureReserveBytes(directory)).toBeGreaterThan(reserveBytes / 2);
  });

  it("refuses a line without a reserve, and takes the next once there is space", async () => {
    const { directory, fill, free } = mountDisk();
    const run = { ...(await createRunnerHarness(steps).run()), reason: "x".repeat(20_000) };
    const path = join(directory, "journal.log");
    const journal = openJournal(path, systemClock);
    journal.write(run);
    fill();
    expect(() => journal.write(run)).toThrow("journal");
    free();
    journal.write(run);
    journal.close();
    expect(verifyJournal(path, null)).toMatchObject({ kind: "whole", lineCount: 2 });
  });
});

it("records the end of a run that a full disk cut short, without a restart", async () => {
  const harness = createRunnerHarness(steps);
  harness.journal.fullFrom = 4;
  await harness.run();
  harness.runner.recordAbandonedRuns();
  expect(harness.last().state).toBe("running");
  harness.journal.fullFrom = Infinity;
  harness.runner.recordAbandonedRuns();
  expect(harness.last()).toMatchObject({
    endedAt: expect.any(Number),
    verdict: { code: "recovery/interrupted-by-journal" },
  });
});

it("does not warn of a large disk with little of it free, and does not flap at the limit", () => {
  const classify = (freeGib, before) =>
    classifyDiskSpace({ freeBytes: freeGib * 2 ** 30, totalBytes: 2 ** 40 }, before);
  expect([classify(20, "ok"), classify(1.1, "ok"), classify(0.9, "ok"), classify(1.1, "low")]).toEqual([
    "ok",
    "ok",
    "low",
    "low",
  ]);
});

const diskNotices = (...kinds) => kinds.map((kind) => createFaultNotice(kind, "", { code: "a", facts: {} }));
const noRecoveries = {
  inventory: { read: () => [] },
  byItself: { upcoming: () => ({}) },
  fences: { listBlocked: () => [] },
};

it("resolves the alert of a low disk when there is space again, and not when the disk is full", () => {
  let state = emptyAlertState;
  const sendFor = (...kinds) => {
    const concerns = listConcerns({ ...noRecoveries, ownFaults: { list: () => diskNotices(...kinds) } });
    const { queues, ...next } = updateReminders(state, {
      ...{ channels: [{ ...alertChannelDefaults, name: "ops" }], clusters: [], nowMs: 1, isMuted: () => false },
      concerns: concerns.map((one) => ({ ...one, sinceMs: 0 })),
      translator: { format: ({ code }) => code },
    });
    state = { ...emptyAlertState, ...next };
    return queues.flatMap(({ events }) => events).map(({ type, code }) => `${type} ${code}`);
  };
  expect([sendFor("disk-low"), sendFor("disk-full"), sendFor("disk-full"), sendFor().toSorted()]).toEqual([
    ["firing store/fault.disk-low"],
    ["firing store/fault.disk-full"],
    [],
    ["resolved store/fault.disk-full", "resolved store/fault.disk-low"],
  ]);
});

it("says that no incident was recorded only if one would have been", () => {
  const explain = (problems, ...kinds) => describeNoIncidents(problems, diskNotices(...kinds)).code;
  expect([explain([]), explain([], "disk-low")]).toEqual(["incident/none", "incident/none"]);
  for (const code of [explain([], "disk-full"), explain([], "directory-unwritable"), explain([{ code: "a" }])])
    expect(code).toBe("incident/none-known");
});

describe("a journal that is damaged while it is open", () => {
  const replace = (path) => (copyFileSync(path, `${path}.copy`), renameSync(`${path}.copy`, path));
  it.each([
    ["overwritten", (path) => zeroPage(path, 0)],
    ["emptied", (path) => truncateSync(path, 0)],
    ["replaced by a copy", replace],
    ["removed", (path) => rmSync(path)],
  ])("is noticed when %s, also after further writes", async (_name, damage) => {
    const run = { ...(await createRunnerHarness(steps).run()), reason: "x".repeat(5_000) };
    const path = join(makeDirectory(), "journal.log");
    const journal = openJournal(path, systemClock, 20_000);
    onTestFinished(() => journal.close());
    // The file is rotated on the way.
    do {
      journal.write(run);
      expect(journal.findDamage()).toBeNull();
    } while (statSync(path).size > 0);
    journal.write(run);
    damage(path);
    journal.write(run);
    expect(journal.findDamage()?.code).toBe("recovery/journal-changed");
  });

  it("becomes a fault of a core that watches", async () => {
    const directory = makeDirectory();
    const core = createCore({
      ...{ userDataDirectory: directory, version: "1.0.0", sshConfigPath: "/dev/null", watch: true, mayRecover: true },
      shell: { keyStorage: unavailableKeyStorage },
    });
    onTestFinished(() => core.close());
    const listKinds = async () => (await core.handle("damage:read", undefined)).value.map(({ kind }) => kind);
    expect(await listKinds()).not.toContain("journal-damaged");
    writeFileSync(join(directory, "journal.log"), "not what was written\n");
    await vi.waitFor(async () => expect(await listKinds()).toContain("journal-damaged"), { timeout: 30_000 });
  }, 60_000);
});

describe("a corrupt history", () => {
  async function recordEvents() {
    const path = join(makeDirectory(), "history.sqlite");
    const open = () => openHistoryStore(createEventHistoryStore, { path, nowMs: () => 10_000_000, maxBytes: 2 ** 26 });
    const store = open();
    for (let poll = 0; poll < 1_000; poll += 1)
      store.note(buildFindingAssessment(poll * 5_000, poll % 2 === 0 ? null : "degraded"));
    const { episodes } = await store.read("one", 0, 10_000_000);
    await store.close();
    return { path, open, episodes, middlePage: Math.floor(statSync(path).size / 4_096 / 2) };
  }

  it("keeps the events on both sides of a lost page, and says so in every later process", async () => {
    const { path, open, episodes, middlePage } = await recordEvents();
    zeroPage(path, middlePage);
    for (const store of [open(), open()]) {
      const read = await store.read("one", 0, 10_000_000);
      expect(read.problem.code).toBe("store/history-damaged");
      expect([read.episodes[0], read.episodes.at(-1)]).toEqual([episodes[0], episodes.at(-1)]);
      expect(read.episodes.length).toBeGreaterThan(0.95 * episodes.length);
      expect((await store.read("one", 10_000_001, 10_000_002)).problem).toBeNull();
      await store.close();
    }
  });

  it("is replaced in a process that has it open, so that its next events are not lost", async () => {
    const { path, open, middlePage } = await recordEvents();
    const [running, command] = [open(), open()];
    await running.read("one", 0, 1);
    zeroPage(path, middlePage);
    await command.read("one", 0, 1);
    running.note(buildFindingAssessment(9_000_000, "degraded"));
    await running.close();
    expect((await command.read("one", 9_000_000, 9_000_000)).episodes).not.toEqual([]);
    await command.close();
  });

  it("is named by check and in reports until it is acknowledged", async () => {
    const fixture = openFixture(3);
    zeroPage(join(fixture.data, "past.sqlite"), 1);
    const [{ name }] = fixture.readJson("inventory.json");
    expect((await fixture.evenkeel("incidents")).err).toContain("corrupt");
    const check = async () => JSON.parse((await fixture.evenkeel("check", name, "--json")).out).ownFaults;
    expect(await check()).toMatchObject([{ kind: "history-damaged", subject: "history.sqlite" }]);
    await fixture.evenkeel("list", "--damage-seen");
    expect(await check()).toEqual([]);
    expect((await fixture.evenkeel("report", name, "--out", join(fixture.work, "r.md"))).code).toBe(0);
    expect(fixture.read("../r.md")).toContain("corrupt");
  }, 60_000);
});

it("reports a modified audit log, a lasting failure and a failing channel to the others and to Prometheus", () => {
  vi.useFakeTimers();
  onTestFinished(() => void vi.useRealTimers());
  const directory = makeDirectory();
  const problem = { code: "store/past-unwritable", facts: {} };
  const channels = ["ops", "pager", "chat"].map((name) => ({
    ...alertChannelDefaults,
    name,
    ...(name === "pager" && { minLevel: "critical" }),
  }));
  let notices = [];
  const sound = { findWriteProblem: () => null };
  const context = {
    ...{ core: { userDataDirectory: directory, watch: true }, clock: { monotonicMs: () => Date.now() } },
    ...{ getDataPath: (file) => join(directory, file), ownFaults: { update: (found) => (notices = found) } },
    ...{
      past: { findWriteProblem: () => problem },
      history: sound,
      statusHistory: sound,
      activity: sound,
      logMemory: sound,
      jobRuns: sound,
    },
  };
  const listChannels = () => [{ channel: channels[2], queuedCount: 1, failure: { reason: problem } }];
  onTestFinished(startSelfChecks(context, { holdsJournal: false, listChannels }));
  const listKindsAfter = (ms) => (vi.advanceTimersByTime(ms), notices.map(({ kind }) => kind));
  writeFileSync(join(directory, "by-itself.log"), "not what was written\n");
  expect(listKindsAfter(10_000)).toEqual(["audit-log-unusable"]);
  expect(listKindsAfter(120_000)).toEqual(["audit-log-unusable", "history-unwritable", "channel-failing"]);

  const concerns = listConcerns({ ...noRecoveries, ownFaults: { list: () => notices } }).map((one) => ({
    ...one,
    sinceMs: 0,
  }));
  const { active } = updateReminders(emptyAlertState, {
    ...{ concerns, channels, clusters: [], nowMs: 1, isMuted: () => false },
    translator: { format: ({ code }) => code },
  });
  expect(Object.fromEntries(active.map(({ subject, channels: names }) => [subject, names]))).toEqual({
    "by-itself.log": ["ops", "pager", "chat"],
    "history.sqlite": ["ops", "chat"],
    chat: ["ops"],
  });
  expect(formatPrometheusMetrics([], [], 0, notices.map(describeOwnFault))).toContain(
    'evenkeel_own_fault{kind="audit-log-unusable",subject="by-itself.log",level="critical"} 1',
  );
  renameSync(join(directory, "by-itself.log"), join(directory, "kept.log"));
  expect(listKindsAfter(2_000)).not.toContain("audit-log-unusable");
});
