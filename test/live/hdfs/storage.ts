import { expect, it } from "vitest";
import type { Assessment } from "../../../contract/model/assessment";
import { summarizeRun } from "../../../tools/lab/console";
import {
  lab,
  console,
  cleanUps,
  has,
  hasOnly,
  findActiveHost,
  recordCase,
  getFindingParams,
  atDataNode,
  tool,
  writeOnce,
  remove,
  listOffered,
} from "./cluster";
import { verifyData } from "../../../tools/lab/verification";
import { listOpenDrift } from "../verify/helpers";

const balanceOf = ({ balances }: Assessment, name: string) =>
  balances.find(({ measure }) => measure === `hdfs/balance.${name}`);

/** Corrupts a file's only replica on disk, then reads the file so that HDFS detects the corruption. */
async function corruptBlock(): Promise<Assessment> {
  await writeOnce("/damaged", "echo to-be-damaged");
  cleanUps.push(() => remove("/damaged"));
  await lab.run("h3", "find /data/?/hdfs -name 'blk_*' -size 14c -exec sed -i s/to-be/it-is/ {} +");
  // Without the time limit, the read would retry for 30 seconds.
  await lab.attempt("h3", `curl -s -m 1 ${atDataNode("/damaged", "OPEN")}`);
  // The corrupt block count lags the other values by up to ten seconds.
  return console.until(
    (now) =>
      has("critical hdfs/BlocksMissing")(now) &&
      getFindingParams(now, "BlocksCorrupt") !== undefined &&
      getFindingParams(now, "BlocksMissing")?.["files"] !== "",
  );
}

