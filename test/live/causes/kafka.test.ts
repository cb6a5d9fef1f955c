import { beforeAll, describe, expect, it } from "vitest";
import { openLabConsole, runAllCleanups } from "../../../tools/lab/console";
import { checkLabRequirements, startLab } from "../../../tools/lab/start-lab";
import { shareCluster } from "../between-scenarios";
import { awaitCause } from "./await-cause";
import { awaitService, listSuggestions, measureRoomKib, rereadDisks, runRepair } from "./repairs";

const why = checkLabRequirements();
const bin = "/opt/kafka/bin";

describe.skipIf(why !== null)(`Causes in Kafka ${why ?? ""}`, () => {
  let lab, app;
  const cleanUps = [];

  async function restartAfter(host, script, undo = "") {
    cleanUps.push(() => lab.run(host, `${undo}\nsystemctl restart kafka`));
    await lab.run(host, `systemctl stop kafka\n${script}\nsystemctl start kafka`);
  }

  async function runUnit(host, unit, command) {
    cleanUps.push(() => lab.attempt(host, `systemctl kill -s KILL ${unit}`));
    await lab.run(host, `systemd-run -q --collect --unit ${unit} sh -c 'exec ${command}'`);
  }

  shareCluster({
    start: async () => {
      lab = await startLab("kafka");
      app = openLabConsole(lab.adminSshConfigPath);
      return { lab, console: app };
    },
    heal: async () => {
      await runAllCleanups(cleanUps);
      await awaitService(app, 180_000);
    },
  });
  beforeAll(() => app.findAndKeep("k1", "kafka"));

  it("the topic that fills a disk is named, with a retention command that Kafka accepts", async () => {
    const roomKib = await measureRoomKib(lab, "k1", "/var/lib/kafka", 0.97);
    const ballast = "$(ls -d /var/lib/kafka/*/orders-0)/ballast";
    cleanUps.push(() => lab.run("k1", `rm ${ballast}`).then(() => rereadDisks(app)));
    await lab.run("k1", `fallocate -l ${roomKib}k ${ballast}`);
    await rereadDisks(app);
    const shown = await awaitCause(app, "kafka/cause.topic-large");
    expect(shown.cause).toContain("the topic orders");
    await runRepair(lab, shown);
  });

  it("a follower that cannot reach the leaders' port is found", async () => {
    cleanUps.push(() => lab.faults.healPartitions());
    await lab.faults.partition(["k3"], ["k1", "k2"]);
    await runUnit(
      "k2",
      "writer",
      `${bin}/kafka-producer-perf-test.sh --topic orders --num-records 100000 --record-size 9000 --throughput 10 --producer-props bootstrap.servers=k1:9092 acks=1`,
    );
    expect((await awaitCause(app, "investigate/link.unanswered")).cause).toContain(":9092");
  });

  it("a broker that cannot reach the controllers is found", async () => {
    cleanUps.push(() => lab.faults.healPorts("k2"));
    await lab.faults.cutPort("k2", 9093);
    expect((await awaitCause(app, "investigate/link.unanswered")).cause).toContain(":9093");
  });

  it("files that belong to root get a chown", async () => {
    await restartAfter("k3", "chown -R root: /var/lib/kafka/a", "chown -R kafka: /var/lib/kafka");
    expect((await awaitCause(app, "investigate/own-path-denied")).commands).toEqual([
      { node: "k3", text: "chown -R kafka: /var/lib/kafka/a" },
    ]);
    const { objections } = (await app.read()).recoveries.find(({ action }) => action === "kafka/elect-preferred");
    expect(objections.map(({ code }) => code)).not.toContain("kafka/all-preferred");
  });

  it("lost+found in a log directory gets the command that removes it", async () => {
    await restartAfter("k3", "mkdir /var/lib/kafka/b/lost+found");
    await runRepair(lab, await awaitCause(app, "kafka/cause.foreign-directory"));
  });

  it("the program that has taken a broker's port is named", async () => {
    const squat = `systemd-run -q --collect --unit squatter nc -lk ${lab.host("k3").address} 9092`;
    await restartAfter("k3", squat, "systemctl stop squatter");
    expect((await awaitCause(app, "kafka/cause.port-taken", 120_000)).cause).toMatch(/port 9092, because nc \(PID \d+/);
  });

  it("tells three failed starts apart, and names the file that was edited", async () => {
    const [settings, unit] = ["/opt/kafka/config/server.properties", "/etc/systemd/system/kafka.service"];
    const restore = `cp -p /root/server.properties ${settings}; cp -p /root/kafka.service ${unit}; systemctl daemon-reload`;
    const startAfter = (script) =>
      lab.run("k3", `${restore}; ${script}; systemctl daemon-reload; systemctl restart kafka`);
    await restartAfter("k3", `cp -p ${settings} ${unit} /root; sed -i s/^node.id=3/node.id=7/ ${settings}`, restore);
    expect((await awaitCause(app, "kafka/log.id-mismatch")).quotes.join()).toContain("7");

    await startAfter(`echo metric.reporters=com.example.Reporter >>${settings}`);
    const unknown = await awaitCause(app, "investigate/java-failure");
    expect(unknown.cause).toContain("com.example.Reporter");
    expect(unknown.repair).toContain("server.properties");

    await startAfter(`sed -i s/-Xms32m/-Xms1g/ ${unit}`);
    expect((await awaitCause(app, "kafka/log.java-option")).repair).toContain(unit);
  });

  it("reports both IDs for a broker formatted for another cluster", async () => {
    const edit = (from, to) => `sed -i s/^cluster.id=${from}/cluster.id=${to}/ /var/lib/kafka/*/meta.properties`;
    await restartAfter("k3", edit("ZXZl", "AAAA"), edit("AAAA", "ZXZl"));
    expect((await awaitCause(app, "kafka/cause.other-cluster", 120_000)).cause).toMatch(/AAAA.* have ZXZl/);
    expect(await listSuggestions(app)).not.toContain("kafka/restart-server");
  });

  it("a blocked consumer is named, and no broker is marked", async () => {
    // Nothing reads the pipe, so the consumer blocks once it is full.
    await runUnit(
      "k3",
      "consumer",
      `${bin}/kafka-console-consumer.sh --bootstrap-server k1:9092 --topic payments --group billing --command-property client.id=billing-3 --command-property group.protocol=consumer --command-property auto.commit.interval.ms=500 --command-property max.poll.interval.ms=3600000 | sleep 600`,
    );
    await runUnit(
      "k2",
      "producer",
      `${bin}/kafka-producer-perf-test.sh --topic payments --num-records 100000 --record-size 200 --throughput 30 --producer-props bootstrap.servers=k1:9092`,
    );
    const shown = await awaitCause(app, "kafka/cause.consumer-stuck", 240_000);
    expect(shown.cause).toContain(`billing-3 on ${lab.host("k3").address}`);
    const { findings } = await app.read();
    expect(findings.find(({ code }) => code === "kafka/GroupStandsStill").subject.member).toBe("");
  });
});
