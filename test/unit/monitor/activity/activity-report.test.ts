import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { describe, expect, it, onTestFinished } from "vitest";
import { activityReportSchema, activityRequestSchema } from "../../../../contract/model/activity-report";
import { commonMessages } from "../../../../main/common-messages";
import { copyIncidentActivity, readIncidentActivity } from "../../../../main/reporting/incidents/activity";
import { formatIncidentMarkdown } from "../../../../main/reporting/incidents/export";
import { renderIncidentHtml } from "../../../../main/reporting/incidents/html";
import { buildActivityDocument } from "../../../../main/monitor/activity/activity-document";
import { readActivityReport } from "../../../../main/monitor/activity/activity-report";
import { createReportFormatter } from "../../../../main/reporting/report/formatter";
import { createActivityStore } from "../../../../main/base/store/activity";
import { listGaps, selectSteps } from "../../../../renderer/views/activity/chart-model";
import { buildExampleMinute } from "../../../../tools/gallery/example-activity";
import { openHistoryStore } from "../../../support/stores";
import { createIncidentActivityStore } from "../../../../main/base/store/incident-activity";
import "../../../../tools/setup/all-engines";

const at = (minute: number) => Date.UTC(2026, 3, 12, 14, minute);
const between = (from: number, until: number) => ({ fromMs: at(from), untilMs: at(until) });
const locale = { language: "en", timeZone: "UTC" } as const;

/** A minute for each letter from 14:00 on: calm at 1 ms, slow at 50 ms, mixed, or not polled. */
function buildMinutes(letters: string, change = {}) {
  const counters = {
    c: { requests: 6_000, busyMs: 6_000 },
    s: { requests: 600, busyMs: 30_000 },
    m: { requests: 5_000, busyMs: 9_000 },
  };
  return letters.split("").flatMap((letter, minute) => {
    if (letter === " ") return [];
    return { ...buildExampleMinute(at(minute), letter !== "c"), sessions: [], ...counters[letter], ...change };
  });
}

function record(minutesByMember: object, nowMinute: number) {
  const directory = mkdtempSync(join(tmpdir(), "evenkeel-activity-"));
  const clock = { nowMs: () => at(nowMinute) };
  const activity = openHistoryStore(createActivityStore, {
    ...clock,
    path: join(directory, "history.sqlite"),
    maxBytes: 2 ** 26,
  });
  onTestFinished(() => activity.close().then(() => rmSync(directory, { recursive: true })));
  for (const [member, minutes] of Object.entries(minutesByMember)) {
    const source = { member, node: member, role: null, unit: "transaction", cpuCount: 2, notes: [] };
    activity.note({ clusterId: "c", source, minutes, markers: [] });
  }
  const deps = {
    activity,
    clock,
    past: { read: (_id, fromMs, untilMs) => Promise.resolve({ fromMs, untilMs, episodes: [] }) },
    runner: { runs: () => [] },
    incidentActivity: openHistoryStore(createIncidentActivityStore, {
      ...clock,
      path: join(directory, "history.sqlite"),
    }),
  };
  const read = async (request = {}) => {
    const report = activityReportSchema.parse(
      await readActivityReport(deps, { clusterId: "c", window: between(0, nowMinute), ...request }),
    );
    return { ...report, ...buildActivityDocument(report, createReportFormatter(locale, commonMessages.en)) };
  };
  return { deps, read };
}

