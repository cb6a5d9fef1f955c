import { setTimeout as pause } from "node:timers/promises";
import { describe, expect, it } from "vitest";
import type { Assessment } from "../../contract/model/assessment";
import { hdfs } from "../../main/engine/hdfs";
import { startLab, checkLabRequirements, type Lab } from "../../tools/lab/start-lab";
import { shareCluster } from "./between-scenarios";
import {
  runAllCleanups,
  openLabConsole,
  summarizeRun,
  summarizeFindings,
  type LabConsole,
} from "../../tools/lab/console";
import { listInvocationIds } from "./own-cluster";
import { createCaseRecorder } from "./record-case";

const why = checkLabRequirements("hdfs");

describe.skipIf(why !== null)(`HDFS on the lab ${why ?? ""}`, { timeout: 300_000 }, () => {
  let lab: Lab;
  let console: LabConsole;
  const cleanUps: (() => Promise<unknown>)[] = [];

  shareCluster({
    start: async () => {
      lab = await startLab("hdfs");
      console = openLabConsole(lab.sshConfigPath);
      await tool("dfs -put /opt/hadoop/lib/hadoop-hdfs-3.4.3.jar /a-file-of-seven-blocks");
      return { lab, console };
    },
    heal: async () => {
      await runAllCleanups(cleanUps);
      // One scenario starts a balancer, and the next one stops it.
      if (console.hasCluster())
        await console.until((now) => summarizeFindings(now).every((said) => said.endsWith("BalancerRunning")), 120_000);
    },
  });

  const isWell = (seen: Assessment): boolean => summarizeFindings(seen).length === 0;
  const has =
    (said: string) =>
    (seen: Assessment): boolean =>
      summarizeFindings(seen).includes(said);
  /**
   * Matches an assessment with exactly these findings, so a transient finding on a busy machine causes another poll.
   */
  const hasOnly =
    (...said: readonly string[]) =>
    (seen: Assessment): boolean =>
      summarizeFindings(seen).join() === said.join();
  const listMembersInRole = (seen: Assessment, wanted: string): readonly string[] =>
    seen.members.flatMap(({ member, role }) =>
      role.state === "known" && role.value === `hdfs/role.${wanted}` ? [member] : [],
    );
  /** Returns the host of the active NameNode, or an empty string if there is none. */
  const findActiveHost = (seen: Assessment): string =>
    listMembersInRole(seen, "active").join().replace(":namenode", "");
  /** Returns a DataNode's state as the active NameNode reports it. */
  const getDataNodeState = ({ consistency }: Assessment, member: string): unknown => {
    const rows = consistency.tables.find(({ name }) => name === "hdfs/table.dataNodes")?.rows;
    const cell = rows?.find(({ subject }) => subject === member)?.cells[0];
    return cell?.state === "known" ? cell.value : null;
  };
  const waitForHealthyActive = async (): Promise<string> => findActiveHost(await console.until(isWell));
  const otherThan = (host: string): string => (host === "h1" ? "h2" : "h1");
  const recordCase = createCaseRecorder(hdfs, "3.4.3", () => ({ lab, console }));
  /** Runs the `hdfs` command as the superuser on a host without a NameNode and returns its output. */
  const tool = (words: string): Promise<string> => lab.run("h3", `runuser -u hdfs -- hdfs ${words}`);
  async function kill(host: string, daemon: string): Promise<void> {
    await lab.faults.kill(host, `hadoop-hdfs-${daemon}`);
    cleanUps.push(() => lab.faults.revive(host, `hadoop-hdfs-${daemon}`));
  }
  const getFindingParams = ({ findings }: Assessment, name: string) =>
    findings.find(({ code }) => code === `hdfs/${name}`)?.facts;
  const balanceOf = ({ balances }: Assessment, name: string) =>
    balances.find(({ measure }) => measure === `hdfs/balance.${name}`);
  /** Files are written, read and deleted over WebHDFS, which avoids starting a JVM for each operation. */
  const atDataNode = (path: string, operation: string): string =>
    `'http://h3:9864/webhdfs/v1${path}?op=${operation}&user.name=hdfs&namenoderpcaddress=lab'`;
  /** Writes a command's output to a file whose only replica is on h3. */
  const writeOnce = (path: string, command: string): Promise<string> =>
    lab.run("h3", `${command} | curl -sSf -T - ${atDataNode(path, "CREATE&replication=1&overwrite=true")}`);
  const remove = (path: string): Promise<string> =>
    lab.run(
      "h3",
      ["h1", "h2"]
        .map(
          (host) =>
            `curl -sSf -X DELETE 'http://${host}:9870/webhdfs/v1${path}?op=DELETE&recursive=true&user.name=hdfs'`,
        )
        .join(" || "),
    );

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
    const seen = await console.until(isWell);
    expect([seen.level, seen.unknowns]).toEqual(["ok", 0]);
    const told = await tool("haadmin -getAllServiceState");
    for (const state of ["active", "standby"])
      expect(listMembersInRole(seen, state).map((member) => member.replace("namenode", "8020"))).toEqual(
        [...told.matchAll(/^(\S+)\s+(\w+)/gm)].flatMap(([, name, says]) => (says === state ? [name] : [])),
      );
    await recordCase("healthy", "Nothing; looked at twice.");
  });

  it("live: hdfs / C: shows how full each DataNode is, as `hdfs dfsadmin -report` does", async () => {
    const [balance, racks] = (await console.until(isWell)).balances;
    const report = await tool("dfsadmin -report");
    const told = [...report.matchAll(/^Hostname: (\S+)[^]*?^Configured Capacity: (\d+)[^]*?^DFS Used: (\d+)/gm)];
    expect(told).toHaveLength(3);
    expect(racks?.shares.map(({ member }) => member)).toEqual(["/rack-1", "/rack-2"]);
    for (const [, host, capacity, used] of told)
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
    const { tolerances } = await console.until(isWell);
    expect(tolerances.map(({ needs, has: there, tolerates }) => [needs, there, tolerates])).toEqual([
      [1, 2, 1],
      [2, 3, 1],
      [1, 3, 2],
    ]);
  });

  it("live: hdfs / H: shows queued calls, call latency, connections and heap usage", async () => {
    const { members } = await console.until(isWell);
    const figures = members.find(({ member }) => member === "h1:namenode")?.figures ?? [];
    const names = figures.filter(({ figure }) => figure.state === "known").map(({ name }) => name);
    for (const name of ["waiting", "handlers", "handlersUsed", "queueTime", "callTime", "connections", "heap"])
      expect(names).toContain(`hdfs/figure.${name}`);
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

  it("live: hdfs / corrupt-block: reports a block whose only replica is corrupt, and names its file", async () => {
    const seen = await corruptBlock();
    expect(getFindingParams(seen, "BlocksMissing")).toEqual({ count: 1, files: "/damaged", fileCount: 1 });
    expect(getFindingParams(seen, "BlocksCorrupt")).toEqual({ count: 1 });
    await recordCase("corrupt-block", "The only replica of a block was changed on its disk, and then read.");
  });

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
    expect(listMembersInRole(await console.until(isWell), "standby")).toEqual([`${old}:namenode`]);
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

  it("live: hdfs / standby-hung: an unresponsive standby is reported as hung, not down, and can be killed and started", async () => {
    const standby = otherThan(await waitForHealthyActive());
    await lab.faults.hang(standby, "hadoop-hdfs-namenode");
    cleanUps.push(() => lab.faults.revive(standby, "hadoop-hdfs-namenode"));
    await console.until(hasOnly("degraded hdfs/DaemonHung"));
    await recordCase("standby-hung", "The standby NameNode was stopped by SIGSTOP.", () => pause(1_000));
    expect(summarizeRun(await console.recover("hdfs/restart-daemon", `${standby}:namenode`))).toBe("done");
  });

  it("live: hdfs / controller-killed: a NameNode whose failover controller died loses the active role, and a recovery starts the controller", async () => {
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
  });

  /** A failover controller may have exited after a long ZooKeeper outage. */
  const startControllers = () =>
    Promise.all(["h1", "h2"].map((host) => lab.run(host, "systemctl start hadoop-hdfs-zkfc")));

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

  it("live: hdfs / zookeeper-cut: an active NameNode that is cut off from ZooKeeper is replaced and does not count as a standby", async () => {
    const old = await waitForHealthyActive();
    await lab.faults.cutPort(old, 2181);
    cleanUps.push(startControllers, () => lab.faults.healPorts(old));
    const seen = await console.until(
      (now) => findActiveHost(now) === otherThan(old) && hasOnly("degraded hdfs/NoZooKeeper")(now),
    );
    expect(getFindingParams(seen, "NoZooKeeper")).toMatchObject({ members: `${old}:zkfc` });
    expect(seen.tolerances[0]).toMatchObject({ has: 1, tolerates: 0 });
    expect(listOffered(seen)).not.toContain(`failover ${old}:namenode`);
    await recordCase("zookeeper-cut", "The host of the active NameNode was cut off from the client port of ZooKeeper.");
  });

  it("live: hdfs / zookeeper-lost: one finding reports that ZooKeeper has no quorum and that HDFS therefore cannot fail over", async () => {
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
  });

  it("live: hdfs / leave-safe-mode: reports safe mode that was entered manually, and turns it off on both NameNodes", async () => {
    await tool("dfsadmin -safemode enter");
    cleanUps.push(async () => isWell(await console.read()) || tool("dfsadmin -safemode leave"));
    const seen = await console.until(
      (now) => has("critical hdfs/SafeModeOn")(now) && has("degraded hdfs/StandbyNotReady")(now),
    );
    await recordCase("safe-mode", "Somebody switched safe mode on by hand.");
    expect(summarizeRun(await console.recover("hdfs/leave-safe-mode", `${findActiveHost(seen)}:namenode`))).toBe(
      "done",
    );
    expect(await tool("dfsadmin -safemode get")).not.toContain("ON");
  });

  it("live: hdfs / datanode-killed: reports a dead DataNode with the same under-replicated block count as `hdfs dfsadmin`, and starts it", async () => {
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
  });

  it("live: hdfs / journalnode-killed: reports a dead JournalNode and starts it", async () => {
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
      expect(summarizeRun(await console.recover("hdfs/failover", `${findActiveHost(seen)}:namenode`))).toBe("done");
    },
  );

  /** Restarts both NameNodes, with or without their failover controllers. */
  async function restartNameNodes(isAutomatic: boolean): Promise<void> {
    const script = `systemctl stop hadoop-hdfs-zkfc hadoop-hdfs-namenode
sed -i '/automatic-failover.enabled/s/${!isAutomatic}/${isAutomatic}/' /etc/hadoop/conf/hdfs-site.xml
systemctl start hadoop-hdfs-namenode ${isAutomatic ? "hadoop-hdfs-zkfc" : ""}`;
    await Promise.all(["h1", "h2"].map((host) => lab.run(host, script)));
    await console.change("h1:namenode", {});
  }

  it("live: hdfs / make-active: without failover controllers, both NameNodes stay standbys until one is made active, and a manual failover works", async () => {
    // The next test restores the controllers as part of a restart that it needs anyway.
    await restartNameNodes(false);
    cleanUps.push(async () => findActiveHost(await console.read()) !== "" || restartNameNodes(true));
    await console.until((now) => listOffered(now).includes("make-active h1:namenode"));
    await recordCase("both-standby", "Automatic failover was switched off and both NameNodes restarted.");
    expect(summarizeRun(await console.recover("hdfs/make-active", "h1:namenode"))).toBe("done");
    await console.until((now) => listOffered(now).includes("failover h2:namenode"));
    expect(summarizeRun(await console.recover("hdfs/failover", "h2:namenode"))).toBe("done");
    expect(await tool("haadmin -getAllServiceState")).toMatch(/^h2:8020\s+active/m);
  });

  it("live: hdfs / safe-mode-waits: NameNodes that start with missing blocks stay in safe mode, and the only recovery is starting the DataNode", async () => {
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
    await console.until(isWell);
  });

  it("live: hdfs / empty-datanode: is refused if files need a replica on every DataNode, and otherwise copies the blocks to other DataNodes", async () => {
    expect(await console.plan("hdfs/empty-datanode", "h3:datanode")).toMatchObject({
      state: "refused",
      objections: [{ code: "hdfs/too-few-left" }],
    });
    await tool("dfs -setrep 2 /a-file-of-seven-blocks");
    for (const member of ["h1:namenode", "h2:namenode"]) await console.change(member, { replication: 2 });
    await console.until(isWell);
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

  it("live: hdfs / minority-partition: an isolated host's DataNode and JournalNode do not count as available, and HDFS is not reported as down", async () => {
    await lab.faults.partition(["h3"], ["h1", "h2"]);
    cleanUps.push(() => lab.faults.healPartitions());
    const seen = await console.until(
      (now) => has("degraded hdfs/DataNodeDead")(now) && has("watch hdfs/JournalNodesSkipped")(now),
    );
    expect(summarizeFindings(seen).filter((said) => said.startsWith("critical"))).toEqual([]);
    expect(seen.tolerances[1]).toMatchObject({ needs: 2, has: 2, tolerates: 0 });
    await recordCase("minority-partition", "The host without a NameNode was cut off from the two others.");
  });

  it("live: hdfs / majority-partition: if Evenkeel reaches neither NameNode, it reports the state as unknown and offers no recovery", async () => {
    await lab.faults.partition(["desktop", "h3"], ["h1", "h2"]);
    cleanUps.push(() => lab.faults.healPartitions());
    const seen = await console.until(has("unknown hdfs/NoActiveNameNode"));
    expect(summarizeFindings(seen).filter((said) => !said.startsWith("unknown"))).toEqual([]);
    expect(await console.plan("hdfs/restart-daemon", "h1:namenode")).toMatchObject({ state: "refused" });
    await recordCase("majority-partition", "The desktop and one host were cut off from both NameNodes.");
  });

  it("live: hdfs / split-view: reports two active NameNodes when an isolated NameNode still claims the role after a failover", async () => {
    const old = await waitForHealthyActive();
    await lab.faults.partition([old], [otherThan(old), "h3"]);
    cleanUps.push(() => lab.faults.healPartitions());
    const seen = await console.until(has("critical hdfs/TwoActiveNameNodes"));
    expect(seen.findings.find(({ code }) => code === "hdfs/TwoActiveNameNodes")?.facts).toEqual({
      members: "h1:namenode, h2:namenode",
    });
    await recordCase(
      "split-view",
      "The active NameNode's host was cut off from the two others, and the other NameNode took over.",
    );
    await lab.faults.healPartitions();
    // At its next write, the old NameNode learns that the JournalNodes have a new writer and exits, unless its failover
    // controller has already made it a standby.
    const member = `${old}:namenode`;
    const healed = await console.until(
      (now) =>
        findActiveHost(now) === otherThan(old) &&
        listMembersInRole(now, "standby").concat(listMembersInRole(now, "stopped")).includes(member),
    );
    if (listMembersInRole(healed, "stopped").includes(member))
      expect(summarizeRun(await console.recover("hdfs/restart-daemon", member))).toBe("done");
  });

  it("live: hdfs / quorum-lost: writes fail without a JournalNode majority; recoveries start the JournalNodes, then the NameNodes that exited", async () => {
    for (const host of ["h2", "h3"]) await kill(host, "journalnode");
    for (const host of ["h1", "h2"])
      cleanUps.push(() =>
        lab.attempt(host, "systemctl reset-failed hadoop-hdfs-namenode; systemctl start hadoop-hdfs-namenode"),
      );
    // An idle NameNode notices the loss only at its next edit log roll, so force an edit. The request itself fails.
    for (const host of ["h1", "h2"])
      await lab.attempt("h3", `curl -s -m 3 -X PUT 'http://${host}:9870/webhdfs/v1/no-quorum?op=MKDIRS&user.name=hdfs'`);
    // The standby also exits when it tries to take over. A plan made before then would correctly be refused at
    // approval.
    const seen = await console.until(
      (now) => has("critical hdfs/JournalQuorumLost")(now) && listMembersInRole(now, "stopped").length === 4,
      180_000,
    );
    expect(summarizeFindings(seen).filter((said) => said.startsWith("critical"))).toEqual([
      "critical hdfs/JournalQuorumLost",
    ]);
    await recordCase("quorum-lost", "Two of three JournalNodes were killed, and the active NameNode ended itself.");
    for (const host of ["h2", "h3"])
      expect(summarizeRun(await console.recover("hdfs/restart-daemon", `${host}:journalnode`))).toBe("done");
    expect(summarizeRun(await console.recover("hdfs/restart-daemon", "h1:namenode"))).toBe("done");
    await console.until((now) => findActiveHost(now) === "h1");
    expect(summarizeRun(await console.recover("hdfs/restart-daemon", "h2:namenode"))).toBe("done");
  });

  it("live: hdfs / disk-full: a NameNode with a full disk fails over, and does not count as a standby until space is freed", async () => {
    const old = await waitForHealthyActive();
    await lab.faults.fillDisk(old);
    cleanUps.push(() => console.change(`${old}:namenode`, {}));
    cleanUps.push(() => lab.attempt(old, "rm /var/lib/hadoop/.lab-fills-the-disk"));
    await console.change(`${old}:namenode`, {});
    const seen = await console.until(
      (now) =>
        findActiveHost(now) === otherThan(old) &&
        has("critical linux/DiskFull")(now) &&
        has("degraded hdfs/StandbyNotReady")(now) &&
        now.tolerances[0]?.has !== null,
    );
    expect(seen.tolerances[0]).toMatchObject({ has: 1, tolerates: 0 });
    await recordCase("disk-full", "The disk of the active NameNode was filled, and the other took over.");
    for (const action of ["failover", "leave-safe-mode"])
      expect(await console.plan(`hdfs/${action}`, `${old}:namenode`)).toMatchObject({ state: "refused" });
    await lab.faults.freeDisk(old);
    await console.change(`${old}:namenode`, {});
    const roomy = await console.until((now) => findActiveHost(now) !== "" && !has("critical linux/DiskFull")(now));
    // The NameNode may have entered safe mode before the failover, and it does not leave safe mode automatically.
    if (has("degraded hdfs/StandbyNotReady")(roomy))
      expect(summarizeRun(await console.recover("hdfs/leave-safe-mode", `${old}:namenode`))).toBe("done");
  });

  const configuration = "/etc/hadoop/conf/hdfs-site.xml";
  /** Configures sshfence as the only fencing method. This is common because Hadoop's guide lists sshfence first. */
  async function fenceBySshAlone(host: string): Promise<void> {
    await lab.run(
      host,
      `sed -i.kept '/^shell(/d; s/sshfence$/sshfence<\\/value><\\/property>/' ${configuration}; systemctl restart hadoop-hdfs-zkfc`,
    );
    cleanUps.push(() => console.change(`${host}:namenode`, {}));
    cleanUps.push(() => lab.run(host, `mv ${configuration}.kept ${configuration}`));
  }

  it("live: hdfs / fencing-cannot-work: reports broken fencing in advance; a dead NameNode is then not replaced until a recovery starts it", async () => {
    const old = await waitForHealthyActive();
    const successor = otherThan(old);
    cleanUps.push(() => lab.run(successor, "systemctl restart hadoop-hdfs-zkfc"));
    await fenceBySshAlone(successor);
    await lab.run(
      old,
      "mv /etc/ssh/sshd_config.d/fencing.conf /etc/ssh/ssh_host_ecdsa_key* /root/; systemctl restart ssh",
    );
    cleanUps.push(() =>
      lab.run(
        old,
        "mv /root/fencing.conf /etc/ssh/sshd_config.d/; mv /root/ssh_host_ecdsa_key* /etc/ssh/; systemctl restart ssh",
      ),
    );
    await console.change(`${successor}:namenode`, {});
    const seen = await console.until(hasOnly("degraded hdfs/FencingCannotWork"));
    expect(seen.tolerances[0]).toMatchObject({ has: 1, tolerates: 0 });
    await recordCase(
      "fencing-cannot-work",
      "The only fencing method is sshfence, and the active NameNode's host has an ed25519 key alone.",
    );
    await kill(old, "namenode");
    await console.until(has("critical hdfs/NoActiveNameNode"));
    await expect.poll(() => console.explained(), { timeout: 60_000 }).toContain("hdfs/log.fencing-failed");
    expect(summarizeRun(await console.recover("hdfs/restart-daemon", `${old}:namenode`))).toBe("done");
    // The restarted NameNode can be transitioned to standby, so either NameNode may become active.
    await console.until((now) => findActiveHost(now) !== "");
  });

  it("live: hdfs / restart-storm: reports a DataNode that crashes repeatedly", async () => {
    await lab.faults.crash("h3", "hadoop-hdfs-datanode", 0);
    cleanUps.push(() => lab.faults.revive("h3", "hadoop-hdfs-datanode"));
    const kills = setInterval(() => void lab.attempt("h3", "systemctl kill -s KILL hadoop-hdfs-datanode"), 1_000);
    cleanUps.push(() => Promise.resolve(clearInterval(kills)));
    expect(summarizeFindings(await console.until(has("degraded hdfs/KeepsRestarting")))).toContain(
      "degraded hdfs/KeepsRestarting",
    );
  });

  it("live: hdfs / wrong-port: a daemon configured with a closed port is reported as unreadable, not stopped", async () => {
    await console.change("h2:journalnode", { httpPort: 9999 });
    cleanUps.push(() => console.change("h2:journalnode", { httpPort: 8480 }));
    await console.until(hasOnly("unknown hdfs/DaemonNotRead"));
    await recordCase("refused", "The port of one JournalNode's web server is wrong.");
  });

  it("live: hdfs / garbled: another service on the port is not mistaken for Hadoop", async () => {
    await console.change("h2:journalnode", { httpPort: 22 });
    cleanUps.push(() => console.change("h2:journalnode", { httpPort: 8480 }));
    await console.until(hasOnly("unknown hdfs/DaemonNotRead"));
    await recordCase("garbled", "The port of one JournalNode's web server is that of its host's SSH service.");
  });

  /** Lists the available recoveries in the form `failover h2:namenode`. */
  const listOffered = ({ recoveries }: Assessment): readonly string[] =>
    recoveries
      .filter(({ objections }) => objections.length === 0)
      .flatMap(({ action, targets }) =>
        targets
          .filter(({ objections }) => objections.length === 0)
          .map(({ target }) => `${action.replace("hdfs/", "")} ${target}`),
      );
  /**
   * Expects that the NameNode is reported neither as down nor as a second active, and that no recovery would kill or
   * replace it.
   */
  function expectNoFailoverOffered(seen: Assessment, first: string): void {
    expect(summarizeFindings(seen).filter((said) => /^critical|NameNodeStopped|Hung/.test(said))).toEqual([]);
    const against = [
      `failover ${otherThan(first)}:namenode`,
      `restart-daemon ${first}:namenode`,
      `restart-daemon ${first}:zkfc`,
    ];
    expect(listOffered(seen).filter((one) => against.includes(one))).toEqual([]);
  }
  /** Lists the active NameNodes by querying each NameNode directly on its own host. */
  async function queryActiveHosts(): Promise<readonly string[]> {
    const question = "9870/jmx?qry=Hadoop:service=NameNode,name=FSNamesystem";
    const told = await Promise.all(
      ["h1", "h2"].map(async (host) => ({ host, says: await lab.run(host, `curl -sf -m 60 '${host}:${question}'`) })),
    );
    return told.flatMap(({ host, says }) => (/"tag.HAState" : "active"/.test(says) ? [host] : []));
  }
  /** Returns the reason why the NameNode's role is unknown, or undefined if the role is known. */
  const getUnreadableReason = ({ findings }: Assessment, host: string): string | undefined =>
    findings.find(({ code, facts }) => code === "hdfs/DaemonNotRead" && facts["member"] === `${host}:namenode`)?.reason
      ?.code;

  it("live: hdfs / leader-slow: a slow active NameNode that still serves writes is not reported as hung, and no failover is offered", async () => {
    const first = await waitForHealthyActive();
    const busy = "/run/at-work";
    // A block fills up after a second or two, and the writer then asks the NameNode for the next block.
    const written = lab.run(
      "h3",
      `touch ${busy}; while [ -e ${busy} ]; do head -c 32768 /dev/zero; echo fed >&2; sleep 0.05; done 2>/run/fed | runuser -u hdfs -- hdfs dfs -put -f - /at-work
echo $(($(wc -l </run/fed) * 32768)) $(runuser -u hdfs -- hdfs dfs -stat %b /at-work)`,
    );
    const over = async (): Promise<string> => {
      await lab.run("h3", `rm -f ${busy}`);
      return written;
    };
    cleanUps.push(over);
    cleanUps.push(() => lab.faults.resume(first, "hadoop-hdfs-namenode"));
    await expect
      .poll(async () => (await lab.attempt("h3", "cat /run/fed")).stdout.length, { timeout: 60_000 })
      .toBeGreaterThan(100);
    for (let pauses = 0; pauses < 3; pauses += 1) {
      const well = await console.until(isWell);
      expect(findActiveHost(well)).toBe(first);
      // The NameNode hangs only until Evenkeel's request times out, which is sooner than the failover controller's
      // timeout.
      await lab.faults.hang(first, "hadoop-hdfs-namenode");
      // On a busy machine, the NameNode's threads keep responding briefly after the signal.
      await lab.run(
        first,
        "while ps -L -o s= -p $(systemctl show -P MainPID hadoop-hdfs-namenode) | grep -q '[RS]'; do sleep 0.02; done",
      );
      // If the hang lasted for a second poll, the NameNode would correctly be reported as hung.
      const reading = console.read();
      let seen = well;
      while (seen.cycle === well.cycle) {
        await pause(50);
        seen = (await console.ask("cluster:read", { clusterId: well.clusterId })) ?? well;
      }
      await lab.faults.resume(first, "hadoop-hdfs-namenode");
      await reading;
      expectNoFailoverOffered(seen, first);
      expect(getUnreadableReason(seen, first) ?? summarizeFindings(seen).join()).toMatch(/^hdfs\/silent/);
    }
    const [fed, stored] = (await over()).trim().split(" ").map(Number);
    expect(stored).toBe(fed);
    expect(stored).toBeGreaterThan(0);
    expect(await queryActiveHosts()).toEqual([first]);
  });

  it("live: hdfs / leader-alone: an active NameNode that only the standby's host cannot reach stays active, and no failover is offered", async () => {
    const first = await waitForHealthyActive();
    const other = otherThan(first);
    // Otherwise the partition might cut off ZooKeeper's leader, which would cost the NameNode its active role.
    await lab.run(other, "systemctl stop zookeeper");
    cleanUps.push(() => lab.run(other, "systemctl start zookeeper"));
    await expect
      .poll(() => lab.run(first, "echo mntr | nc -N 127.0.0.1 2181"), { timeout: 60_000 })
      .toMatch(/zk_server_state\s+(leader|follower)/);
    await lab.faults.partition([first], [other]);
    cleanUps.push(() => lab.faults.healPartitions());
    const seen = await console.until(has("degraded hdfs/DataNodeDead"));
    expect(findActiveHost(seen)).toBe(first);
    expectNoFailoverOffered(seen, first);
    expect(await queryActiveHosts()).toEqual([first]);
  });

  it("live: hdfs / leader-unseen: an active NameNode that only Evenkeel cannot reach is not reported as down, and no failover is offered", async () => {
    const first = await waitForHealthyActive();
    await lab.faults.partition(["desktop"], [first]);
    cleanUps.push(() => lab.faults.healPartitions());
    const seen = await console.until(has("unknown hdfs/NoActiveNameNode"));
    expect(summarizeFindings(seen).filter((said) => !said.startsWith("unknown"))).toEqual([]);
    await recordCase("one-node-silent", "The desktop was cut off from the host of the active NameNode.");
    // The SSH connection has timed out by the time this finding appears.
    expectNoFailoverOffered(await console.until(has("unknown linux/NodeUnreachable")), first);
    expect(await console.plan("hdfs/restart-daemon", `${first}:namenode`)).toMatchObject({ state: "refused" });
    expect(await queryActiveHosts()).toEqual([first]);
  });

  it("live: hdfs / host-gone: after a power cut the standby takes over; the old NameNode is not reported as stopped and returns as standby", async () => {
    const old = await waitForHealthyActive();
    await lab.faults.switchOff(old);
    cleanUps.push(() => lab.faults.switchOn(old));
    const seen = await console.until(
      (now) => findActiveHost(now) === otherThan(old) && has("degraded hdfs/DataNodeDead")(now),
      180_000,
    );
    expect(summarizeFindings(seen).filter((said) => /^critical|Stopped|Hung/.test(said))).toEqual([]);
    expect(listOffered(seen).filter((one) => one.includes(`${old}:`))).toEqual([]);
    await runAllCleanups(cleanUps);
    expect(listMembersInRole(await console.until(isWell, 180_000), "standby")).toEqual([`${old}:namenode`]);
  });

  // The failover controller is left with sshfence only. Restarting it would cause a failover during the next test,
  // which needs no fencing.
  it("live: hdfs / take-over: with only sshfence, a power cut needs a manual takeover, as warned, and the old NameNode returns as standby", async () => {
    const old = await waitForHealthyActive();
    const successor = otherThan(old);
    cleanUps.push(startControllers);
    await fenceBySshAlone(successor);
    await console.change(`${successor}:namenode`, {});
    await console.until(hasOnly("watch hdfs/FencingNeedsHost"));
    await lab.faults.switchOff(old);
    cleanUps.push(() => lab.faults.switchOn(old));
    const seen = await console.until((now) => listOffered(now).includes(`take-over ${successor}:namenode`), 180_000);
    expect(summarizeFindings(seen).filter((said) => said.startsWith("critical"))).toEqual([
      "critical hdfs/NobodyTookOver",
    ]);
    await recordCase("host-lost", "The only fencing method is sshfence, and the active NameNode's host lost power.");
    expect(summarizeRun(await console.recover("hdfs/take-over", `${successor}:namenode`))).toBe("done");
    await runAllCleanups(cleanUps.splice(-1));
    const back = await console.until(hasOnly("watch hdfs/FencingNeedsHost"), 180_000);
    expect([findActiveHost(back), listMembersInRole(back, "standby")]).toEqual([successor, [`${old}:namenode`]]);
  });

  // This test runs last. The JournalNode needs two minutes to fetch the older edits, and until then a starting NameNode
  // may find no valid copy of an edit.
  it("live: hdfs / renew-journal: reports a JournalNode that lost its data and gives it a new journal that receives edits", async () => {
    await lab.run(
      "h3",
      "systemctl stop hadoop-hdfs-journalnode; rm -r /var/lib/hadoop/journal/*; systemctl start hadoop-hdfs-journalnode",
    );
    const seen = await console.until(hasOnly("degraded hdfs/JournalEmpty"));
    expect(seen.tolerances[1]).toMatchObject({ needs: 2, has: 2, tolerates: 0 });
    await recordCase("journal-empty", "One of three JournalNodes lost its directory and was started again.");
    expect(summarizeRun(await console.recover("hdfs/renew-journal", "h3:journalnode"))).toBe("done");
    await console.until((now) => now.tolerances[1]?.has === 3);
  });
});
