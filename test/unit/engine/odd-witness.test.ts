import { expect, it } from "vitest";
import type { Assessment } from "../../../contract/model/assessment";
import { assessAltered, offered } from "../../support/altered";
import type { Alter } from "../../../tools/record/case";

/** What is said of a healthy recording in which one member answers otherwise than the rest. */
const seenWith = (engineId: string, alter: Alter): Assessment => assessAltered(engineId, "healthy", alter);

function said({ findings }: Assessment): readonly string[] {
  return findings
    .filter(({ explainedBy }) => explainedBy === null)
    .map(({ code, subject }) => (subject.kind === "member" ? `${code} ${subject.member}` : code));
}

/** A server whose configuration names no others starts without them. */
const standalone =
  (who: readonly string[]): Alter =>
  (raw, probe, member) => {
    if (!who.includes(member)) return raw;
    switch (probe) {
      case "srvr":
        return raw.replace(/Mode: \w+/, "Mode: standalone");
      case "mntr":
        return raw.replace(/(zk_server_state\t)\w+/, "$1standalone");
      case "conf":
        return raw.replace(/^initLimit=[\s\S]*/m, "");
      case "disk":
        return raw.replace(/^server\.\d=.*\n?/gm, "");
      default:
        return raw;
    }
  };

it("names a ZooKeeper server that runs standalone beside an ensemble, and each of several", () => {
  expect(said(seenWith("zookeeper", standalone(["z1"])))).toEqual(["zookeeper/ServesAlone z1"]);
  const all = ["z1", "z2", "z3"];
  expect(said(seenWith("zookeeper", standalone(all)))).toEqual(all.map((one) => `zookeeper/ServesAlone ${one}`));
});

it("names a Cassandra node that started a ring of its own, whether the others know it or not", () => {
  const isFirst = (row: { readonly address?: string; readonly peer?: string }): boolean =>
    (row.address ?? row.peer)?.endsWith(".131") === true;
  const only = (raw: string, which: typeof isFirst): string =>
    JSON.stringify((JSON.parse(raw) as Parameters<typeof isFirst>[0][]).filter(which));
  const ofOthers = ["peers", "gossip", "inbound", "outbound"];
  const alone: Alter = (raw, probe, member) =>
    member === "cs1" && ofOthers.includes(probe) ? only(raw, isFirst) : raw;
  const apart: Alter = (raw, probe, member) =>
    member !== "cs1" && ofOthers.includes(probe) ? only(raw, (row) => !isFirst(row)) : alone(raw, probe, member);
  expect(said(seenWith("cassandra", alone))).toEqual(["cassandra/RingOfItsOwn cs1"]);
  expect(said(seenWith("cassandra", apart))).toContain("cassandra/RingOfItsOwn cs1");
});

it("names a node of Redis Cluster that was reset, or is of another cluster, and moves it to no shard", () => {
  const reset: Alter = (raw, probe, member) => {
    if (member !== "r4") return raw;
    if (probe === "state")
      return raw.replace("cluster_state:ok", "cluster_state:fail").replace(/(cluster_known_nodes:)\d+/, "$11");
    if (probe !== "nodes") return raw;
    const [, id = "", place = ""] = /([0-9a-f]{40}) (\S+) myself/.exec(raw) ?? [];
    return JSON.stringify(`${id} ${place} myself,master - 0 0 0 connected\n`);
  };
  expect(said(seenWith("redis-cluster", reset))).toEqual(["redis-cluster/NodeOutside r4"]);
  const foreign: Alter = (raw, probe, member) =>
    member === "r4" && probe === "nodes" ? raw.replace(/[0-9a-f]{39}(?=[0-9a-f])/g, "0".repeat(39)) : raw;
  const seen = seenWith("redis-cluster", foreign);
  expect(said(seen)).toContain("redis-cluster/NodeOutside r4");
  expect(offered(seen)).not.toContain("redis-cluster/move-replica r4");
});

it("says that sentinels send clients to an address of the master's own host", () => {
  const onLoopback: Alter = (raw, probe) => (probe === "master" ? raw.replace("198.18.2.21", "127.0.0.1") : raw);
  expect(said(seenWith("redis-sentinel", onLoopback))).toEqual(["redis-sentinel/MasterOnLoopback"]);
});

it("believes the partitions that most brokers tell, and names a server of another cluster", () => {
  const leaderless: Alter = (raw, probe, member) =>
    probe === "layout" && member === "k1" ? raw.replace(/"leaderId":\d+/g, '"leaderId":-1') : raw;
  expect(said(seenWith("kafka", leaderless))).toEqual([]);
  const foreign: Alter = (raw, _probe, member) =>
    member === "k1" ? raw.replace(/"clusterId":"[^"]*"/g, '"clusterId":"another"') : raw;
  expect(said(seenWith("kafka", foreign))).toEqual(["kafka/OfAnotherCluster k1"]);
});

it("names a NameNode that was formatted by itself, and never lets it take over", () => {
  const foreign: Alter = (raw, probe, member) =>
    probe === "nameNode" && member === "h2:namenode" ? raw.replace(/("ClusterId" : )"[^"]*"/g, '$1"another"') : raw;
  expect(offered(seenWith("hdfs", (raw) => raw))).toContain("hdfs/failover h2:namenode");
  const seen = seenWith("hdfs", foreign);
  expect(said(seen)).toEqual(["hdfs/OfAnotherCluster h2:namenode"]);
  expect(offered(seen)).not.toContain("hdfs/failover h2:namenode");
});

it("calls the member of Patroni the odd one whose store is another than that of most", () => {
  const elsewhere: Alter = (raw, probe, member) => {
    if (member !== "t3") return raw;
    if (probe === "status") return raw.replace('"role": "replica"', '"role": "master"');
    return probe === "cluster"
      ? raw.replace(
          /\{"members": .*/,
          '{"members": [{"name": "t3", "role": "leader", "state": "running", "timeline": 1}]}',
        )
      : raw;
  };
  const [first] = seenWith("patroni", elsewhere).findings;
  expect([first?.code, first?.facts.named, first?.facts.others]).toEqual(["patroni/TwoPrimaries", "t2", "t3"]);
});
