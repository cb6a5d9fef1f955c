import { expect, it } from "vitest";
import { getMostSevereLevel } from "../../../contract/logic/level";
import { formatMessage } from "../../../contract/i18n/format-message";
import { catalogues } from "../../../main/core/catalogue";
import type { AnyEngine } from "../../../main/engine/engine";
import { engines } from "../../../main/engine/registry";
import { assessAltered } from "../../support/altered";
import { replayCase } from "../../../tools/record/case";
import { assessCase } from "../../../tools/record/evaluate-case";

function told(engineId: string, name: string): readonly string[] {
  const engine = engines.find(({ id }) => id === engineId);
  if (engine === undefined) throw new Error(`there is no engine ${engineId}`);
  const { ifGone } = engine.open((opened) => assessCase(opened, name));
  return ifGone.map(
    ({ member, level, outcome }) => `${member}: ${level}: ${formatMessage(catalogues.en, "en", outcome)}`,
  );
}

it("reports the impact of losing each server of a healthy cluster", () => {
  expect(Object.fromEntries(engines.map(({ id }) => [id, told(id, "healthy")]))).toMatchInlineSnapshot(`
    {
      "cassandra": [
        "cs1: ok: the others go on",
        "cs2: ok: the others go on",
        "cs3: ok: the others go on",
      ],
      "etcd": [
        "e1: ok: the others go on",
        "e2: ok: the others go on",
        "e3: ok: the others elect a new leader",
      ],
      "hdfs": [
        "h1:namenode: ok: h2:namenode takes over by itself",
        "h2:namenode: ok: nobody could take over from h1:namenode any more",
        "h1:zkfc: ok: h2:namenode takes over by itself",
        "h2:zkfc: ok: nobody could take over from h1:namenode any more",
        "h1:journalnode: ok: the others go on",
        "h2:journalnode: ok: the others go on",
        "h3:journalnode: ok: the others go on",
        "h1:datanode: ok: at least 7 blocks stay under-replicated until it is back: no DataNode is left to copy to",
        "h2:datanode: ok: at least 7 blocks stay under-replicated until it is back: no DataNode is left to copy to",
        "h3:datanode: ok: at least 7 blocks stay under-replicated until it is back: no DataNode is left to copy to",
      ],
      "kafka": [
        "q1: ok: the others elect a new leader",
        "q2: ok: the others go on",
        "q3: ok: the others go on",
        "k1: ok: the others go on",
        "k2: ok: the others go on",
        "k3: ok: the others go on",
      ],
      "patroni": [
        "t2: ok: one of t1, t3 takes over by itself",
        "t1: ok: the others go on",
        "t3: ok: the others go on",
      ],
      "postgresql": [
        "pg-1: watch: writes stop until somebody fails over to pg-2",
        "pg-2: ok: the others go on",
        "pg-3: ok: the others go on",
      ],
      "redis-cluster": [
        "r1: ok: r5 takes over by itself",
        "r5: ok: nobody could take over from r1 any more",
        "r2: ok: r6 takes over by itself",
        "r6: ok: nobody could take over from r2 any more",
        "r3: ok: r4 takes over by itself",
        "r4: ok: nobody could take over from r3 any more",
      ],
      "redis-replication": [
        "g1: watch: writes stop until somebody fails over to g2",
        "g2: ok: the others go on",
        "g3: ok: the others go on",
      ],
      "redis-sentinel": [
        "s1:6379: ok: one of s2:6379, s3:6379 takes over by itself",
        "s2:6379: ok: the others go on",
        "s3:6379: ok: the others go on",
        "s1: ok: the others go on",
        "s2: ok: the others go on",
        "s3: ok: the others go on",
      ],
      "yarn": [
        "y1:resourcemanager: ok: y2:resourcemanager takes over by itself",
        "y2:resourcemanager: ok: nobody could take over from y1:resourcemanager any more",
        "y1:nodemanager: ok: no container runs there",
        "y2:nodemanager: ok: no container runs there",
        "y3:nodemanager: ok: no container runs there",
      ],
      "zookeeper": [
        "z3: ok: the others elect a new leader",
        "z1: ok: the others go on",
        "z2: ok: the others go on",
      ],
    }
  `);
});

