import { expect, it } from "vitest";
import { summarizeRun } from "../../../tools/lab/console";
import {
  lab,
  console,
  cleanUps,
  isHealthy,
  hasOnly,
  listMembersInRole,
  findActiveHost,
  recordCase,
  tool,
  getFindingParams,
  listOffered,
} from "./cluster";
import { expectNoTracesOn } from "../traces/traces";

export function defineDiscoveryScenarios(): void {
  it("live: hdfs / A: finds every daemon from a host that has no NameNode", async () => {
    const found = await console.discover("h3");
    expect(found.problems).toEqual([]);
    const cluster = found.clusters.find(({ engine }) => engine === "hdfs");
    expect(cluster?.members.map(({ member }) => member)).toEqual([
      ...["h1", "h2"].flatMap((host) =>
        ["datanode", "journalnode", "namenode", "zkfc"].map((kind) => `${host}:${kind}`),
      ),
      ...["h3:datanode", "h3:journalnode"],
    ]);
    expect(cluster?.members.find(({ member }) => member === "h2:namenode")?.settings).toMatchObject({
      name: "h2:8020",
      nameNodeId: "nn2",
      journalNodes: "h1:8485,h2:8485,h3:8485",
      zooKeepers: "h1:2181,h2:2181,h3:2181",
      deadAfterMs: 12_000,
      control: "systemd:hadoop-hdfs-namenode.service",
      logFile: "/var/log/hadoop/hadoop-hdfs-namenode-h2.log",
    });
    await console.keep(cluster!, "hdfs");
  });

  it("live: hdfs / B: a healthy cluster has no findings, and the NameNode roles match `hdfs haadmin`", async () => {
    const seen = await console.until(isHealthy);
    expect([seen.level, seen.unknowns]).toEqual(["ok", 0]);
    const reported = await tool("haadmin -getAllServiceState");
    for (const state of ["active", "standby"])
      expect(listMembersInRole(seen, state).map((member) => member.replace("namenode", "8020"))).toEqual(
        [...reported.matchAll(/^(\S+)\s+(\w+)/gm)].flatMap(([, name, says]) => (says === state ? [name] : [])),
      );
    await recordCase("healthy", "Nothing; looked at twice.");
  });

  it("live: hdfs / C: shows how full each DataNode is, as `hdfs dfsadmin -report` does", async () => {
    const [balance, racks] = (await console.until(isHealthy)).balances;
    const report = await tool("dfsadmin -report");
    const reported = [...report.matchAll(/^Hostname: (\S+)[^]*?^Configured Capacity: (\d+)[^]*?^DFS Used: (\d+)/gm)];
    expect(reported).toHaveLength(3);
    expect(racks?.shares.map(({ member }) => member)).toEqual(["/rack-1", "/rack-2"]);
    for (const [, host, capacity, used] of reported)
      expect(balance?.shares.find(({ member }) => member === `${host}:datanode`)?.amount).toMatchObject({
        value: Number(used) / Number(capacity),
      });
  });

  it("live: hdfs / D: all daemons agree on the active NameNode, ZooKeeper lock, epoch and cluster ID; every DataNode has its blocks", async () => {
    const { consistency } = await console.until(({ consistency: { witnesses } }) =>
      witnesses.every(({ verdict: said }) => said === "holds"),
    );
    expect(consistency.witnesses.map(({ claim }) => claim)).toEqual([
      "hdfs/claim.active",
      "hdfs/claim.lock",
      "hdfs/claim.epoch",
      "hdfs/claim.cluster",
    ]);
    const blocks = consistency.tables.find(({ name }) => name === "hdfs/table.dataNodes")?.rows;
    expect(blocks?.map(({ cells }) => cells.at(-1))).toMatchObject(Array(3).fill({ value: 7 }));
  });

  it("live: hdfs / E: one NameNode, one JournalNode and two DataNodes may fail", async () => {
    const { tolerances } = await console.until(isHealthy);
    expect(tolerances.map(({ needs, has: there, tolerates }) => [needs, there, tolerates])).toEqual([
      [1, 2, 1],
      [2, 3, 1],
      [1, 3, 2],
    ]);
  });

  it("live: hdfs / H: shows queued calls, call latency, connections and heap usage", async () => {
    const { members } = await console.until(isHealthy);
    const figures = members.find(({ member }) => member === "h1:namenode")?.figures ?? [];
    const names = figures.filter(({ figure }) => figure.state === "known").map(({ name }) => name);
    for (const name of ["waiting", "handlers", "handlersUsed", "queueTime", "callTime", "connections", "heap"])
      expect(names).toContain(`hdfs/figure.${name}`);
  });

  it("live: hdfs / no-traces: watch, status, an examination and readiness cause no warning", async () => {
    await expectNoTracesOn(lab, "hdfs");
  });

  it("live: hdfs / roll-edits: the active NameNode starts a new edit log segment", async () => {
    const host = findActiveHost(
      await console.until((now) => listOffered(now).includes(`roll-edits ${findActiveHost(now)}:namenode`)),
    );
    const open = "ls /var/lib/hadoop/name/current | grep inprogress || true";
    const before = await lab.run(host, open);
    expect(summarizeRun(await console.recover("hdfs/roll-edits", `${host}:namenode`))).toBe("done");
    expect(await lab.run(host, open)).not.toBe(before);
  });

  it("live: hdfs / fencing-key-not-listed: reports an sshfence key that the other host does not authorize, and ssh with that key fails", async () => {
    const keys = "/home/hdfs/.ssh/authorized_keys";
    await lab.run("h1", `sed -i 's/^/#/' ${keys}`);
    cleanUps.push(() => console.change("h1:namenode", {}));
    cleanUps.push(() => lab.run("h1", `sed -i 's/^#//' ${keys}`));
    await console.change("h1:namenode", {});
    const seen = await console.until(hasOnly("watch hdfs/FencingKeyNotListed"));
    expect(getFindingParams(seen, "FencingKeyNotListed")).toEqual({
      member: "h2:namenode",
      node: "h1",
      account: "hdfs",
    });
    const ssh = "ssh -o BatchMode=yes -o StrictHostKeyChecking=no -o UserKnownHostsFile=/dev/null h1 true";
    expect((await lab.attempt("h2", `runuser -u hdfs -- ${ssh}`)).stderr).toContain("Permission denied");
    await recordCase("fencing-key-not-listed", "The key of sshfence was taken out of authorized_keys on one host.");
  });
}
