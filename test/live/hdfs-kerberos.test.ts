import { afterAll, beforeAll, describe, expect, it } from "vitest";
import type { Assessment } from "../../contract/model/assessment";
import { hdfs } from "../../main/engines/hdfs";
import { hdfsKeytab } from "../../tools/lab/clusters/hdfs-kerberos";
import { openLabConsole, summarizeFindings, summarizeRun, type LabConsole } from "../../tools/lab/console";
import { checkLabRequirements, startLab, type Lab } from "../../tools/lab/start-lab";
import { findActiveHost } from "./hdfs/cluster";
import { createCaseRecorder } from "./record-case";

const why = checkLabRequirements("hdfs-kerberos");
const hosts = ["hk1", "hk2"];

describe.skipIf(why !== null)(`HDFS with Kerberos and a sudo login ${why ?? ""}`, { timeout: 300_000 }, () => {
  let lab: Lab;
  let console: LabConsole;
  const recordCase = createCaseRecorder(hdfs, "3.4.3", () => ({ lab, console }));
  const waitForFindings = (...expected: string[]) =>
    console.until((now) => summarizeFindings(now).join() === expected.join());
  const recover = async (action: string, target: string) =>
    expect(summarizeRun(await console.recover(`hdfs/${action}`, target))).toBe("done");
  const runOnBoth = (script: string) => Promise.all(hosts.map((host) => lab.run(host, script)));
  const getTickets = () => runOnBoth(`runuser -u hdfs -- kinit -kt ${hdfsKeytab} hdfs/$(hostname)`);
  const listRoleReasons = ({ members }: Assessment) =>
    members.flatMap(({ role }) => (role.state === "known" ? [] : [role.reason.code]));
  /** Returns the owners and PIDs of a host's jsvc processes, the controller first. */
  const listJsvcProcesses = async (host: string) =>
    (await lab.run(host, "ps -C jsvc -o user=,pid= --sort uid"))
      .trim()
      .split("\n")
      .map((line) => line.split(/ +/));

  beforeAll(async () => {
    lab = await startLab("hdfs-kerberos");
    console = openLabConsole(lab.adminSshConfigPath);
    await console.findAndKeep("hk2", "hdfs");
  }, 900_000);
  afterAll(async () => {
    await console.close();
    await lab.stop();
  });

  it("live: hdfs / kerberos-no-ticket: without a ticket every daemon is found, and the cluster is unknown with the reason", async () => {
    const { members } = console.cluster();
    expect(members.map(({ member, settings }) => `${member} ${settings.account}`).sort()).toEqual([
      "hk1:datanode root",
      "hk1:journalnode hdfs",
      "hk1:namenode hdfs",
      "hk1:zkfc hdfs",
      "hk2:datanode root",
      "hk2:namenode hdfs",
      "hk2:zkfc hdfs",
    ]);
    const seen = await console.until((now) => now.level === "unknown");
    expect(listRoleReasons(seen)).toEqual(Array(5).fill("wire/kerberos-ticket-missing"));
    await recordCase("kerberos-no-ticket", "The web servers require SPNEGO, and no account has a ticket.");
  });

  it("live: hdfs / kerberos-healthy: the SSH user's ticket is used once, and later polls do not need it", async () => {
    await runOnBoth("echo admin | runuser -u admin -- kinit admin");
    await console.restart();
    expect((await waitForFindings()).level).toBe("ok");
    await runOnBoth("runuser -u admin -- kdestroy");
    expect((await waitForFindings()).level).toBe("ok");
  });

  it("live: hdfs / kerberos-keytab: a keytab in the settings replaces the ticket, and a wrong one is named", async () => {
    await console.restart();
    await console.change("hk1:datanode", { keytab: hdfsKeytab });
    await console.change("hk2:datanode", { keytab: "/etc/hostname" });
    const seen = await console.read();
    expect(listRoleReasons(seen).toSorted()).toEqual([
      "wire/kerberos-keytab-refused",
      ...Array(3).fill("wire/kerberos-ticket-missing"),
    ]);
    await console.change("hk2:datanode", { keytab: "" });
  });

  it("live: hdfs / kerberos-failover: with the ticket of hdfs the cluster is healthy, and a failover works", async () => {
    await getTickets();
    await console.restart();
    const from = findActiveHost(await waitForFindings());
    await recordCase("healthy-kerberos", "Nothing; Kerberos with SPNEGO, and DataNodes under jsvc.");
    const to = from === "hk1" ? "hk2" : "hk1";
    await lab.run(from, "runuser -u hdfs -- hdfs dfs -put /etc/services /");
    await recover("failover", `${to}:namenode`);
    expect(findActiveHost(await waitForFindings())).toBe(to);
  });

  it(
    "live: hdfs / kerberos-leader-killed: the standby takes over, and the killed NameNode is started and logged in to again",
    { tags: ["recording"] },
    async () => {
      await getTickets();
      const from = findActiveHost(await waitForFindings());
      await lab.faults.kill(from, "hadoop-hdfs-namenode");
      const seen = await waitForFindings("degraded hdfs/NameNodeStopped");
      expect(findActiveHost(seen)).toBe(from === "hk1" ? "hk2" : "hk1");
      await recordCase("leader-killed-kerberos", "The active NameNode was killed, and the standby took over.");
      await recover("restart-daemon", `${from}:namenode`);
      await waitForFindings();
    },
  );

  it("live: hdfs / kerberos-jsvc-hung: a frozen JVM is killed together with its jsvc controller", async () => {
    await getTickets();
    const before = await listJsvcProcesses("hk2");
    await lab.run("hk2", `kill -STOP ${before[1]?.[1]}`);
    await console.until((now) => summarizeFindings(now).includes("degraded hdfs/DaemonHung"));
    await recordCase(
      "jsvc-hung",
      "The JVM of the DataNode on hk2, which runs under jsvc, was suspended.",
      async () => {},
    );
    await recover("restart-daemon", "hk2:datanode");
    const after = await listJsvcProcesses("hk2");
    expect(after.map(([user]) => user)).toEqual(["root", "hdfs"]);
    expect(after[0]).not.toEqual(before[0]);
    await waitForFindings();
  });
});
