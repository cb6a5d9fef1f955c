import { readFileSync } from "node:fs";
import { describe, expect, it } from "vitest";
import type { Assessment } from "../../../../contract/model/assessment";
import { listRootCauseFindings } from "../../../../contract/logic/findings";
import type { NamedMetric } from "../../../../contract/model/health";
import type { HourlyMetricRange } from "../../../../contract/model/history/metric-history";
import { formatMessage } from "../../../../contract/i18n/format-message";
import { listRules } from "../../../../main/engines/api/findings";
import { assessPoll } from "../../../../main/monitor/assess/assess";
import { buildProblemsAlone } from "../../../../main/monitor/problems/build";
import {
  detectAnomalies,
  type AnomalyHistory,
  type AnomaliesByScope,
  anomalyFindings,
} from "../../../../main/monitor/assess/anomalies";
import { computeBaseline } from "../../../../main/monitor/assess/baseline";
import {
  listAnomalyCheckedMetrics,
  appendMetricSamples,
  type ClusterMetricsWithEvidence,
  type RecentMetricSamples,
} from "../../../../main/monitor/assess/watched-metrics";
import { catalogues } from "../../../../main/catalogue";
import { fakeCluster, createFakeEngine } from "../../../support/fake-service";
import "../../../../tools/setup/all-engines";

const [minuteMs, hourMs, dayMs] = [60_000, 3_600_000, 86_400_000];
const paceMs = 5_000;
/** A Monday. */
const start = Date.UTC(2026, 0, 5);

/** Returns a seeded generator of random numbers from 0 to 1 (mulberry32). */
function randomFrom(seed: number): () => number {
  let state = seed;
  return () => {
    state = (state + 0x6d2b79f5) | 0;
    let mixed = Math.imul(state ^ (state >>> 15), 1 | state);
    mixed = (mixed + Math.imul(mixed ^ (mixed >>> 7), 61 | mixed)) ^ mixed;
    return ((mixed ^ (mixed >>> 14)) >>> 0) / 2 ** 32;
  };
}

const nodes = ["r1", "r2", "r3", "r4", "r5", "r6"];
const latency = "zookeeper/figure.latency";
const waiting = "zookeeper/figure.waiting";
type Values = Readonly<Record<string, number | null>>;

/** Builds the metrics of six servers at one point in time. The first server is the leader unless another is given. */
function shown(atMs: number, valuesOf: (node: string) => Values, leader = "r1"): ClusterMetricsWithEvidence {
  const rises: Readonly<Record<string, number>> = { [latency]: 20, [waiting]: 10 };
  return {
    nodes: [],
    evidence: nodes.map((node) => ({
      id: node,
      node,
      ask: "",
      outcome: "value",
      takenAt: atMs,
      tookMs: 1,
      rawBytes: 1,
    })),
    members: nodes.map((node) => ({
      member: node,
      node,
      role: { state: "known", value: node === leader ? "leader" : "follower", unit: "text", evidence: node },
      figures: Object.entries(valuesOf(node)).map(([name, value]): NamedMetric => ({
        name,
        notableRise: rises[name] ?? NaN,
        figure:
          value === null
            ? { state: "missing", reason: { code: "probe/not-told", facts: {} }, evidence: node }
            : { state: "known", value, unit: name === latency ? "duration" : "count", evidence: node },
      })),
    })),
  };
}

/**
 * Generates realistic readings: higher by day than at night and on weekends, with 25% noise, a tenfold spike in one of
 * a thousand readings, and a nightly backup that makes everything three times slower.
 */
function seasonal(random: () => number): (atMs: number) => Values {
  const normal = (): number => Math.sqrt(-2 * Math.log(1 - random())) * Math.cos(2 * Math.PI * random());
  return (atMs) => {
    const hour = (atMs % dayMs) / hourMs;
    const isWeekend = Math.floor((atMs - start) / dayMs) % 7 >= 5;
    const load =
      (1 - 0.4 * Math.cos((2 * Math.PI * hour) / 24)) * (isWeekend ? 0.6 : 1) * (hour >= 2 && hour < 2.4 ? 3 : 1);
    const reading = (): number => load * Math.exp(0.25 * normal()) * (random() < 0.001 ? 10 : 1);
    return { [latency]: 60 * reading(), [waiting]: Math.round(4 * reading()) };
  };
}