export function defineStorageScenarios(): void {
  it("live: hdfs / verify-data: blocks that no scanner has read are not called verified", async () => {
    // The scanners made their pass before the first file was written.
    const { current } = await verifyData(console);
    expect.soft(current).toMatchObject({ result: "partial", reason: null });
    expect.soft(current?.coverage).toBeLessThan(0.1);
    const file = "/etc/hadoop/conf/hdfs-site.xml";
    const property = "<property><name>dfs.datanode.handler.count</name><value>77</value></property>";
    cleanUps.push(() => lab.run("h1", `cp -p /root/site ${file}`));
    await lab.run("h1", `cp -p ${file} /root/site; sed -i 's|</configuration>|${property}&|' ${file}`);
    expect(await listOpenDrift(console)).toEqual(["at-restart dfs.datanode.handler.count"]);
  });

  it(
    "live: hdfs / corrupt-block: reports a block whose only replica is corrupt, and names its file",
    { tags: ["recording"] },
    async () => {
      const seen = await corruptBlock();
      expect(getFindingParams(seen, "BlocksMissing")).toEqual({ count: 1, files: "/damaged", fileCount: 1 });
      expect(getFindingParams(seen, "BlocksCorrupt")).toEqual({ count: 1 });
      await recordCase("corrupt-block", "The only replica of a block was changed on its disk, and then read.");
    },
  );

  it("live: hdfs / check-files: fsck lists the corrupt file and counts the mis-replicated blocks", async () => {
    await corruptBlock();
    const run = await console.recover("hdfs/check-files", "/");
    expect(summarizeRun(run)).toBe("done");
    expect(run.steps[0]?.output).toMatch(/^\/damaged: CORRUPT[^]*Mis-replicated blocks:\s+0/m);
  });

  it("live: hdfs / volume-failed: reports a DataNode with a failed volume, and a restart brings the volume back", async () => {
    await lab.run("h3", "chmod 000 /data/2/hdfs");
    cleanUps.push(async () => {
      if (has("degraded hdfs/VolumeFailed")(await console.read()))
        await lab.run("h3", "chmod 700 /data/2/hdfs; systemctl restart hadoop-hdfs-datanode");
    });
    // The DataNode checks a disk when a write to that disk fails, and it writes to its disks round-robin.
    await lab.attempt(
      "h3",
      `head -c 2M /dev/zero | curl -s -T - ${atDataNode("/lopsided", "CREATE&replication=1&overwrite=true")}`,
    );
    await remove("/lopsided");
    await console.until(has("degraded hdfs/VolumeFailed"));
    // Creates the imbalance that the balancer and disk balancer tests need.
    await writeOnce("/lopsided", "head -c 80M /dev/zero");
    const seen = await console.until(hasOnly("degraded hdfs/VolumeFailed"));
    expect(getFindingParams(seen, "VolumeFailed")).toEqual({ name: "h3:datanode", count: 1 });
    await recordCase("volume-failed", "One of two disks of a DataNode could no longer be read.");
    await lab.run("h3", "chmod 700 /data/2/hdfs");
    await console.until((now) => listOffered(now).includes("restart-daemon h3:datanode"));
    expect(summarizeRun(await console.recover("hdfs/restart-daemon", "h3:datanode"))).toBe("done");
  });

  it("live: hdfs / start-disk-balancer: shows the planned moves to the restored disk, and their progress", async () => {
    const seen = await console.until((now) => listOffered(now).includes("start-disk-balancer h3:datanode"));
    expect(balanceOf(seen, "volumes")?.plan?.moves).toMatchObject([
      { from: "h3:datanode /data/1/hdfs", to: "h3:datanode /data/2/hdfs" },
    ]);
    await recordCase("healthy-uneven", "80 MiB with one replica were written to one disk of one DataNode.");
    expect(summarizeRun(await console.recover("hdfs/start-disk-balancer", "h3:datanode"))).toBe("done");
    await console.until((now) => Number(getFindingParams(now, "DiskBalancerRunning")?.["movedBytes"]) > 0);
    await recordCase("disk-balancing", "The disk balancer on one DataNode is running.");
  });

  it("live: hdfs / stop-disk-balancer: stops the disk balancer midway, and the DataNode confirms the stop", async () => {
    expect(summarizeRun(await console.recover("hdfs/stop-disk-balancer", "h3:datanode"))).toBe("done");
    expect(await lab.run("h3", "curl -s 'h3:9864/jmx?qry=Hadoop:service=DataNode,name=DataNodeInfo'")).toContain(
      "PLAN_CANCELLED",
    );
  });

  it("live: hdfs / start-balancer: shows the planned moves, runs with the chosen bandwidth and reports the remaining bytes", async () => {
    // A DataNode that registered before the NameNode became active has stale volumes. Blocks that move there also stay
    // on their source, so the remaining bytes hardly fall. The plan's warning advises these block reports.
    await Promise.all(["h1", "h2", "h3"].map((host) => tool(`dfsadmin -triggerBlockReport ${host}:9867`)));
    const seen = await console.until((now) => listOffered(now).includes("start-balancer 10 MiB/s"));
    const moves = balanceOf(seen, "used")?.plan?.moves ?? [];
    expect(new Set(moves.map(({ from }) => from))).toEqual(new Set(["h3:datanode"]));
    const bytes = moves.reduce((sum, move) => sum + Number(move.bytes.state === "known" && move.bytes.value), 0);
    expect(summarizeRun(await console.recover("hdfs/start-balancer", "10 MiB/s"))).toBe("done");
    // Waits until the balancer has moved more data than a single round can move.
    await console.until(
      (now) => Number(getFindingParams(now, "BalancerRunning")?.["leftBytes"]) < bytes - (3 << 20),
      180_000,
    );
    await recordCase("balancing", "The balancer is at work.");
  });

  it("live: hdfs / stop-balancer: stops the balancer midway, and the balancer does not restart", async () => {
    for (const path of ["/lopsided", "/system"]) cleanUps.push(() => remove(path));
    const host = findActiveHost(await console.until(has("watch hdfs/BalancerRunning")));
    const shell = (await lab.run(host, "pgrep -o -u hdfs -f 'hdfs-balancer rounds /var'")).trim();
    const run = await console.recover("hdfs/stop-balancer", host);
    expect(summarizeRun(run)).toBe("done");
    expect(run.steps[0]?.step.shown).toContain(`-TERM ${shell}`);
    expect(await lab.run(host, "ps -ww -u hdfs -o args")).not.toContain("-threshold");
    expect(balanceOf(await console.read(), "used")?.verdict).toBe("skewed");
  });
}
