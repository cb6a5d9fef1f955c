import { utimesSync, writeFileSync } from "node:fs";
import { afterEach, describe, expect, it } from "vitest";
import { getMonthInterval, getPreviousMonth } from "../../../../contract/logic/calendar-month";
import { sumLosses } from "../../../../contract/logic/loss-total";
import { openJournal } from "../../../../main/recovery/runner/journal/journal";
import { divideInterval } from "../../../../main/reporting/report/first-page/health-strip";
import { addExampleBackups } from "../../../../tools/gallery/example-backups";
import { rebuildProblems } from "../../../../tools/record/evaluate-case";
import { buildCaseAssessment, buildCaseCluster } from "../../../../tools/gallery/recorded-fleet";
import { createRunnerHarness } from "../../recovery/runner/runner-harness";
import { openReportSite } from "./report-site";

const [minuteMs, hourMs, dayMs] = [60_000, 3_600_000, 86_400_000];
const { fromMs: start, untilMs: end } = getMonthInterval("2026-02", "UTC");
const orders = { ...buildCaseCluster("postgresql/healthy"), name: "orders" };
const [healthy, killed, hostGone] = ["healthy", "primary-killed", "primary-host-gone"].map((name) =>
  buildCaseAssessment(`postgresql/${name}`, start),
);
const failedOver = {
  ...healthy,
  members: healthy.members.map((one, place) => ({ ...healthy.members.at(place - 1), member: one.member })),
};
const month = { clusterId: orders.clusterId, month: "2026-02" };
const template = await createRunnerHarness([{ name: "a", undo: "by" }]).run();

let site;
afterEach(() => site?.close());

function buildRun(action: string, approvedAt: number, rest: object) {
  const times = { approvedAt, endedAt: approvedAt + 20_000 };
  const names = { runId: `run-${approvedAt}`, clusterId: orders.clusterId, action: `postgresql/${action}` };
  return { ...template, ...times, ...names, target: "pg-2", steps: [], effects: [], ...rest };
}

/** Polls every hour of February and a little more. An interlude is `[fromMs, lengthMs, during, after]`. */
function watchMonth(interludes = [], isWatched = (_atMs: number) => true): void {
  site = openReportSite([orders]);
  let current = healthy;
  const poll = (assessment, atMs: number): void => site.poll(orders, assessment, atMs, [site.deps.past]);
  for (let atMs = start; atMs <= end + hourMs; atMs += hourMs) {
    if (isWatched(atMs)) poll(current, atMs);
    for (const [fromMs, lengthMs, during, after = current] of interludes) {
      if (fromMs <= atMs || fromMs >= atMs + hourMs) continue;
      poll(during, fromMs);
      poll(after, fromMs + lengthMs);
      current = after;
    }
  }
}