/** Aggregates a series' minute values into hours, as the store does. */
function readHourlyMetrics(
  valueAt: (atMs: number) => number,
  fromMs: number,
  untilMs: number,
): readonly HourlyMetricRange[] {
  const hours: HourlyMetricRange[] = [];
  for (let atMs = fromMs; atMs < untilMs; atMs += hourMs) {
    const means = Array.from({ length: 60 }, (_, minute) => {
      const readings = [0, 15_000, 30_000, 45_000].map((ms) => valueAt(atMs + minute * minuteMs + ms));
      return (readings.reduce((sum, one) => sum + one, 0) - Math.max(...readings)) / (readings.length - 1);
    });
    hours.push({ atMs, low: Math.min(...means), high: Math.max(...means) });
  }
  return hours;
}

const assessedFrom = start + 14 * dayMs;
/** The two weeks before the tested week, by series. */
const past = new Map(
  nodes.flatMap((node, at) => {
    const valuesAt = seasonal(randomFrom(100 + at));
    return [latency, waiting].map(
      (name) =>
        [
          `member/${name}/${node}`,
          readHourlyMetrics((atMs) => valuesAt(atMs)[name] ?? 0, start, assessedFrom),
        ] as const,
    );
  }),
);

function usualFrom(atMs: number): AnomalyHistory["usual"] {
  return new Map([...past].map(([series, hours]) => [series, computeBaseline(hours, atMs)]));
}

/** Runs consecutive polls and returns the findings of each. */
function rounds(
  fromMs: number,
  count: number,
  valuesOf: (node: string, atMs: number) => Values,
  options: { readonly usual?: AnomalyHistory["usual"]; readonly leader?: string; readonly everyMs?: number } = {},
): readonly AnomaliesByScope[] {
  let last: RecentMetricSamples = new Map();
  let usual = options.usual ?? usualFrom(fromMs);
  return Array.from({ length: count }, (_, round) => {
    const atMs = fromMs + round * (options.everyMs ?? paceMs);
    if (options.usual === undefined && atMs % hourMs === 0) usual = usualFrom(atMs);
    const now = shown(atMs, (node) => valuesOf(node, atMs), options.leader);
    const oddities = detectAnomalies(now, { usual, last }, new Set());
    last = appendMetricSamples(last, now);
    return oddities;
  });
}

/** Builds the assessment that the window, the report and the command line receive. */
function assessed(now: ClusterMetricsWithEvidence, before: AnomalyHistory): Assessment {
  return createFakeEngine([]).open((engine) =>
    buildProblemsAlone(
      assessPoll({
        cluster: fakeCluster,
        engine: { ...engine, views: { ...engine.views, members: () => now.members } },
        members: [],
        host: { ...engine, views: { ...engine.views, members: () => [] } },
        hosts: [],
        evidence: now.evidence,
        past: { ...before, days: new Map() },
        transports: new Map(),
        previous: null,
        cycle: 1,
        takenAt: 0,
        tookMs: 0,
        staleAfter: () => 0,
      }),
    ),
  );
}

const titles = (found: AnomaliesByScope): readonly string[] =>
  listRules(anomalyFindings).flatMap(({ code, find }) =>
    find(found).map(({ facts }) => formatMessage(catalogues.en, "en", { code, facts: { ...facts } })),
  );

