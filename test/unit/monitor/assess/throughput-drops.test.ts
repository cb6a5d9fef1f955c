import { describe, expect, it } from "vitest";
import type { ObservedMetric } from "../../../../contract/model/metric";
import { listUnfilledPlaceholders } from "../../../../contract/i18n/format-message";
import { listRules } from "../../../../main/engines/api/findings";
import { findThroughputDrops, throughputFindings } from "../../../../main/monitor/assess/throughput-drops";
import {
  listThroughputMetrics,
  appendMetricSamples,
  type ClusterMetricsWithEvidence,
  type RecentMetricSamples,
} from "../../../../main/monitor/assess/watched-metrics";
import { catalogues } from "../../../../main/catalogue";
import "../../../../tools/setup/all-engines";

const brokers = ["k1", "k2"];
type Rates = (second: number, broker: string) => number | null;

function poll(second: number, rates: Rates): ClusterMetricsWithEvidence {
  const figure = (broker: string): ObservedMetric => {
    const value = rates(second, broker);
    return value === null
      ? { state: "missing", reason: { code: "probe/not-told", facts: {} }, evidence: broker }
      : { state: "known", value, unit: "per-second", evidence: broker };
  };
  return {
    traits: { "kafka/figure.messages": ["throughput"], "kafka/figure.bytesOut": ["throughput"] },
    nodes: [],
    evidence: brokers.map((id) => ({
      id,
      node: id,
      ask: "",
      outcome: "value",
      takenAt: second * 1_000,
      tookMs: 1,
      rawBytes: 1,
    })),
    members: brokers.map((member) => ({
      member,
      node: member,
      role: { state: "known", value: "kafka/role.broker", unit: "text", evidence: member },
      figures: [{ name: "kafka/figure.messages", figure: figure(member) }],
    })),
  };
}

/** Polls every five seconds for twenty minutes, and returns the polls that report a drop. */
function watch(rates: Rates, usualLow: number | null = 100) {
  const range = usualLow === null ? null : { low: usualLow, high: 3 * usualLow };
  const usual = new Map(listThroughputMetrics(poll(0, rates)).map(({ series }) => [series, range]));
  let last: RecentMetricSamples = new Map();
  return Array.from({ length: 240 }, (_, at) => at * 5).flatMap((second) => {
    const now = poll(second, rates);
    const drops = findThroughputDrops(now, { usual, last });
    last = appendMetricSamples(last, now);
    return drops.map((drop) => ({ second, drop }));
  });
}

describe("a drop in throughput", () => {
  it("is reported after five minutes, until the traffic recovers", () => {
    const found = watch((second) => (second >= 300 && second < 900 ? 0 : 150));
    expect([found[0]?.second, found.at(-1)?.second]).toEqual([600, 895]);
    const { facts } = found[0]!.drop;
    expect(facts).toMatchObject({ rate: 0, usual: 200 });
    expect(listUnfilledPlaceholders(catalogues.en, { code: "assess/ThroughputDropped", facts: { ...facts } })).toEqual(
      [],
    );
  });

  it("is judged for each metric, so that stopped consumers show although producers go on", () => {
    const withBytesOut = (second: number): ClusterMetricsWithEvidence => {
      const now = poll(second, () => 150);
      const members = now.members.map((one) => {
        const figure = { state: "known", value: 0, unit: "bytes-per-second", evidence: one.member } as const;
        return { ...one, figures: [...one.figures, { name: "kafka/figure.bytesOut", figure }] };
      });
      return { ...now, members };
    };
    const findRuleCodes = (usualBytes: number) => {
      const usual = new Map(
        listThroughputMetrics(withBytesOut(0)).map(({ series, name }) => {
          const low = name.endsWith("bytesOut") ? usualBytes : 100;
          return [series, { low, high: 3 * low }];
        }),
      );
      const last = [0, 60, 120, 180, 240].map(withBytesOut).reduce<RecentMetricSamples>(appendMetricSamples, new Map());
      const drops = findThroughputDrops(withBytesOut(300), { usual, last });
      return listRules(throughputFindings).flatMap(({ code, find }) =>
        find(drops).map(({ facts }) => [code, facts["figure"]]),
      );
    };
    expect(findRuleCodes(2 ** 20)).toEqual([["assess/ByteRateDropped", "kafka/figure.bytesOut"]]);
    expect(findRuleCodes(1_000)).toEqual([]);
  });

  it.each<[string, Rates, (number | null)?]>([
    ["a pause of three minutes", (second) => (second >= 300 && second < 480 ? 0 : 150)],
    ["traffic that moved to another server", (_second, broker) => (broker === "k1" ? 0 : 300)],
    ["traffic that comes in bursts", (second) => (second % 120 === 0 ? 2_000 : 0)],
    ["a server that was not read", (_second, broker) => (broker === "k1" ? null : 0)],
    ["a cluster that is usually idle", () => 0, 2],
    ["a cluster without history", () => 0, null],
  ])("is not reported for %s", (_name, rates, usualLow = 100) => {
    expect(watch(rates, usualLow)).toEqual([]);
  });
});
