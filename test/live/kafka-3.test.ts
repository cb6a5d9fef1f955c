import { afterAll, afterEach, beforeAll, describe, expect, it } from "vitest";
import { kafka } from "../../main/engine/kafka";
import { offered } from "../engine/altered";
import { startLab, whyNoLab, type Lab } from "../lab/start-lab";
import { mendAll, openConsole, outcome, verdict, type Console } from "./console";
import { factsOf, has, isServed, kafkaAdmin, leader } from "./kafka-admin";
import { recordCaseOf } from "./record-case";

const why = whyNoLab("kafka-combined");
let lab: Lab;
let console: Console;
const mend: (() => Promise<unknown>)[] = [];
const recordCase = recordCaseOf(kafka, "3.9.2", () => ({ lab, console }));

function onLab(name: string, host: string): void {
  beforeAll(async () => {
    lab = await startLab(name);
    console = openConsole(lab.sshConfigPath);
    const { clusters } = await console.discover(host);
    await console.keep(
      clusters.find(({ engine }) => engine === "kafka")!,
      "kafka",
    );
    // The first time Kafka is fetched and laid out.
  }, 900_000);
  afterEach(async () => {
    await mendAll(mend);
    await console.until(isServed, 120_000);
  });
  afterAll(async () => {
    await console.close();
    await lab.stop();
  });
}

describe.skipIf(why !== null)(`Kafka 3.9, broker and controller in one process, on the lab ${why ?? ""}`, () => {
  onLab("kafka-combined", "m2");
  const { assignments, createTopic, said, listed } = kafkaAdmin(() => lab, "m3");

  it("live: kafka / combined: three servers of 3.9 that are broker and controller are found and healthy; the rack with two of them may not fail", async () => {
    const seen = await console.until((now) => verdict(now).length === 0);
    expect(seen.members.map(({ member }) => member)).toEqual(["m1", "m2", "m3"]);
    expect(seen.tolerances.map(({ tolerates }) => tolerates)).toEqual([1, 1, 1, 0]);
    await recordCase("healthy-combined", "Nothing; each server is broker and controller.");
  });

  it("live: kafka / racks: a topic with both copies in one rack and unclean elections is named, and spread over the racks", async () => {
    mend.push(() => said("topics", "--delete --topic clicks"));
    await createTopic("clicks", [1, 2], { "unclean.leader.election.enable": "true" });
    // Settings are read twice a minute, and at once where the cluster is kept anew.
    await console.change("m1", {});
    await console.until(has("watch kafka/PartitionsShareRack", "watch kafka/UncleanElectionAllowed"));
    await recordCase("one-rack", "A topic was made with both replicas in one rack, and with unclean elections.");
    expect(outcome(await console.recover("kafka/spread-partitions", "all"))).toBe("done");
    expect((await assignments()).find(({ topic }) => topic === "clicks")?.replicas).toContain(3);
  });

  it("live: kafka / only-copy-killed: what was foretold of a server's end comes true, and nothing but its start is offered", async () => {
    mend.push(() => said("topics", "--delete --topic drafts"));
    await createTopic("drafts", [1]);
    await console.until(({ ifGone }) =>
      ifGone.some((one) => one.member === "m1" && one.outcome.facts["topics"] === "drafts"),
    );
    await lab.faults.kill("m1", "kafka");
    mend.push(() => lab.faults.revive("m1", "kafka"));
    const seen = await console.until(has("critical kafka/PartitionsOffline"));
    expect(factsOf(seen, "HasLastCopies")).toEqual({
      member: "m1",
      partitions: "drafts-0",
      count: await listed("unavailable"),
    });
    expect(offered(seen).filter((one) => /restart|unclean/.test(one))).toEqual(["kafka/restart-server m1"]);
    expect(outcome(await console.recover("kafka/restart-server", "m1"))).toBe("done");
  }, 240_000);

  it("live: kafka / clock-skew: a host whose clock is off is named, the cluster is not", async () => {
    mend.push(
      () => console.change("m1", {}),
      () => lab.faults.restoreClock("m1"),
    );
    await lab.faults.skewClock("m1", 120);
    await console.change("m1", {});
    const seen = await console.until((now) => now.unknowns === 0 && has("degraded linux/ClockOff")(now));
    expect(verdict(seen).filter((one) => !one.startsWith("watch "))).toEqual(["degraded linux/ClockOff"]);
  });

  it("live: kafka / restart-storm: a server that ends again and again is named", async () => {
    const one = leader(await console.read()) === "m1" ? "m2" : "m1";
    mend.push(() => lab.faults.revive(one, "kafka"));
    await lab.faults.crash(one, "kafka", 0.01);
    const seen = await console.until(async (now) => {
      if (has("degraded kafka/KeepsRestarting")(now)) return true;
      await lab.attempt(one, "systemctl kill -s KILL kafka; sleep 0.5");
      return false;
    });
    expect(seen.level).toBe("degraded");
  });
});

describe.skipIf(why !== null)(`Kafka 3.9 with ZooKeeper on the lab ${why ?? ""}`, () => {
  onLab("kafka-zookeeper", "w2");

  it("live: kafka / with-zookeeper: it is named as such; a dead controller is told with the replicas that are missing, and nothing is offered", async () => {
    const well = await console.until(isServed);
    expect([verdict(well), well.members.length]).toEqual([["watch kafka/RunsWithZooKeeper"], 3]);
    await recordCase("with-zookeeper", "Nothing; the cluster keeps its metadata in ZooKeeper.");
    const old = leader(well);
    await lab.faults.kill(old, "kafka");
    mend.push(() => lab.faults.revive(old, "kafka"));
    const seen = await console.until(has("degraded kafka/ServerStopped", "degraded kafka/PartitionsLackReplicas"));
    expect([old, ""]).not.toContain(leader(seen));
    expect(offered(seen)).toEqual([]);
  });
});