describe("a monthly report", () => {
  it("opens with the outages, four figures and a line for each event", async () => {
    const [crashMs, rehearsalMs, cutMs] = [8, 14, 20].map((day) => start + day * dayMs + 12 * minuteMs);
    const lost = rebuildProblems(hostGone, { isUpstreamLost: true });
    const interludes = [
      [crashMs, 48_000, killed],
      [cutMs, 160_000, lost, failedOver],
    ];
    watchMonth(interludes, (atMs) => Math.abs(atMs - (start + 3 * dayMs + 12 * hourMs)) > 2 * hourMs);
    const buildHalf = (half: string, afterMs: number, durationMs: number, result?: object) =>
      buildRun("switchover", rehearsalMs + afterMs, {
        traits: ["switchover"],
        rehearsal: { rehearsalId: "one", half, result },
        handover: {
          from: half === "out" ? "pg-1" : "pg-2",
          to: half === "out" ? "pg-2" : "pg-1",
          interruption: { state: "measured", durationMs, isBelowResolution: false, clientAddress: null },
        },
      });
    const comparison = {
      member: "pg-1",
      successor: "pg-2",
      measuredMs: end,
      count: 19,
      unit: "transactions",
      doubts: [],
    };
    site.state.runs = [
      buildHalf("out", 0, 5_000),
      buildHalf("back", minuteMs, 3_000, { outcome: "done", notes: [], endedAt: rehearsalMs + 2 * minuteMs }),
      buildRun("failover-on-attestation", cutMs + 140_000, { traits: ["failover"], comparisons: [comparison] }),
    ];
    const markdown = await site.write(month);
    for (const line of [
      "Monthly report · February 2026",
      "**2 outages lasted 3 min 28 s in total. The incident of 21 Feb lost 19 commits.**",
      "| 99.99% | 3 min 36 s | 19 commits | None known |",
      "| of the monitored time | 8 s of it planned | in one incident |",
      "| 1 | 9 Feb, 00:12 | pg-1 ran out of memory. Service returned. | 48 s | None known |",
      "|  | 15 Feb, 00:12 | Planned rehearsal: switched to pg-2 and back. | 8 s | None |",
      "| 2 | 21 Feb, 00:12 | pg-1 went down. Failed over to pg-2. | 2 min 40 s | 19 commits |",
      "Interruption: about 3 s.",
      "Monitored for 99.1% of the period: no readings for 6 h from 4 Feb.",
    ])
      expect(markdown).toContain(line);

    const [first = ""] = (await site.write({ ...month, format: "pdf" })).split("</header>");
    const strip = [...first.split("</figcaption>")[1].matchAll(/class="cell-([\w-]+)"/g)].map(([, state]) => state);
    expect(strip).toHaveLength(28);
    expect(strip.flatMap((state, at) => (state === "ok" ? [] : `${at + 1} ${state}`))).toEqual([
      "4 partly-known",
      "9 outage",
      "15 planned",
      "21 outage",
    ]);
    expect(first).not.toMatch(/run-\d|Reason|NaN/);
  });

  it.each([
    ["team/StrandedWrites", "lost writes are still on the old primary"],
    ["problem/DataLost", "a loss of data has not been accepted"],
  ])("tells of an outage that is over as over, although %s keeps the cluster critical", async (code, words) => {
    watchMonth([[start + minuteMs, 48_000, killed]]);
    const facts = { member: "pg-1", successor: "pg-2", lostCount: 19 };
    const loss = { ...killed.findings[0], code, level: "critical", traits: ["past-event"], facts };
    site.poll(orders, { ...healthy, level: "critical", findings: [loss] }, end + hourMs + minuteMs);
    expect(await site.write(month)).toContain(`**One outage of 48 s. Critical now: ${words}.**`);
  });

  it("does not vouch for the time that was not monitored", async () => {
    watchMonth([], (atMs) => atMs <= start + 2 * dayMs || atMs > end);
    const markdown = await site.write(month);
    expect(markdown).toContain("**No outages in the 2 d that the cluster was monitored.**");
    expect(markdown).toContain("| of the 2 d monitored | while monitored |");
  });

  it("calls downtime and loss unknown if the leader changed in a gap", async () => {
    watchMonth([], (atMs) => atMs <= start + 20 * dayMs);
    site.poll(orders, failedOver, end - hourMs);
    const markdown = await site.write(month);
    expect(markdown).toContain("pg-2 became primary while the cluster was not monitored. | Unknown | Unknown |");
    expect(markdown).toContain("It is not known whether data was lost.**");
  });

  it("keeps the first page short and lists every outage after it, also beyond one read of the events", async () => {
    const interludes = Array.from({ length: 40 }, (_, at) => [
      start + at * hourMs + minuteMs,
      30_000 + at * 1_000,
      killed,
    ]);
    watchMonth(interludes);
    for (let at = 0; at < 5_200; at += 1) {
      site.state.nowMs = end - dayMs + at;
      site.deps.past.noteChange(orders.clusterId, {
        kind: "configuration",
        member: "pg-1",
        message: { code: "x", facts: {} },
      });
    }
    site.state.nowMs = end + hourMs;
    const [first, rest] = (await site.write({ ...month, format: "pdf" })).split("</header>");
    expect(first).toContain("40 outages lasted 33 min in total.");
    expect(first).toMatch(/The \d+ most serious of 40.*<span class="disc">40</s);
    expect(rest.split("Outages in detail")[0].match(/ran out of memory/g)).toHaveLength(40);
  });

  it("finds the switchover of an old pause in a closed file of the journal", async () => {
    const atMs = start + dayMs + minuteMs;
    const heldBy = { kind: "run", work: { code: "assess/work.run", facts: { operator: "ann" } } };
    watchMonth([[atMs + 2_000, 10_000, { ...killed, problems: killed.problems.map((one) => ({ ...one, heldBy })) }]]);
    expect(await site.write(month)).not.toContain("Planned switchover");
    const clock = { nowMs: () => atMs, monotonicMs: () => 0 };
    const journal = openJournal(site.deps.getDataPath("journal-0001.log"), clock);
    journal.write(buildRun("switchover", atMs, { traits: ["switchover"] }));
    journal.close();
    utimesSync(site.deps.getDataPath("journal-0001.log"), new Date(end), new Date(end));
    writeFileSync(site.deps.getDataPath("journal-0002.log"), "");
    expect(await site.write(month)).toContain("Planned switchover");
  });

  it.each([
    ["was monitored", end - minuteMs, "| 20 h |"],
    ["was not monitored", end - 3 * dayMs - 30 * minuteMs, "| at most 4 d |"],
  ])("gives the backup's age at an end of the month that %s, and draws the hours", async (_name, lastMs, age) => {
    site = openReportSite([orders]);
    for (const atMs of [start, start + hourMs, lastMs, end + 40 * dayMs]) {
      site.poll(orders, addExampleBackups({ ...healthy, takenAt: atMs - 5 * minuteMs }), atMs);
      await site.deps.history.flush();
    }
    expect(await site.write(month)).toContain(age);
    const { report } = JSON.parse(await site.write({ ...month, format: "json" }));
    const cpu = report.trends.metrics.find(({ labels }) => labels[0] === "linux/figure.cpu");
    expect(cpu.points.map(({ atMs }) => atMs)).toEqual([start, start + hourMs, lastMs - (lastMs % hourMs)]);
  });

  it.each([
    ["2026-04", "report/month-not-begun"],
    ["2025-12", "report/month-before-added"],
  ])("is refused for %s", async (name, code) => {
    site = openReportSite([{ ...orders, addedAt: start }]);
    site.poll(orders, healthy, end);
    await expect(site.write({ ...month, month: name })).rejects.toMatchObject({ sentence: { code } });
  });
});

it("takes months and days from the reader's clock", () => {
  expect(getPreviousMonth(Date.parse("2026-12-31T16:00Z"), "Asia/Shanghai")).toBe("2026-12");
  const { cells } = divideInterval(getMonthInterval("2026-03", "Europe/Berlin"), "Europe/Berlin");
  expect(cells[0].fromMs).toBe(Date.parse("2026-02-28T23:00Z"));
  expect(cells.map(({ fromMs, untilMs }) => (untilMs - fromMs) / hourMs).slice(27)).toEqual([24, 23, 24, 24]);
});

it("adds losses by unit, and calls the sum a minimum beside a loss that is not known", () => {
  const lose = (count: number, unit: string) => ({ answer: "lost", amounts: [{ count, unit, isLowerBound: false }] });
  expect(sumLosses([lose(1, "keys"), lose(2, "keys"), lose(5, "transactions")]).amounts).toEqual([
    { count: 3, unit: "keys", isLowerBound: false },
    { count: 5, unit: "transactions", isLowerBound: false },
  ]);
  expect(sumLosses([lose(1, "keys"), { answer: "unknown", amounts: [] }]).amounts[0].isLowerBound).toBe(true);
});
