import { execFileSync } from "node:child_process";
import { chmodSync, mkdirSync, mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { describe, expect, it, onTestFinished } from "vitest";
import { hdfs } from "../../../../main/engines/hdfs";
import { createHdfsProbes } from "../../../../main/engines/hdfs/reading/probes";
import { parseJsvcLiveness } from "../../../../main/engines/shared/hadoop/jsvc";
import { yarn } from "../../../../main/engines/yarn";
import { replayCase } from "../../../../tools/record/case";
import { editCase, listBlockerCodes, listFindingLevels, type UntypedValue } from "../../../support/field-cases";

const hide = (raw: string, name: string) => raw.replaceAll(`"${name}" :`, `"Hidden${name}" :`);
const listWarningCodes = (plan: UntypedValue) => plan.warnings.map(({ code }: UntypedValue) => code);

describe("Hadoop 2", () => {
  it("tolerates no DataNode failure while blocks are under-replicated, because they may have one replica", () => {
    const assess = (change: (raw: string) => string) =>
      editCase(hdfs, "healthy", (raw) => change(raw.replace(/("UnderReplicatedBlocks" : )0/g, "$15"))).assess();
    expect(assess((raw) => raw).tolerances[2]?.tolerates).toBe(1);
    const old = assess((raw) => hide(raw, "HighestPriorityLowRedundancyReplicatedBlocks"));
    expect(old.tolerances[2]?.tolerates).toBe(0);
  });

  it("reports an unmonitored NameNode from the host names that a DataNode of 2.7 lists", () => {
    const { findings } = editCase(hdfs, "healthy", (raw) => hide(raw, "BPServiceActorInfo"))
      .keep(/^(?!h2:(namenode|zkfc))/)
      .assess();
    expect(findings.map(({ code, facts }) => [code, facts["name"]])).toContainEqual(["hdfs/DaemonNotFound", "h2"]);
  });

  it.each([
    ["2.7.7", ["hdfs/step.startBalancer"]],
    ["2.8.5", ["hdfs/step.bandwidth", "hdfs/step.startBalancer"]],
  ])("verifies the balancer's bandwidth only if the DataNodes can report it: %s", (version, titles) => {
    const { steps } = editCase(hdfs, "healthy-uneven", (raw) => raw.replaceAll("3.4.3", version)).plan(
      "hdfs/start-balancer",
      "10 MiB/s",
    );
    expect(steps.map(({ title }: UntypedValue) => title.code)).toEqual(titles);
    expect(JSON.stringify(steps)).toContain("setBalancerBandwidth");
  });

  it("lists the inactive NodeManagers of 2.7, which does not know the state SHUTDOWN", () => {
    const lost = { nodes: { node: [{ state: "LOST", id: "y4:8041", nodeHostName: "y4" }] } };
    const seen = editCase(yarn, "healthy")
      .answer(/resourcemanager/, "gone", "HTTP/1.1 400 Bad Request\n\n")
      .answer(/resourcemanager/, "goneWithoutShutdown", `HTTP/1.1 200 OK\n\n${JSON.stringify(lost)}`)
      .assess();
    expect(listFindingLevels(seen)).toEqual(["degraded yarn/NodeManagerLost"]);
  });

  it.each([
    ["2.7.7", ["yarn/no-graceful-decommission"]],
    ["2.8.5", ["yarn/no-graceful-decommission"]],
    ["2.9.2", []],
  ])("decommissions a NodeManager only if its containers get time to finish: %s", (version, blockers) => {
    const seen = editCase(yarn, "healthy", (raw) => raw.replaceAll("3.4.3", version)).assess();
    expect(listBlockerCodes(seen, "yarn/empty-nodemanager", "y3:nodemanager")).toEqual(blockers);
  });
});

describe("a NodeManager that the ResourceManager still lists as running", () => {
  it("counts once after it has returned on another port", () => {
    expect(editCase(yarn, "nodemanager-moved-hadoop-2").assess().tolerances[1]).toMatchObject({ has: 2, tolerates: 1 });
  });

  it("does not count after it was killed, so the last one is not decommissioned", () => {
    const seen = editCase(yarn, "nodemanager-killed-hadoop-2").assess();
    expect(seen.tolerances[1]).toMatchObject({ has: 1, tolerates: 0 });
    expect(listBlockerCodes(seen, "yarn/empty-nodemanager", "ho1:nodemanager")).toEqual(["yarn/nowhere-else"]);
  });
});

describe("three NameNodes", () => {
  it("warn that a restart leaves no standby if the third is an observer", () => {
    const plan = editCase(hdfs, "healthy-observer").plan("hdfs/restart-daemon", "hf2:namenode");
    expect(listWarningCodes(plan)).toEqual(["hdfs/warning.no-standby"]);
  });

  it("are not failed over while the third has no failover controller", () => {
    const seen = editCase(hdfs, "healthy-observer").assess();
    expect(listBlockerCodes(seen, "hdfs/failover", "hf2:namenode")).toEqual(["hdfs/needs-every-controller"]);
  });

  it("need a failover controller beside the third only if it is a standby", () => {
    const asStandby = editCase(hdfs, "healthy-observer", (raw) => raw.replaceAll('"observer"', '"standby"'));
    expect(listFindingLevels(asStandby.assess())).toContain("unknown hdfs/DaemonNotFound");
    expect(listFindingLevels(editCase(hdfs, "healthy-observer").assess())).toEqual([]);
  });
});

it("starts a hand-started NameNode with Kerberos without testing a ticket, which would need that NameNode", () => {
  const { steps } = editCase(hdfs, "healthy-single")
    .set(/./, { kerberos: true })
    .kill(/:namenode/)
    .plan("hdfs/restart-daemon", "hs1:namenode");
  expect(steps.map(({ title }: UntypedValue) => title.code)).toEqual(["hdfs/step.start"]);
});

it("does not take a name directory for empty if its subdirectory is closed to the SSH user", () => {
  const directory = mkdtempSync(join(tmpdir(), "evenkeel-name-"));
  onTestFinished(() => {
    chmodSync(join(directory, "current"), 0o700);
    rmSync(directory, { recursive: true });
  });
  chmodSync(directory, 0o755);
  const members: UntypedValue = hdfs.open((opened) => replayCase(opened, "healthy-single"));
  const { memberConfig } = members.find((one: UntypedValue) => one.memberConfig.member === "hs1:namenode");
  const { image }: UntypedValue = createHdfsProbes({
    ...memberConfig,
    settings: { ...memberConfig.settings, nameDirectories: directory },
  });
  const asOrdinaryUser = process.getuid?.() === 0 ? { uid: 65534, gid: 65534 } : {};
  const read = () =>
    execFileSync("/bin/sh", ["-c", image.ask.script], { encoding: "utf8", cwd: "/", ...asOrdinaryUser });
  const before = read();
  mkdirSync(join(directory, "current"), { mode: 0 });
  expect([before, read()]).toEqual(["empty\n", "closed\n"]);
});

describe("a DataNode under jsvc", () => {
  const row = (pid: number, state: string, parentPid: number, startTicks: number) =>
    `process ${pid} (jsvc) ${state} ${parentPid} ${"0 ".repeat(17)}${startTicks} 0\n`;
  const [controller, jvm, uptime] = [row(99, "S", 1, 1000), row(100, "T", 99, 9000), "uptime 100.00 100.00\n"];

  it.each([
    ["first", controller + jvm],
    ["last", jvm + controller],
  ])("has the PID of its controller and the state of its JVM, with the controller listed %s", (_, rows) => {
    expect(parseJsvcLiveness(rows + uptime)).toEqual({
      kind: "running",
      pid: 99,
      isStopped: true,
      ageMs: 10_000,
      bootAgeMs: 100_000,
    });
  });

  it("counts as running while only the controller is left, because that starts another JVM", () => {
    expect(parseJsvcLiveness(controller + uptime)).toMatchObject({ kind: "running", pid: 99 });
    expect(parseJsvcLiveness(uptime)).toEqual({ kind: "not-running" });
  });
});