it("reports the impact of a further loss in clusters that are already degraded", () => {
  const cases = [
    "cassandra/node-killed",
    "etcd/leader-killed",
    "etcd/one-node-silent",
    "hdfs/controller-killed",
    "kafka/member-killed",
    "patroni/no-candidate",
    "patroni/healthy-synchronous",
    "patroni/paused",
    "patroni/store-lost",
    "postgresql/primary-killed",
    "postgresql/one-node-silent",
    "postgresql/synchronous-standby-missing",
    "redis-cluster/master-killed",
    "redis-cluster/shard-gone",
    "redis-sentinel/no-quorum",
    "redis-sentinel/no-good-replica",
  ];
  const of = (one: string): readonly string[] => told(one.split("/")[0] ?? "", one.split("/")[1] ?? "");
  expect(Object.fromEntries(cases.map((one) => [one, of(one)]))).toMatchInlineSnapshot(`
    {
      "cassandra/node-killed": [
        "cs1: critical: reads and writes at QUORUM are refused for some rows of shop",
        "cs2: critical: reads and writes at QUORUM are refused for some rows of shop",
      ],
      "etcd/leader-killed": [
        "e1: critical: no majority is left: writes stop",
        "e2: critical: no majority is left: writes stop",
      ],
      "etcd/one-node-silent": [],
      "hdfs/controller-killed": [
        "h1:namenode: critical: nobody takes over by itself: clients wait until it is back or somebody fails over",
        "h2:namenode: ok: nobody could take over from h1:namenode any more",
        "h1:zkfc: ok: nobody could take over from h1:namenode any more",
        "h1:journalnode: ok: the others go on",
        "h2:journalnode: ok: the others go on",
        "h3:journalnode: ok: the others go on",
        "h1:datanode: ok: at least 7 blocks stay under-replicated until it is back: no DataNode is left to copy to",
        "h2:datanode: ok: at least 7 blocks stay under-replicated until it is back: no DataNode is left to copy to",
        "h3:datanode: ok: at least 7 blocks stay under-replicated until it is back: no DataNode is left to copy to",
      ],
      "kafka/member-killed": [
        "q1: ok: the others elect a new leader",
        "q2: ok: the others go on",
        "q3: ok: the others go on",
        "k2: critical: 9 partitions of orders, payments would refuse writes with acks=all; consumer groups seen there: none",
        "k3: critical: 9 partitions of orders, payments would refuse writes with acks=all; consumer groups seen there: none",
      ],
      "patroni/healthy-synchronous": [
        "t2: ok: t1 takes over by itself",
        "t3: ok: the others go on",
      ],
      "patroni/no-candidate": [
        "t1: critical: nobody can take over: writes stop until it is back",
        "t2: ok: nobody could take over from t1 any more",
        "t3: ok: nobody could take over from t1 any more",
      ],
      "patroni/paused": [
        "t1: watch: Patroni is paused: writes stop until somebody fails over to t2",
        "t2: ok: the others go on",
        "t3: ok: the others go on",
      ],
      "patroni/store-lost": [],
      "postgresql/one-node-silent": [
        "pg-1: watch: writes stop, and a failover would be refused as things stand",
      ],
      "postgresql/primary-killed": [
        "pg-2: ok: pg-3 can still take over",
        "pg-3: ok: pg-2 can still take over",
      ],
      "postgresql/synchronous-standby-missing": [
        "pg-1: watch: writes stop until somebody fails over to pg-2",
      ],
      "redis-cluster/master-killed": [
        "r2: critical: the slots 5461-10922 are served by nobody",
        "r6: ok: nobody could take over from r2 any more",
        "r3: critical: the slots 10923-16383 are served by nobody",
        "r4: ok: nobody could take over from r3 any more",
      ],
      "redis-cluster/shard-gone": [
        "r2: critical: the slots 5461-10922 are served by nobody",
        "r6: ok: nobody could take over from r2 any more",
        "r3: critical: the slots 10923-16383 are served by nobody",
        "r4: ok: nobody could take over from r3 any more",
      ],
      "redis-sentinel/no-good-replica": [
        "s2:6379: critical: nobody can take over: writes stop until it is back",
        "s1:6379: ok: nobody could take over from s2:6379 any more",
        "s3:6379: ok: nobody could take over from s2:6379 any more",
        "s1: ok: the others go on",
        "s2: ok: the others go on",
        "s3: ok: the others go on",
      ],
      "redis-sentinel/no-quorum": [
        "s3:6379: watch: too few sentinels agree to promote anybody: writes stop until somebody fails over to s1:6379",
        "s1:6379: ok: the others go on",
        "s2:6379: ok: the others go on",
        "s2: ok: the others go on",
      ],
    }
  `);
});

it("reports an outage for every engine if all its servers are lost", () => {
  const without = (engine: AnyEngine): string =>
    engine.open((opened) => {
      const snapshot = opened.snapshot(replayCase(opened, "healthy"));
      const all = new Set(opened.members(snapshot).map(({ member }) => member));
      return getMostSevereLevel(opened.ifGone(snapshot, all));
    });
  expect(engines.filter((one) => without(one) !== "critical").map(({ id }) => id)).toEqual([]);
});

it("reports the failover delay, the data loss and the blockers for losing a leader", () => {
  const notes = (id: string, name: string): readonly string[] =>
    engines
      .filter((one) => one.id === id)
      .flatMap((engine) => engine.open((opened) => assessCase(opened, name)).ifGone[0]?.notes ?? [])
      .map((one) => formatMessage(catalogues.en, "en", one));
  expect([
    ...["patroni", "redis-cluster", "redis-sentinel", "postgresql"].map((id) => notes(id, "healthy")),
    notes("postgresql", "one-node-silent"),
  ]).toMatchInlineSnapshot(`
    [
      [
        "If it falls silent, the others first wait up to 20 s.",
        "The successor is caught up now.",
        "If its Patroni hangs, only a watchdog prevents two primaries. Whether Patroni uses one on t2 is not seen from here.",
      ],
      [
        "If it falls silent, the others first wait up to 3 s.",
        "The successor is caught up now.",
      ],
      [
        "If it falls silent, the others first wait up to 3 s.",
        "The successor is caught up now.",
      ],
      [
        "The successor is caught up now.",
      ],
      [
        "It cannot be told whether one of these servers is a primary: pg-2.",
      ],
    ]
  `);
});

it("warns of two primaries where Patroni's leader has neither a watchdog nor synchronous mode", () => {
  // The recordings predate the watchdog line in the probe's output.
  const codes = (name: string): readonly string[] =>
    assessAltered("patroni", name, (raw, probe) => (probe === "postmaster" ? `no-watchdog\n${raw}` : raw))
      .ifGone.flatMap(({ notes = [] }) => notes.map(({ code }) => code))
      .filter((code) => code.includes("watchdog"));
  expect(["healthy", "healthy-synchronous", "paused"].map(codes)).toEqual([["patroni/gone.no-watchdog"], [], []]);
});
