import { expect, it } from "vitest";
import type { Assessment } from "../../../contract/model/assessment";
import { summarizeRun } from "../../../tools/lab/console";
import { listInvocationIds } from "../own-cluster";
import {
  lab,
  console,
  cleanUps,
  isHealthy,
  has,
  hasOnly,
  findActiveHost,
  waitForHealthyActive,
  otherThan,
  recordCase,
  tool,
  kill,
  getFindingParams,
  writeOnce,
  remove,
  listOffered,
} from "./cluster";

/** Returns a DataNode's state as the active NameNode reports it. */
const getDataNodeState = ({ consistency }: Assessment, member: string): unknown => {
  const rows = consistency.tables.find(({ name }) => name === "hdfs/table.dataNodes")?.rows;
  const cell = rows?.find(({ subject }) => subject === member)?.cells[0];
  return cell?.state === "known" ? cell.value : null;
};

/** Restarts both NameNodes, with or without their failover controllers. */
async function restartNameNodes(isAutomatic: boolean): Promise<void> {
  const script = `systemctl stop hadoop-hdfs-zkfc hadoop-hdfs-namenode
sed -i '/automatic-failover.enabled/s/${!isAutomatic}/${isAutomatic}/' /etc/hadoop/conf/hdfs-site.xml
systemctl start hadoop-hdfs-namenode ${isAutomatic ? "hadoop-hdfs-zkfc" : ""}`;
  await Promise.all(["h1", "h2"].map((host) => lab.run(host, script)));
  await console.change("h1:namenode", {});
}

