import { expect, it } from "vitest";
import type { Assessment } from "../../../../contract/model/assessment";
import type { DailyMetricMean } from "../../../../contract/model/history/metric-history";
import type { HealthLevel } from "../../../../contract/model/health";
import type { FailureImpact } from "../../../../contract/model/tolerance";
import { listRules } from "../../../../main/engines/api/findings";
import { assessPoll } from "../../../../main/monitor/assess/assess";
import { buildProblemsAlone } from "../../../../main/monitor/problems/build";
import { lostRedundancyFindings } from "../../../../main/monitor/assess/readiness";
import { fakeCluster, createFakeEngine } from "../../../support/fake-service";

const ifGone = (...levels: readonly HealthLevel[]): readonly FailureImpact[] =>
  levels.map((level, at) => ({ member: `r${at + 1}`, level, outcome: { code: "assess/stop.unknown", facts: {} } }));
const yesterday = (mean: number, coverage = 1): readonly DailyMetricMean[] => [
  { daysAgo: 0, mean: 1, coverage: 0.2 },
  { daysAgo: 1, mean, coverage },
];
const summarize = (
  now: readonly FailureImpact[],
  before: readonly FailureImpact[],
  days: readonly DailyMetricMean[],
): readonly unknown[] =>
  listRules(lostRedundancyFindings).flatMap(({ find }) =>
    find({ now, before, days }).map(({ facts }) => facts["members"]),
  );

it("reports members that have lost their failover candidate since yesterday, after two polls confirm it", () => {
  const [ready, lost] = [ifGone("ok", "ok", "watch"), ifGone("critical", "ok", "critical")];
  expect(summarize(lost, lost, yesterday(0.02))).toEqual(["r1, r3"]);
  expect(summarize(lost, ready, yesterday(0.02))).toEqual([]);
  expect(summarize(ready, lost, yesterday(0.02))).toEqual([]);
});

it("reports nothing if the state was the same yesterday or yesterday's state is unknown", () => {
  const lost = ifGone("critical", "ok");
  expect(summarize(lost, lost, yesterday(1))).toEqual([]);
  expect(summarize(lost, lost, yesterday(0, 0.3))).toEqual([]);
  expect(summarize(lost, lost, [])).toEqual([]);
});

it("appears in the assessment of an otherwise healthy cluster, but not alongside a worse finding", () => {
  const seen = (finding: HealthLevel | null, previous: Assessment | null = null): Assessment =>
    createFakeEngine([]).open((engine) =>
      buildProblemsAlone(
        assessPoll({
          cluster: fakeCluster,
          engine: {
            ...engine,
            model: { ...engine.model, failureImpact: () => ifGone("critical", "ok") },
            health: {
              ...engine.health,
              rules:
                finding === "degraded"
                  ? [
                      {
                        code: "fake/Slow",
                        level: finding,
                        find: () => [{ subject: { kind: "cluster" }, facts: {}, evidence: [] }],
                      },
                    ]
                  : [],
            },
          },
          members: [],
          host: engine,
          hosts: [],
          evidence: [],
          past: { days: new Map([["no-successor", yesterday(0)]]), usual: new Map(), last: new Map() },
          transports: new Map(),
          previous,
          cycle: 1,
          takenAt: 0,
          tookMs: 0,
          staleAfter: () => 0,
        }),
      ),
    );
  const codes = ({ level, findings }: Assessment): readonly unknown[] => [level, ...findings.map(({ code }) => code)];
  expect(codes(seen(null))).toEqual(["ok"]);
  expect(codes(seen(null, seen(null)))).toEqual(["watch", "assess/NoSuccessor"]);
  expect(codes(seen("degraded", seen(null)))).toEqual(["degraded", "fake/Slow"]);
});
