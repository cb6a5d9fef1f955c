// Faults that the lab does not have, rebuilt from the recordings of real clusters and grouped by kind.
import { describe, expect, it } from "vitest";
import { cassandra } from "../../../../main/engines/cassandra";
import { etcd } from "../../../../main/engines/etcd";
import { hdfs } from "../../../../main/engines/hdfs";
import { kafka } from "../../../../main/engines/kafka";
import { patroni } from "../../../../main/engines/postgresql/patroni";
import { postgresql } from "../../../../main/engines/postgresql/replication";
import { redisClusterEngine } from "../../../../main/engines/redis/cluster";
import { redisReplicationEngine } from "../../../../main/engines/redis/replication";
import { redisSentinelEngine } from "../../../../main/engines/redis/sentinel";
import { yarn } from "../../../../main/engines/yarn";
import { zookeeper } from "../../../../main/engines/zookeeper";
import { editCase, listFindingLevels, readAdvice, type UntypedValue } from "../../../support/field-cases";
import { readOverview } from "../../../support/incident";

/** Edits the responses to the matching `member probe` names, and fails if that changes nothing. */
function editResponses(engine, which: RegExp, edit: (raw: string) => string, name = "healthy") {
  let isChanged = false;
  const cluster = editCase(engine, name, (raw, probe, member) => {
    const edited = which.test(`${member} ${probe}`) ? edit(raw) : raw;
    isChanged ||= edited.trim() !== raw.trim();
    return edited;
  });
  expect(isChanged).toBe(true);
  return cluster;
}
const replaceIn = (engine, which: RegExp, from: RegExp, to: string) =>
  editResponses(engine, which, (raw) => raw.replace(from, to));
const editJson = (engine, which: RegExp, edit: (value: UntypedValue) => unknown) =>
  editResponses(engine, which, (raw) => JSON.stringify(edit(JSON.parse(raw))));

function expectWarning(cluster, text: RegExp) {
  const seen = cluster.assess();
  expect(seen.level).toMatch(/watch|degraded/);
  expect(readOverview(seen).headline).toMatch(text);
}

