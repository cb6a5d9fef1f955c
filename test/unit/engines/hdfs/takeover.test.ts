import { describe, expect, it } from "vitest";
import type { Assessment } from "../../../../contract/model/assessment";
import { createMessage, type Message } from "../../../../contract/i18n/message";
import { hdfs } from "../../../../main/engines/hdfs";
import type { Reading } from "../../../../main/remote/probe/probe";
import { replayCase, type ResponseModifier } from "../../../../tools/record/case";
import { assessCase, assessMembers } from "../../../../tools/record/evaluate-case";

const seen = (alter: ResponseModifier): Assessment =>
  hdfs.open((opened) => assessCase(opened, "healthy-uneven", alter));
/** Returns the findings and the number of NameNode failures that can be tolerated. */
const summarize = ({ findings, tolerances }: Assessment): readonly unknown[] => [
  ...new Set(findings.map(({ code }) => code)),
  tolerances[0]?.tolerates,
];

describe("fencing", () => {
  const withMethods = (methods: string, more = ""): readonly unknown[] =>
    summarize(
      seen((raw, probe) => (probe === "fencing" ? more + raw.replace("sshfence\nshell(/bin/true)", methods) : raw)),
    );
  const keyGone = "absent /home/hdfs/.ssh/id_ecdsa\n";

  it("with /bin/true is reported as no fencing, unless a working method is tried first", () => {
    expect(withMethods("shell(/bin/true)")).toEqual(["hdfs/NoFencing", 1]);
    expect(withMethods("shell(true)\nsshfence")).toEqual(["hdfs/NoFencing", 1]);
    expect(withMethods("sshfence\nshell(/bin/true)", keyGone)).toEqual(["hdfs/NoFencing", 1]);
    expect(withMethods("shell(/sbin/fence ...)\nshell(/bin/true)")).toEqual([1]);
  });

  it("with only sshfence prevents any failover if its key is missing", () => {
    expect(withMethods("sshfence")).toEqual(["hdfs/FencingNeedsHost", 1]);
    expect(withMethods("sshfence", keyGone)).toEqual(["hdfs/FencingKeyMissing", 0]);
  });
});

describe("losing the active NameNode's entire host", () => {
  const ends = ({ ifGone, ifHostGone }: Assessment): readonly (string | undefined)[] =>
    [ifGone, ifHostGone].map((all) => all.find(({ member }) => member === "h1:namenode")?.outcome.code);

  it("causes no failover if sshfence is the only method, although losing only the process does", () => {
    expect(ends(seen((raw) => raw))).toEqual(["hdfs/gone.heir", "hdfs/gone.heir"]);
    expect(ends(seen((raw) => raw.replace("\nshell(/bin/true)", "")))).toEqual([
      "hdfs/gone.heir",
      "hdfs/gone.no-fencing",
    ]);
  });

  it("causes no failover if ZooKeeper loses its quorum with that host", () => {
    const out = "This ZooKeeper instance is not currently serving requests";
    expect(ends(seen((raw, probe) => (probe === "serves2" ? out : raw)))).toEqual([
      "hdfs/gone.heir",
      "hdfs/gone.no-election",
    ]);
  });
});

it("does not count a standby that has stopped tailing the edit log as a failover candidate", () => {
  const behindFor = (ageMs: number): Assessment =>
    seen((raw, _probe, member) =>
      member === "h1:namenode"
        ? raw.replace(/(LastAppliedOrWrittenTxId\\":\\")\d+/, "$19000")
        : raw.replace(/("MillisSinceLastLoadedEdits" :) \d+/, `$1 ${ageMs}`),
    );
  expect(summarize(behindFor(180_000))).toEqual([1]);
  expect(summarize(behindFor(900_000))).toEqual(["hdfs/StandbyBehind", 0]);
});

it("reports a ZooKeeper lock that is held by a NameNode other than the active one", () => {
  const [first, second] = ["nn1", "nn2"].map((id) => Buffer.from(id).toString("hex"));
  const { consistency } = seen((raw, probe) => (probe.startsWith("lock") ? raw.replace(first!, second!) : raw));
  expect(consistency.witnesses.find(({ claim }) => claim === "hdfs/claim.lock")?.witnesses).toMatchObject([
    { says: { value: "h1:namenode" } },
    { says: { value: "h2:namenode" } },
    { says: { value: "h2:namenode" } },
  ]);
});