describe("a synthetic week of six servers", () => {
  const week = new Map(nodes.map((node, at) => [node, seasonal(randomFrom(200 + at))]));
  const calm = (node: string, atMs: number): Values => week.get(node)?.(atMs) ?? {};
  const slower = (values: Values, times: number): Values =>
    Object.fromEntries(Object.entries(values).map(([name, value]) => [name, (value ?? 0) * times]));

  it("produces findings in fewer than 1% of polls", () => {
    const everyMs = 60_000;
    const all = rounds(assessedFrom, (7 * dayMs) / everyMs, calm, { everyMs });
    const speaking = all.filter(({ alone, together }) => alone.length + together.length > 0);
    expect(speaking.length / all.length).toBeLessThan(0.01);
  });

  it("reports only the server that became three times slower, within six polls, unless that is normal for the hour", () => {
    const hours = [0, 5, 9, 13, 17, 21].flatMap((hour) =>
      [0, 1, 2, 3, 4, 5, 6].map((day) => day * dayMs + hour * hourMs),
    );
    const named = hours.map((afterMs) => {
      const faultMs = assessedFrom + afterMs + 10 * paceMs;
      const seen = rounds(assessedFrom + afterMs, 16, (node, atMs) =>
        slower(calm(node, atMs), node === "r3" && atMs >= faultMs ? 3 : 1),
      );
      const who = seen.flatMap(({ alone, together }) => [...alone, ...together].map(({ facts }) => facts["who"]));
      return [...new Set(who)].join();
    });
    expect(named).toEqual(hours.map(() => "r3"));
  });

  it("reports a slowdown of all servers as one finding, even if other metrics rise with it", () => {
    const noon = assessedFrom + 12 * hourMs;
    const usual = usualFrom(noon);
    let last: RecentMetricSamples = new Map();
    for (let round = 0; round < 40; round += 1) {
      const atMs = noon + round * paceMs;
      const now = shown(atMs, (node) => slower(calm(node, atMs), round >= 10 ? 3 : 1));
      const { level, findings } = assessed(now, { usual, last });
      const reportedValue = listRootCauseFindings(findings).map(({ code }) => code);
      if (round < 10) expect([level, reportedValue]).toEqual(["ok", []]);
      if (round >= 15) expect([level, reportedValue]).toEqual(["watch", ["assess/OddTogether"]]);
      last = appendMetricSamples(last, now);
    }
  });
});

describe("an anomaly", () => {
  const usual = (low: number, high: number): AnomalyHistory["usual"] =>
    new Map(nodes.map((node) => [`member/${latency}/${node}`, { low, high }]));
  const still =
    (values: Readonly<Record<string, number | null>>, standard = 12) =>
    (node: string): Values => ({
      [latency]: node in values ? (values[node] ?? null) : standard,
    });
  const listTitlesAfter = (...given: Parameters<typeof rounds>): readonly string[] => titles(rounds(...given).at(-1)!);

  it("is reported with the value that it was compared with", () => {
    expect(listTitlesAfter(start, 5, still({ r3: 41, r5: 9 }), { usual: usual(8, 15) })).toEqual([
      "Latency on r3: 41 ms. On most similar servers this metric is 9 ms to 12 ms. On this server it is usually 8 ms to 15 ms at this time of day.",
    ]);
    expect(listTitlesAfter(start, 5, still({ r3: 41 }), { usual: new Map() })).toEqual([
      "Latency on r3: 41 ms. On most similar servers this metric is 12 ms to 12 ms.",
    ]);
    expect(listTitlesAfter(start, 5, still({ r1: 41 }), { usual: usual(8, 15) })).toEqual([
      "Latency on r1: 41 ms. At this time of day, this metric usually stays at or below 15 ms on all of the cluster's servers.",
    ]);
    expect(listTitlesAfter(start, 5, still({}, 41), { usual: usual(8, 15) })).toEqual([
      "The metric “Latency” rose on 6 of 6 servers and is now 41 ms to 41 ms. The usual range at this time of day is 8 ms to 15 ms.",
    ]);
  });

  it("is not reported if the value was always that way, is small, or has fewer than five readings", () => {
    const slowDisk = new Map([...usual(8, 15), [`member/${latency}/r3`, { low: 30, high: 45 }]]);
    expect(listTitlesAfter(start, 9, still({ r3: 41 }), { usual: slowDisk })).toEqual([]);
    expect(listTitlesAfter(start, 9, still({ r3: 9 }, 1), { usual: usual(1, 2) })).toEqual([]);
    expect(listTitlesAfter(start, 4, still({ r3: 41 }), { usual: usual(8, 15) })).toEqual([]);
    const unread = (node: string, atMs: number): Values => still({ r3: atMs === start + 6 * paceMs ? null : 41 })(node);
    expect(rounds(start, 12, unread, { usual: usual(8, 15) }).map((one) => titles(one).length)).toEqual([
      0, 0, 0, 0, 1, 1, 0, 0, 0, 0, 0, 1,
    ]);
  });

  it("is not reported for a new leader that behaves like the old one", () => {
    const led = new Map([...usual(8, 15), [`member/${latency}/r1`, { low: 60, high: 90 }]]);
    expect(listTitlesAfter(start, 9, still({ r2: 80 }), { usual: led, leader: "r2" })).toEqual([]);
  });

  it("is not reported for a host with a worse finding, or for servers covering for one that is down", () => {
    const all = shown(start, still({ r3: 41 }));
    const last: RecentMetricSamples = new Map(
      listAnomalyCheckedMetrics(all).map(({ series, who }) => [
        series,
        [4, 3, 2, 1].map((ago) => ({ takenAt: start - ago * paceMs, value: who === "r3" ? 41 : 12 })),
      ]),
    );
    const before = { usual: usual(8, 15), last };
    expect(detectAnomalies(all, before, new Set()).alone).toHaveLength(1);
    expect(detectAnomalies(all, before, new Set(["r3"])).alone).toEqual([]);
    const risen = { usual: usual(2, 3), last };
    const slow = shown(start, still({}, 41));
    const of = (ailing: readonly string[]): AnomaliesByScope =>
      detectAnomalies(
        slow,
        { ...risen, last: new Map([...last].map(([key, all]) => [key, all.map((one) => ({ ...one, value: 41 }))])) },
        new Set(ailing),
      );
    expect(of([]).together).toHaveLength(1);
    expect(of(["r6"]).together).toEqual([]);
  });
});

