import { describe, expect, it } from "vitest";
import { findSuspectedOutageFinding } from "../../../../contract/logic/findings";
import { commonMessages } from "../../../../main/common-messages";
import { findStraggler } from "../../../../main/engines/shared/job-runs/straggler";
import { listJobFindings } from "../../../../main/monitor/jobs/findings";
import { judgeJobs } from "../../../../main/monitor/jobs/judge";
import { cleanRunName, getJobName } from "../../../../main/monitor/jobs/names";
import { buildJobsOverview } from "../../../../main/monitor/jobs/overview";
import { selectKeptRuns } from "../../../../main/monitor/jobs/retention";
import { explainLog } from "../../../../main/monitor/jobs/failure";

const [minuteMs, hourMs, dayMs] = [60_000, 3_600_000, 86_400_000];
/** Day 0 is a Monday, in the local time zone. */
const at = (day, hours = 2) => new Date(2027, 0, 4 + day).getTime() + hours * hourMs;
const range = (count) => Array.from({ length: count }, (_, index) => index);

function run(name, submittedAt, changes = {}) {
  const common = { owner: "etl", queue: "default", attemptCount: 1, memoryMbSeconds: 1_000, outcome: "succeeded" };
  const times = { submittedAt, startedAt: submittedAt, endedAt: submittedAt + 20 * minuteMs };
  return { id: `${name}-${submittedAt}`, name, ...common, ...times, ...changes };
}
const failed = (side = "job", sign = "heap") => ({
  outcome: "failed",
  failure: { sign, side, isProved: true, error: "" },
});
const nightly = (days) => days.map((day) => run(`billing-202701${10 + day}`, at(day)));
const find = (runs, nowMs, marks = []) => listJobFindings(judgeJobs(runs, { importantJobs: marks }, nowMs), nowMs);
const tell = (...args) => find(...args).map(({ level, code }) => `${level} ${code}`);
const important = [{ name: "billing-*", deadline: "06:00" }];

describe("a failed run", () => {
  const runs = [...nightly(range(8)), run("billing-20270118", at(8), failed())];

  it("warns for a regular job, and pages for an important one", () => {
    expect(tell(runs, at(8, 3))).toEqual(["watch jobs/Failed"]);
    expect(tell(runs, at(8, 3), important)).toEqual(["degraded jobs/Failed"]);
  });

  it("does not make a lost connection look like an outage", () => {
    const doubt = { code: "yarn/NoActive", level: "unknown", mayBeCritical: true };
    expect(findSuspectedOutageFinding([...find(runs, at(8, 3), important), doubt])).toBeUndefined();
  });

  it("is resolved by a retry, which does not move the schedule", () => {
    const retried = [...runs, run("billing-20270118", at(8, 9))];
    expect(tell(retried, at(8, 10), important)).toEqual([]);
    expect(tell(retried, at(9, 3.5), important)).toEqual(["degraded jobs/Missing"]);
  });

  it("is only listed if it is an experiment", () => {
    const tries = [0, 1, 5, 6].map((hours, index) => run("try", at(7, 9 + hours), index === 3 ? failed() : {}));
    expect(tell([...nightly(range(8)), ...tries], at(7, 16))).toEqual([]);
  });

  it("is one finding with others that the platform failed alike, until a later run succeeds", () => {
    const lost = ["a", "b", "c"].map((name) => run(name, at(0), failed("platform", "safe-mode")));
    expect(tell(lost, at(0, 2.5))).toEqual(["degraded jobs/ManyFailed"]);
    expect(tell([...lost, run("d", at(0, 2.4), { endedAt: at(0, 2.45) })], at(0, 2.5))).toEqual([]);
    expect(
      tell(
        ["a", "b", "c"].map((name) => run(name, at(0), failed())),
        at(0, 2.5),
      ),
    ).toEqual([]);
  });
});

describe("a missing run", () => {
  it.each([
    ["on its first weekend", range(5), at(6, 12), []],
    ["on the Monday after", range(5), at(7, 4), ["watch jobs/Missing"]],
    ["on its second weekend", [...range(5), 7, 8, 9, 10, 11], at(13, 12), []],
    ["within the hour", range(4), at(4, 2.9), []],
    ["after the hour", range(4), at(4, 3.1), ["watch jobs/Missing"]],
    ["long after it was retired", range(10), at(20), []],
  ])("of a job that runs on weekdays, %s", (_when, days, nowMs, expected) => {
    expect(tell(nightly(days), nowMs)).toEqual(expected);
  });

  it("is not expected at night of a job that runs in office hours, nor after a backfill", () => {
    const hourly = range(3).flatMap((day) => range(9).map((hour) => run("report", at(day, 9 + hour))));
    expect(tell(hourly, at(3, 8))).toEqual([]);
    expect(tell(hourly, at(3, 9.7))).toEqual(["watch jobs/Missing"]);
    expect(
      tell(
        range(9).map((hour) => run("backfill", at(0, hour))),
        at(0, 14),
      ),
    ).toEqual([]);
  });
});