it("reports ZooKeeper as down only with proof, not for a slow link or forwarding denied by sshd", () => {
  const failing = (reason: Message, probes = /^serves/): readonly unknown[] =>
    hdfs.open((opened) => {
      const members = replayCase(opened, "healthy-uneven").map((one) => {
        const readings = Object.entries<Reading<unknown>>(one.readings).map(([name, reading]) => [
          name,
          probes.test(name) ? { kind: "failed", reason, evidence: reading.evidence } : reading,
        ]);
        return { ...one, readings: Object.fromEntries(readings) as typeof one.readings };
      });
      return summarize(assessMembers(opened, "changed", members));
    });
  const refused = (problem: string): Message =>
    createMessage("ssh/dial-refused", { node: "h1", target: "h2:2181", problem });
  expect(failing(createMessage("ssh/deadline", { node: "h1", deadlineMs: 2_000 }))).toEqual([1]);
  expect(failing(createMessage("ssh/deadline", { node: "h1", deadlineMs: 2_000 }), /^serves|^zooKeepers/)).toEqual([1]);
  expect(failing(refused("open failed"))).toEqual([1]);
  expect(failing(refused("Connection refused"))).toEqual(["hdfs/ZooKeeperQuorumLost", "hdfs/NoZooKeeper", 0]);
});

it("with Kerberos, fails over with the command-line tool, names the ticket's owner and tests the ticket first", () => {
  const planned = (tool: string) =>
    hdfs.open((opened) => {
      const members = replayCase(opened, "healthy").map((one) => ({
        ...one,
        memberConfig: { ...one.memberConfig, settings: { ...one.memberConfig.settings, kerberos: true, tool } },
      }));
      return opened.recovery.actions
        .find(({ action }) => action === "hdfs/failover")!
        .plan(opened.reading.snapshot(members), "h2:namenode");
    });
  const { steps, warnings } = planned("hdfs");
  expect(steps.map(({ effect }) => effect.kind === "run" && effect.command.argv.slice(2).join(" "))).toEqual([
    "hdfs dfsadmin -fs hdfs://h2:8020 -safemode get",
    "hdfs haadmin -ns lab -failover nn1 nn2",
  ]);
  expect(warnings[0]).toMatchObject({ code: "hdfs/warning.ticket", facts: { account: "hdfs", node: "h2" } });
  expect(planned("").blockers).toMatchObject([{ code: "hdfs/no-tool" }]);
});

describe("without automatic failover", () => {
  const objections = ({ recoveries }: Assessment): readonly string[] | undefined =>
    recoveries.find(({ action }) => action === "hdfs/make-active")?.objections.map(({ code }) => code);

  it("no standby is made active while another NameNode is hung and could resume as active", () => {
    const byHand: ResponseModifier = (raw) =>
      raw.replace('"State" : "active"', '"State" : "standby"').replace(/(failover.enabled\S*)true/, "$1false");
    expect(objections(hdfs.open((opened) => assessCase(opened, "standby-hung", byHand)))).toEqual(["hdfs/may-wake"]);
  });

  it("the active NameNode is not demoted while the standby is hung", () => {
    const byHand: ResponseModifier = (raw) => raw.replace(/(failover.enabled\S*)true/, "$1false");
    const { recoveries } = hdfs.open((opened) => assessCase(opened, "standby-hung", byHand));
    expect(recoveries.find(({ action }) => action === "hdfs/failover")?.objections).toMatchObject([
      { code: "hdfs/may-wake" },
    ]);
  });

  it("no standby is made active while another NameNode is not monitored", () => {
    const alone = hdfs.open((opened) => {
      const members = replayCase(opened, "both-standby").filter(
        ({ memberConfig }) => memberConfig.member !== "h1:namenode",
      );
      return assessMembers(opened, "changed", members);
    });
    expect(objections(alone)).toEqual(["hdfs/not-all-seen"]);
  });
});

describe("the active NameNode as reported by the DataNodes", () => {
  const describeOutput = ({ consistency }: Assessment): readonly unknown[] | undefined =>
    consistency.witnesses[0]?.witnesses.flatMap(({ member, says }) =>
      member === "h3:datanode" && says.state === "known" ? [says.value] : [],
    );

  it("is the one that responds to them, not one that was active at their last contact", () => {
    expect(describeOutput(hdfs.open((opened) => assessCase(opened, "split-view")))).toEqual(["h2:namenode"]);
  });

  it("is recognized when they connect to a separate service port", () => {
    const atServicePort = seen((raw, probe) => (probe === "dataNode" ? raw.replaceAll(":8020", ":8022") : raw));
    expect(describeOutput(atServicePort)).toEqual(["h1:namenode"]);
  });
});

it("reports a standby's takeover as unknown if the SSH user cannot read its configuration", () => {
  const { tolerances, ifGone } = seen((raw, probe) => (probe === "fencing" ? "closed\n" : raw));
  expect(tolerances[0]).toMatchObject({ has: null, tolerates: null });
  expect(ifGone.filter(({ member, level }) => member.endsWith(":namenode") && level === "critical")).toEqual([]);
});