describe("weeks of data from real servers", () => {
  /**
   * Returns the times at which anomalies are reported. Each five-minute mean substitutes for the readings that it was
   * computed from.
   */
  function speaksAt(file: string, notableRise: number): readonly string[] {
    const [began = "", ...lines] = readFileSync(`test/recordings/weeks/${file}.csv`, "utf8").trim().split("\n");
    const hours = new Map<number, HourlyMetricRange>();
    return lines.flatMap((line) => {
      const [minute = NaN, value = NaN] = line.split(",").map(Number);
      const atMs = Date.parse(began) + minute * minuteMs;
      const hour = Math.floor(atMs / hourMs) * hourMs;
      const range = computeBaseline([...hours.values()], atMs);
      const { low, high } = hours.get(hour) ?? { low: value, high: value };
      hours.set(hour, { atMs: hour, low: Math.min(low, value), high: Math.max(high, value) });
      const now = {
        ...shown(atMs, () => ({})),
        members: shown(atMs, () => ({ [latency]: value })).members.slice(0, 1),
      };
      const members = now.members.map((one) => ({
        ...one,
        figures: one.figures.map((figure) => ({ ...figure, notableRise })),
      }));
      const last = new Map([
        [`member/${latency}/r1`, [4, 3, 2, 1].map((ago) => ({ takenAt: atMs - ago * paceMs, value }))],
      ]);
      const usual = new Map([[`member/${latency}/r1`, range]]);
      const { alone } = detectAnomalies({ ...now, members }, { usual, last }, new Set());
      return alone.length === 0 ? [] : [new Date(atMs).toISOString().slice(0, 13)];
    });
  }

  it("reports anomalies only at the times that people labelled as faults", () => {
    expect(speaksAt("request-latency", 20)).toEqual(["2014-03-18T22"]);
    expect([...new Set(speaksAt("database-cpu", 30))]).toEqual(["2014-04-13T06"]);
    expect(speaksAt("server-cpu", 30)[0]).toBe("2014-04-15T00");
    expect([speaksAt("quiet-database-cpu", 30), speaksAt("quiet-server-cpu", 30)]).toEqual([[], []]);
  });
});
