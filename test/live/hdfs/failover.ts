import { setTimeout as pause } from "node:timers/promises";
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
  waitForHealthyActive,
  otherThan,
  recordCase,
  tool,
  kill,
  getFindingParams,
  startControllers,
  listOffered,
} from "./cluster";

export function defineFailoverScenarios(): void {
  it("live: hdfs / failover: moves the active role to the standby, as `hdfs haadmin` confirms", async () => {
    const old = await waitForHealthyActive();
    expect(summarizeRun(await console.recover("hdfs/failover", `${otherThan(old)}:namenode`))).toBe("done");
    expect(await tool("haadmin -getAllServiceState")).toMatch(new RegExp(`^${otherThan(old)}:8020\\s+active`, "m"));
  });

  it("live: hdfs / leader-killed: the standby takes over, and the dead NameNode is reported and can be started as a standby", async () => {
    const old = await waitForHealthyActive();
    await kill(old, "namenode");
    const seen = await console.until(
      (now) => findActiveHost(now) === otherThan(old) && hasOnly("degraded hdfs/NameNodeStopped")(now),
    );
    expect(seen.tolerances[0]).toMatchObject({ has: 1, tolerates: 0 });
    await recordCase("leader-killed", "The active NameNode was killed and kept dead.");
    expect(summarizeRun(await console.recover("hdfs/restart-daemon", `${old}:namenode`))).toBe("done");
    expect(listMembersInRole(await console.until(isHealthy), "standby")).toEqual([`${old}:namenode`]);
  });

  it("live: hdfs / G: the logs explain which NameNode was fenced and which became active", async () => {
    expect(await console.explained()).toEqual(expect.arrayContaining(["hdfs/log.became-active", "hdfs/log.fenced"]));
  });

  it("live: hdfs / leader-hung: the standby fences the hung NameNode and takes over, and a recovery starts the fenced NameNode", async () => {
    const old = await waitForHealthyActive();
    await lab.faults.hang(old, "hadoop-hdfs-namenode");
    cleanUps.push(() => lab.faults.revive(old, "hadoop-hdfs-namenode"));
    await console.until(
      (now) => findActiveHost(now) === otherThan(old) && hasOnly("degraded hdfs/NameNodeStopped")(now),
    );
    expect(summarizeRun(await console.recover("hdfs/restart-daemon", `${old}:namenode`))).toBe("done");
  });

  it(
    "live: hdfs / standby-hung: an unresponsive standby is reported as hung, not down, and can be killed and started",
    { tags: ["recording"] },
    async () => {
      const standby = otherThan(await waitForHealthyActive());
      await lab.faults.hang(standby, "hadoop-hdfs-namenode");
      cleanUps.push(() => lab.faults.revive(standby, "hadoop-hdfs-namenode"));
      await console.until(hasOnly("degraded hdfs/DaemonHung"));
      await recordCase("standby-hung", "The standby NameNode was stopped by SIGSTOP.", () => pause(1_000));
      expect(summarizeRun(await console.recover("hdfs/restart-daemon", `${standby}:namenode`))).toBe("done");
    },
  );

  it(
    "live: hdfs / controller-killed: a NameNode whose failover controller died loses the active role, and a recovery starts the controller",
    { tags: ["recording"] },
    async () => {
      const old = await waitForHealthyActive();
      await kill(old, "zkfc");
      const seen = await console.until(
        (now) => findActiveHost(now) === otherThan(old) && hasOnly("degraded hdfs/FailoverControllerStopped")(now),
      );
      // No NameNode could take over from the new active NameNode.
      expect(seen.tolerances[0]).toMatchObject({ has: 1, tolerates: 0 });
      expect(await console.plan("hdfs/failover", `${old}:namenode`)).toMatchObject({ state: "refused" });
      await recordCase("controller-killed", "The failover controller of the active NameNode was killed and kept dead.");
      expect(summarizeRun(await console.recover("hdfs/restart-daemon", `${old}:zkfc`))).toBe("done");
    },
  );

  it("live: hdfs / force-active: with two standbys and no failover controllers, starts one controller and forces its NameNode to become active", async () => {
    const first = await waitForHealthyActive();
    cleanUps.push(startControllers);
    for (const host of [otherThan(first), first]) await lab.run(host, "systemctl stop hadoop-hdfs-zkfc");
    await lab.run(
      "h3",
      `echo Y | runuser -u hdfs -- hdfs haadmin -ns lab -transitionToStandby --forcemanual ${first.replace("h", "nn")}`,
    );
    await console.until((now) => listOffered(now).includes(`force-active ${first}:namenode`));
    await recordCase(
      "controllers-gone",
      "Both failover controllers were stopped, and the active NameNode made a standby.",
    );
    expect(summarizeRun(await console.recover("hdfs/force-active", `${first}:namenode`))).toBe("done");
    expect(await console.plan("hdfs/restart-daemon", `${otherThan(first)}:zkfc`)).toMatchObject({
      objections: [{ code: "hdfs/controller-first" }],
    });
    expect(summarizeRun(await console.recover("hdfs/restart-daemon", `${first}:zkfc`))).toBe("done");
    // The next test needs both controllers in the election, and a controller joins shortly after it starts responding.
    const joined = () =>
      lab.run(otherThan(first), "cat /var/log/hadoop/*zkfc*.log | grep -c 'Successfully transitioned'");
    const before = await joined();
    await startControllers();
    await expect.poll(joined, { timeout: 120_000, interval: 500 }).not.toBe(before);
  });

  it(
    "live: hdfs / zookeeper-cut: an active NameNode that is cut off from ZooKeeper is replaced and does not count as a standby",
    { tags: ["recording"] },
    async () => {
      const old = await waitForHealthyActive();
      await lab.faults.cutPort(old, 2181);
      cleanUps.push(startControllers, () => lab.faults.healPorts(old));
      const seen = await console.until(
        (now) => findActiveHost(now) === otherThan(old) && hasOnly("degraded hdfs/NoZooKeeper")(now),
      );
      expect(getFindingParams(seen, "NoZooKeeper")).toMatchObject({ members: `${old}:zkfc` });
      expect(seen.tolerances[0]).toMatchObject({ has: 1, tolerates: 0 });
      expect(listOffered(seen)).not.toContain(`failover ${old}:namenode`);
      await recordCase(
        "zookeeper-cut",
        "The host of the active NameNode was cut off from the client port of ZooKeeper.",
      );
    },
  );

  it(
    "live: hdfs / zookeeper-lost: one finding reports that ZooKeeper has no quorum and that HDFS therefore cannot fail over",
    { tags: ["recording"] },
    async () => {
      const first = await waitForHealthyActive();
      cleanUps.push(startControllers);
      for (const host of ["h2", "h3"]) {
        await lab.faults.kill(host, "zookeeper");
        cleanUps.push(() => lab.faults.revive(host, "zookeeper"));
      }
      const seen = await console.until(hasOnly("degraded hdfs/ZooKeeperQuorumLost"));
      expect(findActiveHost(seen)).toBe(first);
      expect(seen.tolerances[0]).toMatchObject({ has: 1, tolerates: 0 });
      expect(listOffered(seen)).not.toContain(`failover ${otherThan(first)}:namenode`);
      await recordCase("zookeeper-lost", "Two of three servers of ZooKeeper were killed.");
    },
  );
}
