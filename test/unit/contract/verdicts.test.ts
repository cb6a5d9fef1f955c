import { describe, expect, it } from "vitest";
import { assessmentSchema } from "../../../contract/model/assessment";
import { findImbalancedMembers, predictMemberLoadAfterRebalance } from "../../../contract/logic/balance-limits";
import { listChartMetrics } from "../../../contract/logic/chart-metrics";
import { listUnfilledPlaceholders } from "../../../contract/i18n/format-message";
import {
  getStatusAtLastPoll,
  getCurrentClusterStatus,
  evaluateBalance,
  evaluateConsistency,
  getVerdictHeadline,
} from "../../../contract/logic/verdicts";
import { catalogues } from "../../../main/catalogue";
import { engines } from "../../../tools/setup/all-engines";
import { extractMetricSamples } from "../../../main/base/store/metric-samples";
import { listRecordedClusterIds, buildCaseAssessment } from "../../../tools/gallery/recorded-fleet";

const nowMs = 1_800_000_000_000;
const read = (clusterId: string) => buildCaseAssessment(clusterId, nowMs);

describe("the status of a cluster", () => {
  it.each(engines.map(({ id }) => id))(
    "is consistent for healthy %s, and unknown once the readings are stale",
    (id) => {
      const healthy = read(`${id}/healthy`);
      expect(getStatusAtLastPoll(healthy)).toMatchObject({ health: "ok", consistency: "ok" });
      expect(Object.values(getCurrentClusterStatus(healthy, nowMs + 2 * healthy.staleAfterMs))).not.toContain("ok");
    },
  );

  it.each(listRecordedClusterIds().filter((id) => /\/(?:refused|garbled|one-node-silent)$/.test(id)))(
    "is not fully healthy for %s",
    (id) => {
      const { balance, consistency } = getStatusAtLastPoll(read(id));
      expect([balance, consistency]).not.toEqual(["ok", "ok"]);
    },
  );

  it("is not balanced while a Redis master that owns slots is down", () => {
    expect(evaluateBalance(read("redis-cluster/shard-gone"))).toMatchObject({
      level: "unknown",
      details: [{ facts: { members: "r1" } }],
    });
  });

  it("does not deny the limit that the HDFS chart draws, however little is stored", () => {
    expect(evaluateBalance(read("hdfs/healthy")).headline.code).toBe("report/verdict.balanced");
  });

  it.each([
    ["hdfs/corrupt-block", "critical"],
    ["kafka/two-brokers-killed", "critical"],
    ["kafka/member-killed", "degraded"],
    ["cassandra/node-killed", "degraded"],
    ["etcd/corrupt-alarm", "critical"],
    ["postgresql/two-primaries", "critical"],
    ["redis-cluster/shard-gone", "critical"],
    ["zookeeper/healthy-own-wildcard", "ok"],
  ])("rates the consistency of %s as %s", (id, level) => {
    expect(getStatusAtLastPoll(read(id)).consistency).toBe(level);
  });

  it("reports a missing block although all servers agree, also in an assessment stored without block counts", () => {
    const now = read("hdfs/corrupt-block");
    const { witnesses, tables, maps } = now.consistency;
    expect(witnesses.map(({ verdict }) => verdict)).not.toContain("broken");
    const stored = assessmentSchema.parse({ ...now, consistency: { witnesses, tables, maps } });
    expect(evaluateConsistency(stored)).toMatchObject({ level: "critical", headline: { code: "hdfs/BlocksMissing" } });
    expect(evaluateConsistency({ ...now, findings: [] }).level).toBe("critical");
  });

  it("names no server for a comparison in which none took part", () => {
    const now = read("yarn/healthy");
    const [first] = now.consistency.witnesses;
    const witnesses = [{ ...first!, verdict: "unknown" as const, witnesses: [] }];
    expect(evaluateConsistency({ ...now, consistency: { ...now.consistency, witnesses } }).details).toEqual([
      { code: "report/verdict.partly-read", facts: { what: first!.claim } },
    ]);
  });

  it("has a message for every verdict in every recorded case", () => {
    const has = (code: string) => code in catalogues.en;
    const wrong = listRecordedClusterIds()
      .flatMap((id) => [evaluateBalance(read(id)), evaluateConsistency(read(id))])
      .flatMap((verdict) => [getVerdictHeadline(verdict, has), ...verdict.details])
      .filter((said) => !has(said.code) || listUnfilledPlaceholders(catalogues.en, said).length > 0);
    expect(wrong).toEqual([]);
  }, 120_000);
});

it("does not call HBase balanced while a RegionServer is dead", () => {
  expect(evaluateBalance(read("hbase/server-stopped")).level).toBe("unknown");
});

describe("an uneven cluster", () => {
  it("names the DataNodes outside the balancer's threshold and predicts all of them inside it", () => {
    const uneven = read("hdfs/healthy-uneven");
    const used = uneven.balances[0]!;
    const { above, below } = findImbalancedMembers(used);
    expect(above.length + below.length).toBeGreaterThan(0);
    expect(evaluateBalance(uneven)).toMatchObject({ level: "degraded", action: { action: "hdfs/start-balancer" } });
    const predicted = [...predictMemberLoadAfterRebalance(used).values()];
    expect(predicted).toHaveLength(used.shares.length);
    expect(Math.max(...predicted)).toBeLessThanOrEqual(used.limits!.high! + 1e-6);
  });

  it("does not offer a rebalance that is blocked", () => {
    const uneven = read("hdfs/healthy-uneven");
    const objections = [{ code: "hdfs/no-one-active", facts: {} }];
    const recoveries = uneven.recoveries.map((offer) => ({ ...offer, objections }));
    expect(evaluateBalance({ ...uneven, recoveries }).action).toBeNull();
  });
});

it.each(engines.map(({ id }) => id))("every metric of %s with a value is recorded in the history", (id) => {
  const healthy = read(`${id}/healthy`);
  const lines = listChartMetrics(healthy)
    .flatMap((metric) => metric.lines)
    .filter(({ figure }) => figure.state === "known");
  const stored = extractMetricSamples(healthy);
  expect(lines.length).toBeGreaterThan(5);
  expect(lines.filter(({ series }) => !stored.has(series))).toEqual([]);
});