describe("the service is critical although every member runs", () => {
  it("HDFS: an exclude file names every DataNode, so no block can be written", () => {
    const cluster = replaceIn(hdfs, / nameNode$/, /In Service/g, "Decommission In Progress");
    expect(cluster.assess().level).toBe("critical");
  });

  it("YARN: every NodeManager offers no memory", () => {
    const cluster = replaceIn(yarn, / resourceManager$/, /(Available(?:Memory)?MB\\?" ?: ?)\d+/g, "$10");
    expect(readOverview(cluster.assess())).toMatchObject({
      level: "critical",
      remedy: expect.stringMatching(/memory/),
    });
  });

  it("PostgreSQL: the primary has stopped assigning transaction IDs", () => {
    const cluster = replaceIn(postgresql, / state$/, /(?<="transaction_age":")\d+/, "2144483700");
    expect(cluster.assess().level).toBe("critical");
  });

  it("Redis: the master cannot write its append-only file", () => {
    const cluster = editResponses(redisReplicationEngine, /^g1 info$/, (raw) =>
      raw.replace("aof_enabled:0", "aof_enabled:1").replace("aof_last_write_status:ok", "aof_last_write_status:err"),
    );
    expect(cluster.assess().level).toBe("critical");
  });
});

describe("advertised addresses", () => {
  it("HDFS: no DataNode reports to the standby, which therefore is no failover target", () => {
    const seen = editResponses(hdfs, /^h2:namenode nameNode$/, (raw) =>
      raw.replace(/("LiveNodes" : )".*"/, '$1"{}"').replace(/(LiveDataNodes" : )3/g, "$10"),
    ).assess();
    expect(seen.level).toBe("degraded");
    expect(readOverview(seen).offered).not.toContain("hdfs/failover h2:namenode");
  });

  it("HDFS: one DataNode does not report to the standby, which can still take over", () => {
    const cluster = replaceIn(hdfs, /^h2:namenode nameNode$/, /,\\"h3:9866\\":\{[^}]*\}|\\"h3:9866\\":\{[^}]*\},/, "");
    expect(cluster.assess().level).toBe("ok");
    const seen = cluster.age(/^h2:namenode/, 3_600_000).assess();
    expect(listFindingLevels(seen)).toEqual(["watch hdfs/StandbyLacksDataNodes"]);
    expect(readOverview(seen).offered).toContain("hdfs/failover h2:namenode");
  });

  it("Kafka: one broker has stopped applying metadata, and names leaders of an older epoch", () => {
    const cluster = editResponses(kafka, /^k[12] layout$/, (raw) =>
      raw.replaceAll('"leaderEpoch":0', '"leaderEpoch":4').replaceAll('"leaderId":3', '"leaderId":1'),
    );
    // One poll cannot tell this from an election that is in progress.
    expect(listFindingLevels(cluster.assess())).not.toContain("degraded kafka/MetadataOutdated");
    const seen = cluster.persist(/^k/, "layout", 10_000).assess();
    expect(readOverview(seen)).toMatchObject({
      level: "degraded",
      headline: expect.stringMatching(/^k3 .*3 partitions/),
    });
  });

  it("Cassandra: a copied broadcast_rpc_address sends the clients of two nodes to one", () => {
    const cluster = replaceIn(cassandra, / (local|peers)$/, /(?<="(?:rpc|native)_address": "198.18.0.)132/, "131");
    expectWarning(cluster, /198\.18\.0\.131/);
  });

  it("Cassandra: one node still gives drivers the old client address of a peer", () => {
    const cluster = replaceIn(cassandra, /^cs1 peers$/, /(?<="native_address": "198.18.0.)132/, "99");
    expectWarning(cluster, /cs1.*198\.18\.0\.99/);
  });

  it("Cassandra: one node's table of peers lacks a node of the ring", () => {
    const cluster = editJson(cassandra, /^cs1 peers$/, (rows) => rows.filter(({ peer }) => !peer.endsWith(".133")));
    expectWarning(cluster, /nodes in the ring.*cs1/);
  });

  it("etcd: the first member still has its default peer URL", () => {
    expectWarning(replaceIn(etcd, / members$/, /198.18.0.61:2380/, "localhost:2380"), /e1.*localhost/);
  });

  it("etcd: two members advertise the same client URL", () => {
    expectWarning(replaceIn(etcd, / members$/, /198.18.0.62:2379/, "198.18.0.61:2379"), /198\.18\.0\.61/);
  });

  it("Patroni: a replica advertises the PostgreSQL address of the leader", () => {
    expectWarning(replaceIn(patroni, / cluster$/, /(?<="host": "198.18.2.)43/, "42"), /198\.18\.2\.42/);
  });

  it("Redis Cluster: a master announces 127.0.0.1", () => {
    const seen = replaceIn(redisClusterEngine, / nodes$/, /198.18.0.12:/, "127.0.0.1:").assess();
    expect(seen.level).toMatch(/degraded|critical/);
    expect(readAdvice(seen)).toContain("127.0.0.1");
  });

  it("Redis Cluster: one node still lists a node that the others have forgotten", () => {
    const ghost = `${"a".repeat(40)} :0@0 slave,fail,noaddr - 1795520000000 1795520000000 0 disconnected\n`;
    expect(editJson(redisClusterEngine, /^r1 nodes$/, (text) => text + ghost).assess().level).toMatch(/watch|degraded/);
  });

  it("Sentinel: a replica announces 127.0.0.1, where no sentinel finds it", () => {
    const seen = replaceIn(
      redisSentinelEngine,
      / (replicas|info)$/,
      /198.18.2.22(?=:6379|","port","6379|,port=6379)/g,
      "127.0.0.1",
    ).assess();
    expect(seen.level).toMatch(/watch|degraded/);
    expect(readAdvice(seen)).toContain("127.0.0.1");
  });
});

describe("housekeeping", () => {
  it("Kafka: the transaction log has one replica", () => {
    const cluster = editResponses(kafka, /^k/, (raw) =>
      raw.includes('"replicaNodes"')
        ? raw.replace(/"payments".*?"topicAuthorizedOperations"/, (topic) =>
            topic.replace('"payments"', '"__transaction_state"').replace(/(Nodes":\[\d),\d,\d/g, "$1"),
          )
        : raw.replaceAll('"payments"', '"__transaction_state"'),
    );
    expect(listFindingLevels(cluster.assess()).join()).toContain("kafka/InternalTopicNotReplicated");
  });
});

describe("one odd row costs only itself", () => {
  it("ZooKeeper: a top-level znode with a space in its name becomes part of a metric's name", () => {
    const seen = editResponses(
      zookeeper,
      / mntr$/,
      (raw) =>
        `${raw.replace(/(?<=zk_digest_mismatches_count\t)0/, "2").trimEnd()}\nzk_cnt_my app_write_per_namespace\t4\n`,
    )
      .fail(/./, ["monitor"], "ssh/dial-refused", { problem: "Connection refused" })
      .assess();
    expect(listFindingLevels(seen)).toContain("critical zookeeper/DigestMismatch");
  });

  it("Kafka: a topic that is being created does not hide the offline partition of another", () => {
    const cluster = editJson(kafka, /^k. layout$/, (layout) => {
      Object.assign(layout.topics[0].partitions[0], { errorCode: 5, leaderId: -1, isrNodes: [] });
      return {
        ...layout,
        topics: [{ errorCode: 5, name: "new", isInternal: false, partitions: [] }, ...layout.topics],
      };
    });
    expect(listFindingLevels(cluster.assess())).toContain("critical kafka/PartitionsOffline");
  });

  it("Cassandra: a keyspace with a vendor's replication strategy does not hide an outage of another", () => {
    const vendor =
      '[{"keyspace_name": "dse_system", "replication": {"class": "org.apache.cassandra.locator.EverywhereStrategy"}},';
    const cluster = editResponses(cassandra, / keyspaces$/, (raw) => raw.replace("[", vendor), "rows-refused");
    expect(listFindingLevels(cluster.assess())).toContain("critical cassandra/RowsRefused");
  });
});

describe("what was not read blocks what depends on it", () => {
  it("Cassandra: no node is stopped while the keyspaces are unread", () => {
    const seen = editCase(cassandra, "healthy").fail(/./, ["keyspaces"], "ssh/dial-refused", { problem: "" }).assess();
    expect(seen.level).toBe("unknown");
    expect(readOverview(seen).offered.filter((one) => /restart|decommission/.test(one))).toEqual([]);
  });

  it("Cassandra: no dead node is removed or replaced while the keyspaces are unread", () => {
    const cluster = editCase(cassandra, "node-killed").fail(/./, ["keyspaces"], "ssh/dial-refused", { problem: "" });
    const blockers = cluster.assess().recoveries.filter(({ action }) => /(remove|replace)-node/.test(action));
    const blocked = { objections: [{ code: "cassandra/table.keyspaces.empty" }] };
    expect(blockers).toMatchObject([blocked, blocked]);
  });

  it("Kafka: no partition is moved while the running reassignments are unread", () => {
    const seen = editCase(kafka, "healthy").fail(/^k/, ["moving"], "ssh/dial-refused", { problem: "" }).assess();
    expect(seen.level).not.toBe("ok");
    expect(readOverview(seen).offered.filter((one) => /spread-partitions|(empty|relieve)-broker/.test(one))).toEqual(
      [],
    );
  });
});

describe("YARN restarts its active ResourceManager if the standby is known to be unable to take over", () => {
  const restart = "yarn/restart-daemon y1:resourcemanager";

  it("because the standby is stopped", () => {
    expect(
      readOverview(
        editCase(yarn, "healthy")
          .kill(/^y2:res/)
          .assess(),
      ).offered,
    ).toContain(restart);
  });

  it("because the standby, which redirects JMX requests as before Hadoop 3.3, has lost ZooKeeper", () => {
    const cluster = replaceIn(yarn, /^y2:resourcemanager info$/, /(?<=haZooKeeperConnectionState":")\w+/, "CONNECTING");
    cluster.answer(/^y2:res/, "resourceManager", "HTTP/1.1 307 Temporary Redirect\n\n");
    expect(readOverview(cluster.assess()).offered).toContain(restart);
  });
});

describe("the advice for a server that has no peers", () => {
  it.each([
    ["PostgreSQL", postgresql, /^pg-1$/, /fail over|promote|standby/i],
    ["Redis", redisReplicationEngine, /^g1$/, /fail over|promote|replica\b/i],
    ["Patroni", patroni, /^t2$/, /fail over|replicas/i],
  ])("%s: is to start it, with no talk of a failover", (_, engine, member, misfit) => {
    const { level, remedy } = readOverview(editCase(engine, "healthy").keep(member).kill(member).assess());
    expect(level).toMatch(/critical|unknown/);
    expect(remedy).toMatch(/start/i);
    expect(remedy).not.toMatch(misfit);
  });

  it("ZooKeeper: is to start it, with no talk of a quorum", () => {
    const cluster = replaceIn(zookeeper, / disk$/, /^server\..*\n?/gm, "")
      .keep(/z1/)
      .kill(/z1/);
    const { level, headline, remedy, offered } = readOverview(cluster.assess());
    expect([level, offered]).toEqual(["critical", expect.arrayContaining(["zookeeper/restart-server z1"])]);
    expect(`${headline} ${remedy}`).not.toMatch(/quorum|majority|election|leader/i);
  });
});
