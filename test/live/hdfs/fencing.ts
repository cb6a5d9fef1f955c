import { setTimeout as pause } from "node:timers/promises";
import { expect, it } from "vitest";
import type { Assessment } from "../../../contract/model/assessment";
import { runAllCleanups, summarizeRun, summarizeFindings } from "../../../tools/lab/console";
import {
  lab,
  console,
  cleanUps,
  isHealthy,
  has,
  hasOnly,
  listMembersInRole,
  findActiveHost,
  waitForHealthyActive,
  otherThan,
  recordCase,
  kill,
  startControllers,
  listOffered,
} from "./cluster";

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
/**
 * Expects that the NameNode is reported neither as down nor as a second active, and that no recovery would kill or
 * replace it.
 */
function expectNoFailoverOffered(seen: Assessment, first: string): void {
  expect(summarizeFindings(seen).filter((reported) => /^critical|NameNodeStopped|Hung/.test(reported))).toEqual([]);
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
  const reported = await Promise.all(
    ["h1", "h2"].map(async (host) => ({ host, says: await lab.run(host, `curl -sf -m 60 '${host}:${question}'`) })),
  );
  return reported.flatMap(({ host, says }) => (/"tag.HAState" : "active"/.test(says) ? [host] : []));
}
/** Returns the reason why the NameNode's role is unknown, or undefined if the role is known. */
const getUnreadableReason = ({ findings }: Assessment, host: string): string | undefined =>
  findings.find(({ code, facts }) => code === "hdfs/DaemonNotRead" && facts["member"] === `${host}:namenode`)?.reason
    ?.code;

export function defineFencingScenarios(): void {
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

  it(
    "live: hdfs / wrong-port: a daemon configured with a closed port is reported as unreadable, not stopped",
    { tags: ["recording"] },
    async () => {
      await console.change("h2:journalnode", { httpPort: 9999 });
      cleanUps.push(() => console.change("h2:journalnode", { httpPort: 8480 }));
      await console.until(hasOnly("unknown hdfs/DaemonNotRead"));
      await recordCase("refused", "The port of one JournalNode's web server is wrong.");
    },
  );

  it(
    "live: hdfs / garbled: another service on the port is not mistaken for Hadoop",
    { tags: ["recording"] },
    async () => {
      await console.change("h2:journalnode", { httpPort: 22 });
      cleanUps.push(() => console.change("h2:journalnode", { httpPort: 8480 }));
      await console.until(hasOnly("unknown hdfs/DaemonNotRead"));
      await recordCase("garbled", "The port of one JournalNode's web server is that of its host's SSH service.");
    },
  );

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
      const healthy = await console.until(isHealthy);
      expect(findActiveHost(healthy)).toBe(first);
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
      let seen = healthy;
      while (seen.cycle === healthy.cycle) {
        await pause(50);
        seen = (await console.ask("cluster:read", { clusterId: healthy.clusterId })) ?? healthy;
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
    expect(summarizeFindings(seen).filter((reported) => !reported.startsWith("unknown"))).toEqual([]);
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
    expect(summarizeFindings(seen).filter((reported) => /^critical|Stopped|Hung/.test(reported))).toEqual([]);
    expect(listOffered(seen).filter((one) => one.includes(`${old}:`))).toEqual([]);
    await runAllCleanups(cleanUps);
    expect(listMembersInRole(await console.until(isHealthy, 180_000), "standby")).toEqual([`${old}:namenode`]);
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
    expect(summarizeFindings(seen).filter((reported) => reported.startsWith("critical"))).toEqual([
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
}
