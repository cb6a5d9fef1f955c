import { expect, it } from "vitest";
import type { Assessment } from "../../../contract/model/assessment";
import { assessAltered, listOfferedActions } from "../../support/altered";
import type { ResponseModifier } from "../../../tools/record/case";

/** Assesses a healthy recording in which one member responds differently from the rest. */
const seenWith = (engineId: string, alter: ResponseModifier): Assessment => assessAltered(engineId, "healthy", alter);

function summarize({ findings }: Assessment): readonly string[] {
  return findings
    .filter(({ explainedBy }) => explainedBy === null)
    .map(({ code, subject }) => (subject.kind === "member" ? `${code} ${subject.member}` : code));
}

/** A server whose configuration lists no other servers starts in standalone mode. */
const standalone =
  (who: readonly string[]): ResponseModifier =>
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

it("reports every ZooKeeper server that runs standalone instead of in its ensemble", () => {
  expect(summarize(seenWith("zookeeper", standalone(["z1"])))).toEqual(["zookeeper/ServesAlone z1"]);
  const all = ["z1", "z2", "z3"];
  expect(summarize(seenWith("zookeeper", standalone(all)))).toEqual(all.map((one) => `zookeeper/ServesAlone ${one}`));
});

it("reports a Cassandra node that started its own ring, whether or not the others know it", () => {
  const isFirst = (row: { readonly address?: string; readonly peer?: string }): boolean =>
    (row.address ?? row.peer)?.endsWith(".131") === true;
  const only = (raw: string, which: typeof isFirst): string =>
    JSON.stringify((JSON.parse(raw) as Parameters<typeof isFirst>[0][]).filter(which));
  const ofOthers = ["peers", "gossip", "inbound", "outbound"];
  const alone: ResponseModifier = (raw, probe, member) =>
    member === "cs1" && ofOthers.includes(probe) ? only(raw, isFirst) : raw;
  const apart: ResponseModifier = (raw, probe, member) =>
    member !== "cs1" && ofOthers.includes(probe) ? only(raw, (row) => !isFirst(row)) : alone(raw, probe, member);
  expect(summarize(seenWith("cassandra", alone))).toEqual(["cassandra/RingOfItsOwn cs1"]);
  expect(summarize(seenWith("cassandra", apart))).toContain("cassandra/RingOfItsOwn cs1");
});

it("reports a Redis Cluster node that was reset or belongs to another cluster, and does not reassign it", () => {
  const reset: ResponseModifier = (raw, probe, member) => {
    if (member !== "r4") return raw;
    if (probe === "state")
      return raw.replace("cluster_state:ok", "cluster_state:fail").replace(/(cluster_known_nodes:)\d+/, "$11");
    if (probe !== "nodes") return raw;
    const [, id = "", place = ""] = /([0-9a-f]{40}) (\S+) myself/.exec(raw) ?? [];
    return JSON.stringify(`${id} ${place} myself,master - 0 0 0 connected\n`);
  };
  expect(summarize(seenWith("redis-cluster", reset))).toEqual(["redis-cluster/NodeOutside r4"]);
  const foreign: ResponseModifier = (raw, probe, member) =>
    member === "r4" && probe === "nodes" ? raw.replace(/[0-9a-f]{39}(?=[0-9a-f])/g, "0".repeat(39)) : raw;
  const seen = seenWith("redis-cluster", foreign);
  expect(summarize(seen)).toContain("redis-cluster/NodeOutside r4");
  expect(listOfferedActions(seen)).not.toContain("redis-cluster/move-replica r4");
});

it("reports sentinels that send clients to a loopback address for the master", () => {
  const onLoopback: ResponseModifier = (raw, probe) =>
    probe === "master" ? raw.replace("198.18.2.21", "127.0.0.1") : raw;
  expect(summarize(seenWith("redis-sentinel", onLoopback))).toEqual(["redis-sentinel/MasterOnLoopback"]);
});

it("uses the partition state that most brokers report, and reports a server from another cluster", () => {
  const leaderless: ResponseModifier = (raw, probe, member) =>
    probe === "layout" && member === "k1" ? raw.replace(/"leaderId":\d+/g, '"leaderId":-1') : raw;
  expect(summarize(seenWith("kafka", leaderless))).toEqual([]);
  const foreign: ResponseModifier = (raw, _probe, member) =>
    member === "k1" ? raw.replace(/"clusterId":"[^"]*"/g, '"clusterId":"another"') : raw;
  expect(summarize(seenWith("kafka", foreign))).toEqual(["kafka/OfAnotherCluster k1"]);
});

it("reports a NameNode that was formatted separately, and never lets it take over", () => {
  const foreign: ResponseModifier = (raw, probe, member) =>
    probe === "nameNode" && member === "h2:namenode" ? raw.replace(/("ClusterId" : )"[^"]*"/g, '$1"another"') : raw;
  expect(listOfferedActions(seenWith("hdfs", (raw) => raw))).toContain("hdfs/failover h2:namenode");
  const seen = seenWith("hdfs", foreign);
  expect(summarize(seen)).toEqual(["hdfs/OfAnotherCluster h2:namenode"]);
  expect(listOfferedActions(seen)).not.toContain("hdfs/failover h2:namenode");
});

it("reports the Patroni member whose DCS differs from the majority's", () => {
  const elsewhere: ResponseModifier = (raw, probe, member) => {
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
