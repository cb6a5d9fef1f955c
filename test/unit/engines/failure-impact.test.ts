import { expect, it } from "vitest";
import { getMostSevereLevel } from "../../../contract/logic/level";
import { formatMessage } from "../../../contract/i18n/format-message";
import { catalogues } from "../../../main/catalogue";
import type { AnyEngine } from "../../../main/engines/api/engine";
import { engines } from "../../../tools/setup/all-engines";
import { assessAltered } from "../../support/altered";
import { replayCase } from "../../../tools/record/case";
import { assessCase } from "../../../tools/record/evaluate-case";

function summarize(engineId: string, name: string): readonly string[] {
  const engine = engines.find(({ id }) => id === engineId);
  if (engine === undefined) throw new Error(`there is no engine ${engineId}`);
  const { ifGone } = engine.open((opened) => assessCase(opened, name));
  return ifGone.map(
    ({ member, level, outcome }) => `${member}: ${level}: ${formatMessage(catalogues.en, "en", outcome)}`,
  );
}

it("reports the impact of losing each server of a healthy cluster", () => {
  expect(Object.fromEntries(engines.map(({ id }) => [id, summarize(id, "healthy")]))).toMatchInlineSnapshot(`
    {
      "cassandra": [
        "cs1: ok: the other servers keep serving",
        "cs2: ok: the other servers keep serving",
        "cs3: ok: the other servers keep serving",
      ],
      "elasticsearch": [
        "es1: ok: the other nodes keep serving",
        "es2: ok: the other nodes keep serving",
        "es3: ok: the other nodes elect a new master",
      ],
      "etcd": [
        "e1: ok: the other servers keep serving",
        "e2: ok: the other servers keep serving",
        "e3: ok: the other servers elect a new leader",
      ],
      "flink": [
        "f1:jobmanager: ok: all jobs restart from their last checkpoints under one of these standbys: f2:jobmanager",
        "f2:jobmanager: ok: f1:jobmanager would have no failover candidate left",
        "f2:taskmanager: ok: the jobs that use this TaskManager restart from their last checkpoints on the others",
        "f3:taskmanager: ok: the jobs that use this TaskManager restart from their last checkpoints on the others",
      ],
      "hbase": [
        "hb1:master: ok: hb2:master takes over automatically",
        "hb2:master: ok: hb1:master would have no failover candidate left",
        "hb2:regionserver: ok: its regions reopen on the other servers after up to 20 s and the replay of its log",
        "hb3:regionserver: ok: its regions reopen on the other servers after up to 20 s and the replay of its log",
      ],
      "hdfs": [
        "h1:namenode: ok: h2:namenode takes over automatically",
        "h2:namenode: ok: h1:namenode would have no failover candidate left",
        "h1:zkfc: ok: h2:namenode takes over automatically",
        "h2:zkfc: ok: h1:namenode would have no failover candidate left",
        "h1:journalnode: ok: the other servers keep serving",
        "h2:journalnode: ok: the other servers keep serving",
        "h3:journalnode: ok: the other servers keep serving",
        "h1:datanode: ok: at least 7 blocks stay under-replicated until this DataNode returns, because no other DataNode can take a new replica",
        "h2:datanode: ok: at least 7 blocks stay under-replicated until this DataNode returns, because no other DataNode can take a new replica",
        "h3:datanode: ok: at least 7 blocks stay under-replicated until this DataNode returns, because no other DataNode can take a new replica",
      ],
      "hive": [
        "hv2:hiveserver2: ok: its sessions and queries end, and new ones can use another HiveServer2",
        "hv2:metastore: ok: its clients reconnect to another metastore",
        "hv3:hiveserver2: ok: its sessions and queries end, and new ones can use another HiveServer2",
        "hv3:metastore: ok: its clients reconnect to another metastore",
      ],
      "kafka": [
        "q1: ok: the other servers elect a new leader",
        "q2: ok: the other servers keep serving",
        "q3: ok: the other servers keep serving",
        "k1: ok: the other servers keep serving",
        "k2: ok: the other servers keep serving",
        "k3: ok: the other servers keep serving",
      ],
      "mysql": [
        "ma1: watch: writes stop until an operator fails over to ma2",
        "ma2: ok: the other servers keep serving",
        "ma3: ok: the other servers keep serving",
      ],
      "patroni": [
        "t2: ok: one of these servers takes over automatically: t1, t3",
        "t1: ok: the other servers keep serving",
        "t3: ok: the other servers keep serving",
      ],
      "postgresql": [
        "pg-1: watch: writes stop until an operator fails over to pg-2",
        "pg-2: ok: the other servers keep serving",
        "pg-3: ok: the other servers keep serving",
      ],
      "redis-cluster": [
        "r1: ok: r5 takes over automatically",
        "r5: ok: r1 would have no failover candidate left",
        "r2: ok: r6 takes over automatically",
        "r6: ok: r2 would have no failover candidate left",
        "r3: ok: r4 takes over automatically",
        "r4: ok: r3 would have no failover candidate left",
      ],
      "redis-replication": [
        "g1: watch: writes stop until an operator fails over to g2",
        "g2: ok: the other servers keep serving",
        "g3: ok: the other servers keep serving",
      ],
      "redis-sentinel": [
        "s1:6379: ok: one of these servers takes over automatically: s2:6379, s3:6379",
        "s2:6379: ok: the other servers keep serving",
        "s3:6379: ok: the other servers keep serving",
        "s1: ok: the other servers keep serving",
        "s2: ok: the other servers keep serving",
        "s3: ok: the other servers keep serving",
      ],
      "spark": [
        "sp2:master: ok: sp1:master takes over automatically",
        "sp1:master: ok: sp2:master would have no failover candidate left",
        "sp2:worker: ok: its tasks and shuffle data are computed again as other workers have room",
        "sp3:worker: ok: its tasks and shuffle data are computed again as other workers have room",
      ],
      "yarn": [
        "y1:resourcemanager: ok: y2:resourcemanager takes over automatically",
        "y2:resourcemanager: ok: y1:resourcemanager would have no failover candidate left",
        "y1:nodemanager: ok: no containers are running on this NodeManager",
        "y2:nodemanager: ok: no containers are running on this NodeManager",
        "y3:nodemanager: ok: no containers are running on this NodeManager",
      ],
      "zookeeper": [
        "z3: ok: the other servers elect a new leader",
        "z1: ok: the other servers keep serving",
        "z2: ok: the other servers keep serving",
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
  const of = (one: string): readonly string[] => summarize(one.split("/")[0] ?? "", one.split("/")[1] ?? "");
  expect(Object.fromEntries(cases.map((one) => [one, of(one)]))).toMatchInlineSnapshot(`
    {
      "cassandra/node-killed": [
        "cs1: critical: reads and writes at QUORUM fail for some rows of shop",
        "cs2: critical: reads and writes at QUORUM fail for some rows of shop",
      ],
      "etcd/leader-killed": [
        "e1: critical: quorum is lost and writes stop",
        "e2: critical: quorum is lost and writes stop",
      ],
      "etcd/one-node-silent": [],
      "hdfs/controller-killed": [
        "h1:namenode: critical: no automatic failover: clients wait until this NameNode recovers or an operator fails over",
        "h2:namenode: ok: h1:namenode would have no failover candidate left",
        "h1:zkfc: ok: h1:namenode would have no failover candidate left",
        "h1:journalnode: ok: the other servers keep serving",
        "h2:journalnode: ok: the other servers keep serving",
        "h3:journalnode: ok: the other servers keep serving",
        "h1:datanode: ok: at least 7 blocks stay under-replicated until this DataNode returns, because no other DataNode can take a new replica",
        "h2:datanode: ok: at least 7 blocks stay under-replicated until this DataNode returns, because no other DataNode can take a new replica",
        "h3:datanode: ok: at least 7 blocks stay under-replicated until this DataNode returns, because no other DataNode can take a new replica",
      ],
      "kafka/member-killed": [
        "q1: ok: the other servers elect a new leader",
        "q2: ok: the other servers keep serving",
        "q3: ok: the other servers keep serving",
        "k2: critical: 9 partitions (topics: orders, payments) would reject writes with acks=all; known consumer groups affected: none",
        "k3: critical: 9 partitions (topics: orders, payments) would reject writes with acks=all; known consumer groups affected: none",
      ],
      "patroni/healthy-synchronous": [
        "t2: ok: t1 takes over automatically",
        "t1: ok: commits pause until Patroni has made another replica synchronous",
        "t3: ok: the other servers keep serving",
      ],
      "patroni/no-candidate": [
        "t1: critical: no other server can take over, so writes stop until this server is running again",
        "t2: ok: t1 would have no failover candidate left",
        "t3: ok: t1 would have no failover candidate left",
      ],
      "patroni/paused": [
        "t1: watch: Patroni is paused: writes stop until an operator fails over to t2",
        "t2: ok: the other servers keep serving",
        "t3: ok: the other servers keep serving",
      ],
      "patroni/store-lost": [],
      "postgresql/one-node-silent": [
        "pg-1: critical: writes stop, and Evenkeel would currently refuse to fail over",
      ],
      "postgresql/primary-killed": [
        "pg-2: ok: the standby pg-3 can still take over as primary",
        "pg-3: ok: the standby pg-2 can still take over as primary",
      ],
      "postgresql/synchronous-standby-missing": [
        "pg-1: watch: writes stop until an operator fails over to pg-2",
        "pg-2: ok: the other servers keep serving",
        "pg-3: ok: the other servers keep serving",
      ],
      "redis-cluster/master-killed": [
        "r2: critical: slots 5461-10922 become unavailable",
        "r6: ok: r2 would have no failover candidate left",
        "r3: critical: slots 10923-16383 become unavailable",
        "r4: ok: r3 would have no failover candidate left",
      ],
      "redis-cluster/shard-gone": [
        "r2: critical: slots 5461-10922 become unavailable",
        "r6: ok: r2 would have no failover candidate left",
        "r3: critical: slots 10923-16383 become unavailable",
        "r4: ok: r3 would have no failover candidate left",
      ],
      "redis-sentinel/no-good-replica": [
        "s2:6379: critical: no other server can take over, so writes stop until this server is running again",
        "s1:6379: ok: s2:6379 would have no failover candidate left",
        "s3:6379: ok: s2:6379 would have no failover candidate left",
        "s1: ok: the other servers keep serving",
        "s2: ok: the other servers keep serving",
        "s3: ok: the other servers keep serving",
      ],
      "redis-sentinel/no-quorum": [
        "s3:6379: watch: too few sentinels are left to promote a replica, so writes stop until you fail over to s1:6379",
        "s1:6379: ok: the other servers keep serving",
        "s2:6379: ok: the other servers keep serving",
        "s2: ok: the other servers keep serving",
      ],
    }
  `);
});

it("reports an outage for every engine if all its servers are lost", () => {
  const without = (engine: AnyEngine): string =>
    engine.open((opened) => {
      const snapshot = opened.reading.snapshot(replayCase(opened, "healthy"));
      const all = new Set(opened.views.members(snapshot).map(({ member }) => member));
      return getMostSevereLevel(opened.model.failureImpact(snapshot, all));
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
        "If the leader stops responding, the other servers wait up to 20 s before failing over.",
        "The failover candidate has received every write so far.",
        "Evenkeel cannot determine whether Patroni uses a watchdog on t2. Without a watchdog, a hung Patroni can cause a split brain.",
      ],
      [
        "If the leader stops responding, the other servers wait up to 3 s before failing over.",
        "The failover candidate has received every write so far.",
      ],
      [
        "If the leader stops responding, the other servers wait up to 3 s before failing over.",
        "The failover candidate has received every write so far.",
      ],
      [
        "The failover candidate has received every write so far.",
      ],
      [
        "The role of these servers is unknown, and one of them may be a primary: pg-2.",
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
