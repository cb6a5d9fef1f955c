import { describe, expect, it } from "vitest";
import type { Engine } from "../../../../main/engines/api/engine";
import { listRules } from "../../../../main/engines/api/findings";
import type { MemberProbeResults } from "../../../../main/engines/api/member";
import { findings, findings as zookeeperFindings } from "../../../../main/engines/zookeeper/health/findings";
import {
  createZookeeperProbes,
  type ServerMetrics,
  type ZookeeperProbes,
} from "../../../../main/engines/zookeeper/reading/probes";
import { zookeeperSettings } from "../../../../main/engines/zookeeper/settings";
import { buildEnsembleSnapshot } from "../../../../main/engines/zookeeper/snapshot";
import type { Reading } from "../../../../main/remote/probe/probe";
import { replayCase } from "../../../../tools/record/case";

type Readings = MemberProbeResults<typeof zookeeperSettings, ZookeeperProbes>;

const parts = { id: "zookeeper", settings: zookeeperSettings, reading: { probes: createZookeeperProbes } };
const recorded = replayCase(
  parts as unknown as Engine<typeof zookeeperSettings, ZookeeperProbes, unknown>,
  "slow-answers",
).slice(0, 1);

/**
 * Returns the recorded reading with different request counters. Null means that the server's version does not report
 * the counter.
 */
function measuring(
  reading: Reading<ServerMetrics>,
  counts: Readonly<Record<string, number | null>>,
): Reading<ServerMetrics> {
  if (reading.kind !== "value") return reading;
  const { value } = reading;
  const number = (name: string): number | null => {
    const count = counts[name];
    return count === undefined ? value.number(name) : count;
  };
  return { ...reading, value: { ...value, number } };
}

function seen(
  before: Readonly<Record<string, number | null>>,
  now: Readonly<Record<string, number | null>>,
  prefix = "zookeeper/LatencyHigh",
): unknown {
  const snapshot = buildEnsembleSnapshot(
    recorded.map((one): Readings => {
      const { readings, previous } = one;
      if (previous === undefined) throw new Error("the recording has no look before");
      return {
        ...one,
        readings: { ...readings, mntr: measuring(readings.mntr, now) },
        previous: { ...previous, mntr: measuring(previous.mntr, before) },
      };
    }),
  );
  return listRules(zookeeperFindings)
    .filter(({ code }) => code.startsWith(prefix))
    .flatMap(({ code, find }) => find(snapshot).map(({ level, facts }) => [code, level, facts.latencyMs]));
}

it("reports an unrecoverable error once, because a server that still serves has survived it", () => {
  const report = (before: number) =>
    seen({ unrecoverable_error_count: before }, { unrecoverable_error_count: 1 }, "zookeeper/UnrecoverableErrors");
  expect(report(0)).toHaveLength(1);
  expect(report(1)).toEqual([]);
});

describe("the latency of a server", () => {
  const grown = (count: number, tookMs: number): unknown =>
    seen(
      { cnt_readlatency: 0, sum_readlatency: 0, cnt_updatelatency: 0, sum_updatelatency: 0 },
      { cnt_readlatency: 0, sum_readlatency: 0, cnt_updatelatency: count, sum_updatelatency: tookMs },
    );
  const undetermined = {
    cnt_readlatency: null,
    sum_readlatency: null,
    cnt_updatelatency: null,
    sum_updatelatency: null,
  };

  it("is computed from the requests since the previous reading, if there are at least about twenty", () => {
    expect(grown(20, 220)).toEqual([["zookeeper/LatencyHigh", "watch", 11]]);
    expect(grown(20, 2_020)).toEqual([["zookeeper/LatencyHigh", "degraded", 101]]);
    expect(grown(20, 200)).toEqual([]);
  });

  it("is not high if one of a few requests on an idle ensemble was slow", () => {
    expect(grown(0, 0)).toEqual([]);
    expect(grown(1, 30)).toEqual([]);
    expect(grown(19, 900)).toEqual([]);
  });

  it("is high for a few requests if together they made clients wait for a second", () => {
    expect(grown(3, 1_500)).toEqual([["zookeeper/LatencyHigh", "degraded", 500]]);
  });

  it("uses the mean since startup if the version reports no request counters", () => {
    expect(seen({ ...undetermined, avg_latency: 0 }, { ...undetermined, avg_latency: 12.5 })).toEqual([
      ["zookeeper/LatencyHighSinceStart", "watch", 12.5],
    ]);
    expect(seen({ ...undetermined, avg_latency: 0 }, { ...undetermined, avg_latency: 101 })).toEqual([
      ["zookeeper/LatencyHighSinceStart", "degraded", 101],
    ]);
    expect(seen({ ...undetermined, avg_latency: 0 }, { ...undetermined, avg_latency: 10 })).toEqual([]);
  });

  it("ignores the mean since startup if request counters are available", () => {
    expect(seen({}, { avg_latency: 500 })).toEqual([["zookeeper/LatencyHigh", "degraded", expect.any(Number)]]);
    expect(seen({ avg_latency: 500 }, { avg_latency: 500, cnt_updatelatency: 4, sum_updatelatency: 4_626 })).toEqual(
      [],
    );
  });
});

describe("a leader's writes", () => {
  const stalled = { proposal_count: 8, commit_count: 7, outstanding_requests: 1 };
  function listLevels(before, now) {
    const members = replayCase(parts as never, "healthy").map((one: Readings) => ({
      ...one,
      readings: { ...one.readings, mntr: measuring(one.readings.mntr, { ...stalled, ...now }) },
      previous: { ...one.previous, mntr: measuring(one.previous.mntr, { ...stalled, ...before }) },
    }));
    const rule = listRules(zookeeperFindings).find(({ code }) => code === "zookeeper/WritesStalled");
    return rule.find(buildEnsembleSnapshot(members)).map(({ level }) => level ?? findings[rule.code].level);
  }

  it("are stalled if a proposal and a request have waited since the previous poll", () => {
    expect(listLevels({}, {})).toEqual(["critical"]);
    expect(listLevels({}, { proposal_count: 20, outstanding_requests: 13 })).toEqual(["critical"]);
  });

  it.each([
    ["another proposal was committed", {}, { proposal_count: 9, commit_count: 8 }],
    ["the proposal is new", { proposal_count: 7 }, {}],
    ["the counters differ, but no request was waiting", { outstanding_requests: 0 }, {}],
    ["the waiting requests were served", {}, { outstanding_requests: 0 }],
    ["the version has no such counters", { commit_count: null }, { commit_count: null }],
  ])("are not stalled if %s", (_case, before, now) => expect(listLevels(before, now)).toEqual([]));
});
