import { describe, expect, it } from "vitest";
import type { Assessment } from "../../../contract/model/assessment";
import { engines } from "../../../tools/setup/all-engines";
import { chooseLength } from "../../../tools/setup/property-runs";
import { listCaseNames, readResponse } from "../../../tools/record/case";
import { editCase } from "../../support/field-cases";

/** Counts the members that are up and whose name and role match. */
type CountUp = (pattern: RegExp) => number;

/**
 * The minimum that each engine needs to serve all reads and writes in the lab's clusters. It follows the engines' own
 * rules and shares no code with the health rules. Surviving members respond as in the healthy cluster, as in the first
 * seconds of an outage.
 */
const canServe: Record<string, (up: CountUp, all: CountUp) => boolean> = {
  hdfs: (up, all) =>
    up(/role\.active/) > 0 &&
    up(/:datanode/) > 0 &&
    (all(/:journalnode/) === 0 || up(/:journalnode/) * 2 > all(/:journalnode/)),
  yarn: (up) => up(/role\.active/) > 0 && up(/:nodemanager/) > 0,
  // The members of a Flink cluster on YARN only read the application.
  flink: (up, all) => all(/:flink/) > 0 || (up(/role\.leader/) > 0 && up(/:taskmanager/) > 0),
  hive: (up) => up(/:metastore/) > 0 && up(/:hiveserver2/) > 0,
  // RegionServers keep serving while an elected Master starts. Only a start that lasts raises an alarm.
  hbase: (up) => up(/:master .*role\.(active|starting)/) > 0 && up(/:regionserver/) > 0,
  spark: (up, all) => up(/role\.active/) > 0 && (all(/:spark/) > 0 || up(/:worker/) > 0),
  // The lab's topics have three replicas and `min.insync.replicas=2`.
  kafka: (up, all) => up(/^[kmvw]/) >= 2 && (all(/^[qm]/) === 0 || up(/^[qm]/) * 2 > all(/^[qm]/)),
  cassandra: (up, all) => up(/./) * 2 > all(/./),
  elasticsearch: (up, all) => up(/./) * 2 > all(/./),
  etcd: (up, all) => up(/^(?!.*learner)/) * 2 > all(/^(?!.*learner)/),
  zookeeper: (up, all) => up(/^(?!.*observer)/) * 2 > all(/^(?!.*observer)/),
  patroni: (up) => up(/role\.(leader|standby-leader)/) > 0,
  mysql: (up, all) => (all(/^g[ar]\d/) > 0 ? up(/./) * 2 > all(/./) : up(/role\.primary/) > 0),
  postgresql: (up) => up(/role\.primary/) > 0,
  // The lab's cluster has three shards.
  "redis-cluster": (up) => up(/role\.master/) >= 3,
  "redis-replication": (up) => up(/role\.master/) > 0,
  "redis-sentinel": (up) => up(/role\.master$/) > 0,
};

const describeMembers = ({ members }: Assessment) =>
  members.map(({ member, role }) => ({
    member,
    text: `${member} ${role.state === "known" ? String(role.value) : "unread"}`,
  }));
const isAlarm = ({ findings }: Assessment) =>
  findings.some(({ level, mayBeCritical }) => level === "critical" || mayBeCritical === true);

type Cluster = ReturnType<typeof editCase>;

/** A linearizable read is proof of a majority, so it cannot succeed without one. */
const failQuorumReads = (cluster: Cluster) => cluster.fail(/./, ["quorumRead"], "wire/silent");

/** The kernel closes the connections of a killed node at once, long before its peers flag it as failed. */
function closeClusterLinks(cluster: Cluster, down: readonly string[]): void {
  const links = new RegExp(`(\\.1(?:${down.map((name) => name.slice(1)).join("|")}):6379@[^\\\\]* )connected`, "g");
  for (const name of cluster.names()) {
    const nodes = readResponse("redis-cluster", "healthy", name, "nodes");
    cluster.answer(new RegExp(`^${name}$`), "nodes", nodes.replace(links, "$1disconnected"));
  }
}

describe.each(engines.map((engine) => ({ id: engine.id, engine })))("$id", ({ id, engine }) => {
  const serves = (members: ReturnType<typeof describeMembers>, isDown: (member: string, text: string) => boolean) =>
    canServe[id]!(
      (pattern) => members.filter(({ member, text }) => !isDown(member, text) && pattern.test(text)).length,
      (pattern) => members.filter(({ text }) => pattern.test(text)).length,
    );

  it("is never green with a member down, and raises an alarm for every combination that stops the service", () => {
    const cluster = editCase(engine, "healthy");
    const members = describeMembers(cluster.assess());
    const count = 2 ** members.length - 1;
    // An odd stride visits combinations of every size; the first one has all members down.
    const stride = chooseLength({ short: count > 127 ? 11 : 1, long: 1 });
    const wrong: string[] = [];
    for (let bits = count; bits > 0; bits -= stride) {
      const down = members.filter((_, at) => (bits >> at) % 2 === 1).map(({ member }) => member);
      const isServed = serves(members, (member) => down.includes(member));
      const seen = cluster.attempt(() => {
        if (id === "etcd" && !isServed) failQuorumReads(cluster);
        if (id === "redis-cluster") closeClusterLinks(cluster, down);
        return cluster.kill(new RegExp(`^(${down.join("|")})$`)).assess();
      });
      if (seen.level === "ok" || (!isServed && !isAlarm(seen))) wrong.push(`${down.join(" ")}: ${seen.level}`);
    }
    expect(wrong).toEqual([]);
  });

  it("raises an alarm in every recorded case in which the members that are proven down stop the service", () => {
    const wrong = listCaseNames(id).filter((name) => {
      const seen = editCase(engine, name).assess();
      const members = describeMembers(seen);
      const isAllRead = members.every(({ text }) => !text.endsWith("unread"));
      return isAllRead && !serves(members, (_, text) => /role\.(stopped|hung)/.test(text)) && !isAlarm(seen);
    });
    expect(wrong).toEqual([]);
  });
});