describe("a period compared with the calm before it", () => {
  it("is the trouble of the server whose clients suffer, without its half-calm first minute", async () => {
    const report = await record({ p1: buildMinutes("ccccccc"), p2: buildMinutes("ccccmss") }, 7).read();
    expect(report).toMatchObject({ state: "suffering", calm: between(0, 4), period: between(5, 7) });
    expect(report.lines).toEqual([
      "On p2, transactions have taken about 50 times as long since 14:04.",
      "Likely cause: the index order_items_order_id_idx of order_items was dropped.",
    ]);
  });

  it("is told afterwards, against a calm that leaves out an earlier trouble", async () => {
    const report = await record({ p1: buildMinutes("cssscmsmcc") }, 10).read();
    expect(report.lines[0]).toBe("On p1, transactions took about 50 times as long from 14:05 to 14:08.");
    expect(report.troubles).toEqual([between(1, 4), between(5, 8)]);
    expect(report.tables.flat()).toContainEqual([
      "order_items",
      expect.stringContaining("(was 0/s)"),
      expect.anything(),
    ]);
  });

  it("does not blame the repair for a trouble that is over", async () => {
    const minutes = buildMinutes("ccssc");
    minutes[3].cause = { code: "assess/cause.indexes-added", facts: { table: "order_items" } };
    expect((await record({ p1: minutes }, 5).read()).lines[1]).toContain("was dropped");
  });

  it("is compared with however little calm was recorded", async () => {
    const minutes = buildMinutes("css");
    minutes[0].observedMs = 10_000;
    expect((await record({ p1: minutes }, 3).read()).calm.timePerRequestMs).toBe(1);
  });

  it("finds the beginning and the calm of a trouble that is older than the window", async () => {
    const { lines } = await record({ p1: buildMinutes(`ccc${"s".repeat(297)}`) }, 300).read({
      window: between(20, 300),
    });
    expect(lines[0]).toBe("On p1, transactions have taken about 50 times as long since 14:03.");
  });

  it("follows a selection, and quotes no factor for one that is partly calm", async () => {
    const { read } = record({ p1: buildMinutes("ccccsscc") }, 8);
    expect((await read({ selection: between(5, 6) })).lines[0]).toContain("50 times as long from 14:05 to 14:06");
    expect((await read({ selection: between(2, 4) })).lines).toEqual([
      "p1 finished about 100 transactions a second, in 1 ms each.",
    ]);
    expect((await read({ selection: between(3, 6) })).lines[0]).toBe(
      "On p1, transactions were slow from 14:04 to 14:06.",
    );
  });

  it("shows unpolled time as a gap, which lowers no rate", async () => {
    const { read } = record({ p1: buildMinutes("cc   cc") }, 7);
    const report = await read();
    expect([report.period.requestsPerSecond, listGaps(report)]).toEqual([100, [between(2, 5)]]);
    expect(await read({ selection: selectSteps(report, at(4) + 1, at(2) + 1) })).toMatchObject({
      state: "unread",
      period: null,
    });
  });

  it("says first that the record has stopped", async () => {
    const { state, lines } = await record({ p1: buildMinutes("cccss") }, 20).read();
    expect([state, lines[0]]).toEqual(["unread", "No activity of p1 has been recorded since 14:05."]);
  });

  it("gives no figure that the server does not count", async () => {
    const minutes = buildMinutes("ccc", { busyMs: null, failures: null, sampledMs: 0 });
    const { period } = await record({ p1: minutes }, 3).read();
    expect(period).toMatchObject({ timePerRequestMs: null, failedRatio: null, activeSessions: null });
  });

  it("ranks no statement that was sampled fewer than ten times", async () => {
    const sessions = [10, 9].map((seenCount) => ({
      what: `s${seenCount}`,
      client: null,
      wait: "disk",
      seenCount,
      activeMs: 30_000,
    }));
    const { tables } = await record({ p1: buildMinutes("c", { sessions }) }, 1).read();
    expect(tables[1].slice(1)).toEqual([
      ["s10", "0.5"],
      ["Others", "0.5"],
    ]);
  });

  it.each([between(5, 5), between(5, 4), between(0, 9 * 1_440)])("is refused for the window %j", (window) => {
    expect(activityRequestSchema.safeParse({ clusterId: "c", window }).success).toBe(false);
  });
});

describe("an incident's copy", () => {
  const incident = {
    incidentId: "20260412-140500-9f3a",
    ...between(5, 8),
    parts: [{ cluster: { clusterId: "c" }, outage: { severity: "slow" } }],
  };

  it("outlives the record, and goes with its cluster", async () => {
    const { deps } = record({ p1: buildMinutes("ccccmssmcc") }, 60);
    const live = await readIncidentActivity(deps, incident);
    await copyIncidentActivity(deps, incident);
    await deps.activity.forget("c");
    expect(live.state).toBe("suffered");
    expect(await readIncidentActivity(deps, incident)).toEqual(live);
    await deps.incidentActivity.forget("c");
    expect(await readIncidentActivity(deps, incident)).toBeNull();
  });

  it("leaves out the next incident, which follows without a calm minute", async () => {
    const { deps } = record({ p1: buildMinutes("ccccmssmmsssmc") }, 60);
    expect((await readIncidentActivity(deps, incident)).period).toMatchObject(between(5, 8));
  });

  it("is not made while the incident lasts", async () => {
    const { deps } = record({ p1: buildMinutes("ccccmsss") }, 8);
    await copyIncidentActivity(deps, incident);
    await deps.activity.forget("c");
    expect(await readIncidentActivity(deps, incident)).toBeNull();
  });

  it("is exported with the server's names as text", async () => {
    const { deps } = record({ p1: buildMinutes("ccccmssmcc", { tables: [{ name: "<b>|", writtenRows: 60 }] }) }, 60);
    const lists = [
      "clusters",
      "summary",
      "milestones",
      "tasks",
      "losses",
      "service",
      "causes",
      "changes",
      "timeline",
      "notes",
      "problems",
    ];
    const activity = await readIncidentActivity(deps, incident);
    const details = {
      ...Object.fromEntries(lists.map((name) => [name, []])),
      state: "resolved",
      began: null,
      detectedMs: 0,
      actedMs: null,
      untilMs: 60_000,
      charts: null,
      activity,
    };
    expect(formatIncidentMarkdown(details, commonMessages.en, locale)).toContain("| \\<b\\>\\| | 1/s |");
    const html = renderIncidentHtml(details, commonMessages.en, locale);
    expect(html).toContain("50 times as long");
    expect(html).not.toContain("<b>|");
  });
});