describe("an active run", () => {
  const waiting = run("billing-20270118", at(8), { outcome: "waiting", startedAt: null, endedAt: null });
  const hog = run("hog", at(8, 1), { owner: "ann", outcome: "running", endedAt: null });
  const runs = [...nightly(range(8)), waiting, hog];

  it("is late after twice its usual time, and names who has the memory", () => {
    expect(tell(runs, at(8, 2.5), important)).toEqual([]);
    expect(find(runs, at(8, 3), important)).toMatchObject([
      {
        code: "jobs/Late",
        level: "watch",
        facts: { delay: "jobs/delay.held", holders: "hog (ann, default)", waitedMs: hourMs },
      },
    ]);
  });

  it("misses no deadline while its outcome is being read", () => {
    const ended = run("billing-20270118", at(8), { outcome: "running", endedAt: null, isSettling: true });
    expect(tell([...nightly(range(8)), ended], at(8, 6.01), important)).toEqual([]);
  });

  it("that was submitted too late for its deadline says so", () => {
    const late = run("billing-20270118", at(8, 5.9), { outcome: "running", endedAt: null });
    expect(find([...nightly(range(8)), late], at(8, 5.91), important)).toMatchObject([
      { code: "jobs/MissesDeadline", facts: { delay: "jobs/delay.submitted" } },
    ]);
  });

  it("pages once it can no longer meet its deadline", () => {
    expect(find(runs, at(8, 5.75), important)).toMatchObject([
      { code: "jobs/MissesDeadline", level: "degraded", facts: { tense: "future", deadlineAt: at(8, 6) } },
    ]);
  });
});

describe("the delay of a run", () => {
  const task = (host, runMs, records) => ({ host, runMs, records });
  const input = (amount) => ({ input: { amount, unit: "bytes", isWhole: true } });
  const quick = [task("a", minuteMs, 100), task("b", minuteMs, 100), task("a", minuteMs, 100)];
  const explain = (changes, usualProfile = input(1_000)) => {
    const usual = nightly(range(8)).map((one) => ({ ...one, profile: usualProfile }));
    const slow = run("billing-20270118", at(8), { outcome: "running", endedAt: null, ...changes });
    const jobs = judgeJobs([...usual, slow], {}, at(8, 3));
    const { delays } = buildJobsOverview({ jobs, readAt: at(8, 3), problem: null }).jobs[0].runs[0];
    expect(jobs[0].problem.facts.delay).toBe(delays[0]?.code ?? "jobs/delay.unknown");
    for (const { code } of delays) expect(commonMessages.en).toHaveProperty([`${code}.advice`]);
    return delays.map(({ code }) => code.replace("jobs/delay.", ""));
  };
  const skewed = findStraggler(quick, [task("a", 45 * minuteMs, 9_000)]);

  it.each([
    ["three times the input", { profile: input(3_000) }, ["input"]],
    ["a little more input", { profile: input(1_200) }, []],
    ["one large task", { profile: skewed }, ["skew"]],
    ["one slow task of the usual size", { profile: findStraggler(quick, [task("c", 45 * minuteMs, 100)]) }, ["task"]],
    [
      "slow tasks on one host",
      { profile: findStraggler([...quick, task("c", 30 * minuteMs, 100)], [task("c", 25 * minuteMs, 90)]) },
      ["host"],
    ],
    [
      "slow tasks on a host that also had fast ones",
      { profile: findStraggler([...quick, task("b", 30 * minuteMs, 100)], [task("b", 25 * minuteMs, 90)]) },
      ["task"],
    ],
    [
      "a wait and a longer retry",
      { startedAt: at(8) + 12 * minuteMs, attemptCount: 2, profile: { retryMs: 25 * minuteMs } },
      ["retry", "queue"],
    ],
  ])("with %s", (_what, changes, expected) => {
    expect(explain(changes)).toEqual(expected);
  });

  it("is not put down to a skew that the job always has", () => {
    expect(explain({ profile: skewed }, skewed)).toEqual([]);
  });
});

