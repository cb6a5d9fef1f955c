import { describe, expect, it } from "vitest";
import { hdfs } from "../../../../main/engines/hdfs";
import { replayCase, type ResponseModifier } from "../../../../tools/record/case";
import { assessCase } from "../../../../tools/record/evaluate-case";

/** h1 ran the active NameNode and has lost power. h2 has sshfence as its only fencing method. */
const recording = "host-lost";

const objections = (alter: ResponseModifier, name = recording): readonly string[] => {
  const { recoveries } = hdfs.open((opened) => assessCase(opened, name, alter));
  const offer = recoveries.find(({ action }) => action === "hdfs/take-over")!;
  return [...offer.objections, ...offer.targets.flatMap((one) => one.objections)].map(({ code }) => code);
};
const planned = (alter: ResponseModifier) =>
  hdfs.open((opened) =>
    opened.recovery.actions
      .find(({ action }) => action === "hdfs/take-over")!
      .plan(opened.reading.snapshot(replayCase(opened, recording, alter)), "h2:namenode"),
  );
/** Sets the seconds since a DataNode last had a response from the NameNode on `host`. */
const withLastContact = (raw: string, host: string, seconds: number): string =>
  raw.replace(new RegExp(`(${host}:8020.*?LastHeartbeatResponseTime\\W+)\\d+`), `$1${seconds}`);

describe("a takeover from a NameNode whose host is unreachable", () => {
  it("stops the failover controller, removes the lost NameNode's record from ZooKeeper, and starts the controller again", () => {
    expect(objections((raw) => raw)).toEqual([]);
    expect(
      planned((raw) => raw).steps.map(({ effect }) => effect.kind === "run" && effect.command.argv.join(" ")),
    ).toEqual([
      expect.stringContaining("stop hadoop-hdfs-zkfc"),
      expect.stringContaining("hdfs zkfc -formatZK -force"),
      expect.stringContaining("start hadoop-hdfs-zkfc"),
    ]);
  });

  it("is a single call if automatic failover is disabled", () => {
    const byHand: ResponseModifier = (raw) => raw.replace(/(failover.enabled\S*)true/, "$1false");
    expect(objections(byHand)).toEqual([]);
    expect(planned(byHand).steps).toMatchObject([{ node: "h2", effect: { method: "transitionToActive" } }]);
  });

  it("is not offered if this computer is partitioned off, alone or with a minority of DataNodes", () => {
    for (const name of ["one-node-silent", "majority-partition"])
      expect(objections((raw) => raw, name)).toEqual(["hdfs/none-lost"]);
  });

  it("is not offered if any DataNode still reaches that NameNode, or if a DataNode reaches neither NameNode", () => {
    const onThird =
      (host: string, seconds: number): ResponseModifier =>
      (raw, _probe, member) =>
        member === "h3:datanode" ? withLastContact(raw, host, seconds) : raw;
    expect(objections(onThird("h1", 2))).toEqual(["hdfs/none-lost"]);
    expect(objections(onThird("h2", 60))).toEqual(["hdfs/none-lost"]);
  });

  it("is not offered while that NameNode holds the lock or the lock is unreadable", () => {
    const lock =
      (answer: string): ResponseModifier =>
      (raw, probe) =>
        probe.startsWith("lock") ? answer : raw;
    expect(objections(lock('{"error":0,"data":"0a036c616212036e6e311a02683120d43e28d33e"}'))).toEqual([
      "hdfs/holds-lock",
    ]);
    expect(objections(lock('{"error":-102}'))).toEqual(["hdfs/lock-unread"]);
  });

  it("waits for a failover controller that has another fencing method to try it first", () => {
    const after =
      (seconds: number): ResponseModifier =>
      (raw) =>
        withLastContact(raw, "h1", seconds).replace("sshfence</value>", "sshfence\nshell(/sbin/fence)</value>");
    expect([objections(after(60)), objections(after(150))]).toEqual([["hdfs/may-yet-fence"], []]);
  });
});
