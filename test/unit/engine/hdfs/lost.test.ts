import { describe, expect, it } from "vitest";
import { hdfs } from "../../../../main/engine/hdfs";
import { replay, type Alter } from "../../../../tools/record/case";
import { assessCase } from "../../../../tools/record/judged";

/** h1 had the active NameNode and is without power; h2 fences by sshfence alone. */
const recording = "host-lost";

const objections = (alter: Alter, name = recording): readonly string[] => {
  const { recoveries } = hdfs.open((opened) => assessCase(opened, name, alter));
  const offer = recoveries.find(({ action }) => action === "hdfs/take-over")!;
  return [...offer.objections, ...offer.targets.flatMap((one) => one.objections)].map(({ code }) => code);
};
const planned = (alter: Alter) =>
  hdfs.open((opened) =>
    opened.recoveries
      .find(({ action }) => action === "hdfs/take-over")!
      .plan(opened.snapshot(replay(opened, recording, alter)), "h2:namenode"),
  );
/** Seconds since a DataNode had an answer from the NameNode of a host. */
const heard = (raw: string, host: string, seconds: number): string =>
  raw.replace(new RegExp(`(${host}:8020.*?LastHeartbeatResponseTime\\W+)\\d+`), `$1${seconds}`);

describe("a takeover from a NameNode whose host is not reached", () => {
  it("stops the failover controller, has ZooKeeper forget the lost one, and starts it again", () => {
    expect(objections((raw) => raw)).toEqual([]);
    expect(
      planned((raw) => raw).steps.map(({ effect }) => effect.kind === "run" && effect.command.argv.join(" ")),
    ).toEqual([
      expect.stringContaining("stop hadoop-hdfs-zkfc"),
      expect.stringContaining("hdfs zkfc -formatZK -force"),
      expect.stringContaining("start hadoop-hdfs-zkfc"),
    ]);
  });

  it("is one call where there is no automatic failover", () => {
    const byHand: Alter = (raw) => raw.replace(/(failover.enabled\S*)true/, "$1false");
    expect(objections(byHand)).toEqual([]);
    expect(planned(byHand).steps).toMatchObject([{ node: "h2", effect: { method: "transitionToActive" } }]);
  });

  it("is not offered where this desktop alone is cut off, or with the few DataNodes that it reaches", () => {
    for (const name of ["one-node-silent", "majority-partition"])
      expect(objections((raw) => raw, name)).toEqual(["hdfs/none-lost"]);
  });

  it("is not offered while one DataNode hears from it, nor on the word of those that hear from nobody", () => {
    const onThird =
      (host: string, seconds: number): Alter =>
      (raw, _probe, member) =>
        member === "h3:datanode" ? heard(raw, host, seconds) : raw;
    expect(objections(onThird("h1", 2))).toEqual(["hdfs/none-lost"]);
    expect(objections(onThird("h2", 60))).toEqual(["hdfs/none-lost"]);
  });

  it("is not offered while it holds the lock, or the lock cannot be read", () => {
    const lock =
      (answer: string): Alter =>
      (raw, probe) =>
        probe.startsWith("lock") ? answer : raw;
    expect(objections(lock('{"error":0,"data":"0a036c616212036e6e311a02683120d43e28d33e"}'))).toEqual([
      "hdfs/holds-lock",
    ]);
    expect(objections(lock('{"error":-102}'))).toEqual(["hdfs/lock-unread"]);
  });

  it("leaves a failover controller that has another way to fence its time", () => {
    const after =
      (seconds: number): Alter =>
      (raw) =>
        heard(raw, "h1", seconds).replace("sshfence</value>", "sshfence\nshell(/sbin/fence)</value>");
    expect([objections(after(60)), objections(after(150))]).toEqual([["hdfs/may-yet-fence"], []]);
  });
});