it("a group joins runs whose names differ, without making them important", () => {
  const runs = range(5).map((day) => run(`export-${"abcde"[day]}`, at(day)));
  const listKinds = (rules) => judgeJobs(runs, rules, at(4, 3)).map(({ kind }) => kind);
  expect(listKinds({})).toEqual(Array(5).fill("ad-hoc"));
  expect(listKinds({ jobGroups: [{ name: "export-*" }] })).toEqual(["regular"]);
});

it("the end of a stream is left to its engine", () => {
  expect(tell([run("billing-1", at(0), { ...failed(), isStream: true })], at(0, 3), important)).toEqual([]);
});

it("a week of ordinary runs with failed experiments raises nothing", () => {
  const experiments = range(300).map((index) =>
    run(`query ${index % 40}`, at(6) + ((index * index * 7_919) % 10_080) * minuteMs, index % 3 === 0 ? failed() : {}),
  );
  const runs = [...nightly(range(14)), ...experiments];
  const told = range(7 * 24).flatMap((hour) => {
    const nowMs = at(6, hour);
    return tell(
      runs.filter(({ endedAt }) => endedAt <= nowMs),
      nowMs,
      important,
    );
  });
  expect(told).toEqual([]);
});

it.each([
  ["billing_2027-01-02T03:00:00+00:00", "billing_*"],
  ["load-20270102-0300 eu2", "load-* eu2"],
  ["HIVE-0f8fad5b-d9cb-469f-a165-70867728950e", "HIVE-*"],
  [
    "select * from users where mail = 'ann@exa...mple.com' and id = 7(Stage-1)",
    "SELECT * FROM users WHERE mail = …(Stage-1)",
  ],
])("the run %s belongs to the job %s", (name, job) => {
  expect(getJobName(cleanRunName(name))).toBe(job);
});

describe("a number in a run's name", () => {
  const listNames = (runs) =>
    judgeJobs(runs, {}, at(3))
      .map(({ name }) => name)
      .sort();

  it("is variable if it does not recur, also after a retry", () => {
    const runs = [11, 12, 13, 13].map((build, index) =>
      run(`export-eu2-47${build}`, at(0, index), index > 1 ? failed() : {}),
    );
    expect(listNames(runs)).toEqual(["export-eu2-*"]);
    expect(tell(runs, at(0, 5))).toEqual(["watch jobs/Failed"]);
  });

  it("keeps jobs apart if it recurs", () => {
    const runs = range(6).map((build) => run(`shard-${build % 2} #${build}`, at(0, build)));
    expect(listNames(runs)).toEqual(["shard-0 #*", "shard-1 #*"]);
  });
});

it("an important job without a deadline pages once its hung run reaches the next due time", () => {
  const runs = [...nightly(range(8)), run("billing-20270118", at(8), { outcome: "running", endedAt: null })];
  const marks = [{ name: "billing-*" }];
  expect(tell(runs, at(8, 12), marks)).toEqual(["watch jobs/Late"]);
  expect(tell(runs, at(9, 2.1), marks)).toEqual(["degraded jobs/MissesDeadline"]);
  expect(tell(runs, at(9, 2.1))).toEqual(["watch jobs/Late"]);
});

it("ad hoc jobs that end with the same unknown error are one finding, which quotes its chain and says where to look", () => {
  const failure = explainLog(`org.apache.flink.runtime.JobException: Recovery is suppressed
Caused by: java.io.IOException: unable to open the connection
\tat a.B.open(B.java:1)
Caused by: org.postgresql.util.PSQLException: Connection to db-3:5432 refused.
Caused by: java.net.ConnectException: Connection refused`);
  const runs = ["a", "b", "c"].map((name) => run(name, at(0), { outcome: "failed", failure, lookAt: `logs ${name}` }));
  const [finding, ...others] = find(runs, at(0, 2.5));
  expect([finding.code, finding.facts.lookAt, others]).toEqual(["jobs/ManyFailed", "logs a", []]);
  expect(finding.diagnosis.causes).toMatchObject([{ repair: null, quotes: [{ text: failure.error }] }]);
  expect(failure.error).toMatch(/^java.io.IOException.*db-3:5432.*ConnectException: Connection refused$/);
});

it("a flood of queries does not push out a nightly job, and runs end after 90 days", () => {
  const flood = range(12_000).map((index) =>
    run(`q${index.toString(26).replace(/\d/g, (digit) => "QRSTUVWXYZ"[digit])}`, at(95) + index),
  );
  const kept = selectKeptRuns([...range(95).map((day) => run("billing", at(day))), ...flood], at(95) + dayMs / 2);
  expect(kept.filter(({ name }) => name === "billing")).toHaveLength(89);
  expect(kept).toHaveLength(10_089);
});
