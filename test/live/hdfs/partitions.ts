import { expect, it } from "vitest";
import { summarizeRun, summarizeFindings } from "../../../tools/lab/console";
import {
  lab,
  console,
  cleanUps,
  has,
  listMembersInRole,
  findActiveHost,
  waitForHealthyActive,
  otherThan,
  recordCase,
  kill,
} from "./cluster";

export function definePartitionsScenarios(): void {
  it(
    "live: hdfs / minority-partition: an isolated host's DataNode and JournalNode do not count as available, and HDFS is not reported as down",
    { tags: ["recording"] },
    async () => {
      await lab.faults.partition(["h3"], ["h1", "h2"]);
      cleanUps.push(() => lab.faults.healPartitions());
      const seen = await console.until(
        (now) => has("degraded hdfs/DataNodeDead")(now) && has("watch hdfs/JournalNodesSkipped")(now),
      );
      expect(summarizeFindings(seen).filter((reported) => reported.startsWith("critical"))).toEqual([]);
      expect(seen.tolerances[1]).toMatchObject({ needs: 2, has: 2, tolerates: 0 });
      await recordCase("minority-partition", "The host without a NameNode was cut off from the two others.");
    },
  );

  it(
    "live: hdfs / majority-partition: if Evenkeel reaches neither NameNode, it reports the state as unknown and offers no recovery",
    { tags: ["recording"] },
    async () => {
      await lab.faults.partition(["desktop", "h3"], ["h1", "h2"]);
      cleanUps.push(() => lab.faults.healPartitions());
      const seen = await console.until(has("unknown hdfs/NoActiveNameNode"));
      expect(summarizeFindings(seen).filter((reported) => !reported.startsWith("unknown"))).toEqual([]);
      expect(await console.plan("hdfs/restart-daemon", "h1:namenode")).toMatchObject({ state: "refused" });
      await recordCase("majority-partition", "The desktop and one host were cut off from both NameNodes.");
    },
  );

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

  it(
    "live: hdfs / quorum-lost: writes fail without a JournalNode majority; recoveries start the JournalNodes, then the NameNodes that exited",
    { tags: ["recording"] },
    async () => {
      for (const host of ["h2", "h3"]) await kill(host, "journalnode");
      for (const host of ["h1", "h2"])
        cleanUps.push(() =>
          lab.attempt(host, "systemctl reset-failed hadoop-hdfs-namenode; systemctl start hadoop-hdfs-namenode"),
        );
      // An idle NameNode notices the loss only at its next edit log roll, so force an edit. The request itself fails.
      for (const host of ["h1", "h2"])
        await lab.attempt(
          "h3",
          `curl -s -m 3 -X PUT 'http://${host}:9870/webhdfs/v1/no-quorum?op=MKDIRS&user.name=hdfs'`,
        );
      // The standby also exits when it tries to take over. A plan made before then would correctly be refused at
      // approval.
      const seen = await console.until(
        (now) => has("critical hdfs/JournalQuorumLost")(now) && listMembersInRole(now, "stopped").length === 4,
        180_000,
      );
      expect(summarizeFindings(seen).filter((reported) => reported.startsWith("critical"))).toEqual([
        "critical hdfs/JournalQuorumLost",
      ]);
      await recordCase("quorum-lost", "Two of three JournalNodes were killed, and the active NameNode ended itself.");
      for (const host of ["h2", "h3"])
        expect(summarizeRun(await console.recover("hdfs/restart-daemon", `${host}:journalnode`))).toBe("done");
      expect(summarizeRun(await console.recover("hdfs/restart-daemon", "h1:namenode"))).toBe("done");
      await console.until((now) => findActiveHost(now) === "h1");
      expect(summarizeRun(await console.recover("hdfs/restart-daemon", "h2:namenode"))).toBe("done");
    },
  );

  it(
    "live: hdfs / disk-full: a NameNode with a full disk fails over, and does not count as a standby until space is freed",
    { tags: ["recording"] },
    async () => {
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
    },
  );
}