export function defineMaintenanceScenarios(): void {
  it("live: hdfs / leave-safe-mode: reports safe mode that was entered manually, and turns it off on both NameNodes", async () => {
    await tool("dfsadmin -safemode enter");
    cleanUps.push(async () => isHealthy(await console.read()) || tool("dfsadmin -safemode leave"));
    const seen = await console.until(
      (now) => has("critical hdfs/SafeModeOn")(now) && has("degraded hdfs/StandbyNotReady")(now),
    );
    await recordCase("safe-mode", "An operator enabled safe mode manually.");
    expect(summarizeRun(await console.recover("hdfs/leave-safe-mode", `${findActiveHost(seen)}:namenode`))).toBe(
      "done",
    );
    expect(await tool("dfsadmin -safemode get")).not.toContain("ON");
  });

  it(
    "live: hdfs / datanode-killed: reports a dead DataNode with the same under-replicated block count as `hdfs dfsadmin`, and starts it",
    { tags: ["recording"] },
    async () => {
      await kill("h3", "datanode");
      // The NameNode keeps counting the DataNode's replicas until it declares the DataNode dead.
      await console.until((now) => has("degraded hdfs/DataNodeStopped")(now) && now.tolerances[2]?.has === 2);
      const seen = await console.until(hasOnly("degraded hdfs/DataNodeStopped", "watch hdfs/BlocksUnderReplicated"));
      const { facts } = seen.findings.find(({ code }) => code === "hdfs/BlocksUnderReplicated") ?? {};
      const report = await tool("dfsadmin -report");
      expect(report).toContain("Dead datanodes (1)");
      expect(report).toContain(`Under replicated blocks: ${String(facts?.["count"])}\n`);
      await recordCase("datanode-killed", "One of three DataNodes was killed, and the NameNode holds it for dead.");
      // The remaining DataNodes hold the only replicas.
      expect(await console.plan("hdfs/restart-daemon", "h1:datanode")).toMatchObject({ state: "refused" });
      expect(summarizeRun(await console.recover("hdfs/restart-daemon", "h3:datanode"))).toBe("done");
    },
  );

  it("live: hdfs / journalnode-killed: reports a dead JournalNode and starts it", { tags: ["recording"] }, async () => {
    await kill("h3", "journalnode");
    const seen = await console.until(hasOnly("degraded hdfs/JournalNodeStopped"));
    expect(seen.tolerances[1]).toMatchObject({ needs: 2, has: 2, tolerates: 0 });
    await recordCase("journalnode-killed", "One of three JournalNodes was killed and kept dead.");
    expect(summarizeRun(await console.recover("hdfs/restart-daemon", "h3:journalnode"))).toBe("done");
  });

  it("live: hdfs / restart-daemon: restarts a JournalNode while the others form a majority, and refuses to restart the active NameNode", async () => {
    expect(await console.plan("hdfs/restart-daemon", `${await waitForHealthyActive()}:namenode`)).toMatchObject({
      state: "refused",
    });
    await console.until((now) => listOffered(now).includes("restart-daemon h2:journalnode"));
    expect(summarizeRun(await console.recover("hdfs/restart-daemon", "h2:journalnode"))).toBe("done");
  });

  it("live: hdfs / save-namespace: the standby writes a new image without affecting clients", async () => {
    const standby = otherThan(await waitForHealthyActive());
    const images = "ls /var/lib/hadoop/name/current | grep -c '^fsimage_[0-9]*$'";
    const before = await lab.run(standby, images);
    expect(summarizeRun(await console.recover("hdfs/save-namespace", `${standby}:namenode`))).toBe("done");
    expect(Number(await lab.run(standby, images))).toBeGreaterThanOrEqual(Number(before));
  });

  it("live: hdfs / bootstrap-standby: reports a NameNode that lost its data and rebuilds it from the active NameNode, even after JournalNode restarts", async () => {
    const lost = otherThan(await waitForHealthyActive());
    await lab.run(lost, "systemctl stop hadoop-hdfs-namenode; rm -r /var/lib/hadoop/name");
    await console.until(hasOnly("degraded hdfs/NoImage"));
    expect(summarizeRun(await console.recover("hdfs/bootstrap-standby", `${lost}:namenode`))).toBe("done");
  });

  it("live: hdfs / restart-datanodes: stops each DataNode only after the previous one has reported its blocks, and files stay readable", async () => {
    await console.until((now) => listOffered(now).includes("restart-datanodes all"));
    const runId = await console.begin("hdfs/restart-datanodes", "all");
    const read = await tool("dfs -cat /a-file-of-seven-blocks | wc -c");
    expect(summarizeRun(await console.ended(runId))).toBe("done");
    expect(read).toBe(await lab.run("h3", "wc -c </opt/hadoop/lib/hadoop-hdfs-3.4.3.jar"));
  });

  it(
    "live: hdfs / rolling-restart: every daemon is restarted, the active NameNode last and after a failover",
    { timeout: 900_000 },
    async () => {
      const seen = await console.until((now) => listOffered(now).includes("rolling-restart all"));
      const units = ["journalnode", "namenode", "zkfc", "datanode"].map((one) => `hadoop-hdfs-${one}`).join(" ");
      const before = await listInvocationIds(lab, units);
      const run = await console.recover("hdfs/rolling-restart", "all");
      expect(summarizeRun(run)).toBe("done");
      expect((await listInvocationIds(lab, units)).filter((one) => !before.includes(one))).toHaveLength(
        seen.members.length,
      );
      expect(run.steps.at(-1)?.step.turnOf).toBe(`${findActiveHost(seen)}:namenode`);
    },
  );

  it(
    "live: hdfs / safe-mode-waits: NameNodes that start with missing blocks stay in safe mode, and the only recovery is starting the DataNode",
    { tags: ["recording"] },
    async () => {
      await writeOnce("/single", "echo once");
      cleanUps.push(() => remove("/single"));
      // Otherwise both NameNodes would start without knowing the file's block.
      await tool("dfsadmin -rollEdits");
      await kill("h3", "datanode");
      await restartNameNodes(true);
      const seen = await console.until((now) =>
        /needs additional 1 blocks/.test(String(getFindingParams(now, "SafeModeOn")?.["said"])),
      );
      expect(seen.tolerances[2]).toMatchObject({ has: null });
      expect(listOffered(seen).filter((one) => /^leave-safe-mode|:datanode$/.test(one))).toEqual([
        "restart-daemon h3:datanode",
      ]);
      await recordCase(
        "safe-mode-waits",
        "Both NameNodes were restarted while the DataNode with the only replica of a block was dead.",
      );
      expect(summarizeRun(await console.recover("hdfs/restart-daemon", "h3:datanode"))).toBe("done");
      await console.until(isHealthy);
    },
  );

  it("live: hdfs / empty-datanode: is refused if files need a replica on every DataNode, and otherwise copies the blocks to other DataNodes", async () => {
    expect(await console.plan("hdfs/empty-datanode", "h3:datanode")).toMatchObject({
      state: "refused",
      objections: [{ code: "hdfs/too-few-left" }],
    });
    await tool("dfs -setrep 2 /a-file-of-seven-blocks");
    for (const member of ["h1:namenode", "h2:namenode"]) await console.change(member, { replication: 2 });
    await console.until(isHealthy);
    await recordCase("healthy-two-replicas", "Files want two replicas, and there are three DataNodes.");
    expect(summarizeRun(await console.recover("hdfs/empty-datanode", "h3:datanode"))).toBe("done");
    await console.until((now) => getDataNodeState(now, "h3:datanode") === "Decommissioned");
    expect(await tool("dfsadmin -report")).toContain("Decommission Status : Decommissioned");
    await recordCase("after-emptying", "One of three DataNodes was emptied.");
  });

  it("live: hdfs / refresh-nodes: applies manually edited host lists, and is refused while the NameNodes' lists differ", async () => {
    const write = (host: string, names: string) => lab.run(host, `echo ${names} >/etc/hadoop/conf/dfs.exclude`);
    for (const [names, state] of [
      ["", "In Service"],
      ["h3", "Decommissioned"],
    ] as const) {
      await write("h1", names);
      expect(await console.plan("hdfs/refresh-nodes", "all")).toMatchObject({
        objections: [{ code: "hdfs/list-differs" }],
      });
      await write("h2", names);
      expect(summarizeRun(await console.recover("hdfs/refresh-nodes", "all"))).toBe("done");
      await console.until((now) => getDataNodeState(now, "h3:datanode") === state);
    }
  });

  it("live: hdfs / return-datanode: recommissions a decommissioned DataNode through the command line, as on a Kerberos cluster", async () => {
    cleanUps.push(() => tool("dfs -setrep 3 /a-file-of-seven-blocks"));
    for (const member of ["h1:namenode", "h2:namenode"])
      cleanUps.push(() => console.change(member, { replication: 3, kerberos: false }));
    await console.change("h1:namenode", { kerberos: true });
    expect(summarizeRun(await console.recover("hdfs/return-datanode", "h3:datanode"))).toBe("done");
    expect(await tool("dfsadmin -report")).not.toContain("Decommissioned");
  });

  // This scenario runs last, because it leaves automatic failover off.
  it("live: hdfs / make-active: without failover controllers, both NameNodes stay standbys until one is made active, and a manual failover works", async () => {
    await restartNameNodes(false);
    cleanUps.push(async () => findActiveHost(await console.read()) !== "" || restartNameNodes(true));
    await console.until((now) => listOffered(now).includes("make-active h1:namenode"));
    await recordCase("both-standby", "Automatic failover was switched off and both NameNodes restarted.");
    expect(summarizeRun(await console.recover("hdfs/make-active", "h1:namenode"))).toBe("done");
    await console.until((now) => listOffered(now).includes("failover h2:namenode"));
    expect(summarizeRun(await console.recover("hdfs/failover", "h2:namenode"))).toBe("done");
    expect(await tool("haadmin -getAllServiceState")).toMatch(/^h2:8020\s+active/m);
  });
}
