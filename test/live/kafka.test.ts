import { setTimeout as pause } from "node:timers/promises";
import { isDeepStrictEqual } from "node:util";
import { describe, expect, it } from "vitest";
import type { Assessment } from "../../contract/model/assessment";
import { kafka } from "../../main/engines/kafka";
import { brokerResourceType } from "../../main/engines/kafka/reading/parsers";
import { waitForOutput } from "../../tools/lab/clusters/cluster-recipe";
import { kafkaPassword } from "../../tools/lab/clusters/kafka";
import { startLab, checkLabRequirements, type Lab } from "../../tools/lab/start-lab";
import { shareCluster } from "./between-scenarios";
import {
  runAllCleanups,
  openLabConsole,
  summarizeRun,
  summarizeFindings,
  type LabConsole,
} from "../../tools/lab/console";
import {
  getFindingParams,
  hasFindings,
  hasOnlyWatchFindings,
  countReplicasByBroker,
  createKafkaAdmin,
  findActiveController,
} from "./kafka-admin";
import { createKafkaProducer } from "./kafka-producer";
import { createCaseRecorder } from "./record-case";
import { expectNoTracesOn } from "./traces/traces";
import { awaitCause } from "./causes/await-cause";

const why = checkLabRequirements("kafka");

describe.skipIf(why !== null)(`Kafka on the lab ${why ?? ""}`, () => {
  let lab: Lab;
  let console: LabConsole;
  const cleanUps: (() => Promise<unknown>)[] = [];

  shareCluster({
    start: async () => {
      lab = await startLab("kafka");
      console = openLabConsole(lab.sshConfigPath, kafkaPassword);
      return { lab, console };
    },
    heal: async () => {
      await runAllCleanups(cleanUps);
      if (console.hasCluster()) await console.until(hasOnlyWatchFindings, 120_000);
    },
  });

  const { askOf, assignments, createTopic, endOf, said, listed } = createKafkaAdmin(() => lab, "k3");
  const recordCase = createCaseRecorder(kafka, "4.4.0", () => ({ lab, console }));

  it("live: kafka / A: finds all brokers and controllers from one broker", async () => {
    const found = await console.discover("k2");
    expect(found.problems).toEqual([]);
    expect((await console.discover("q1")).problems.map(({ code }) => code)).toEqual(["kafka/begin-at-a-broker"]);
    const [cluster] = found.clusters;
    expect(cluster?.members.map(({ member }) => member)).toEqual(["k1", "k2", "k3", "q1", "q2", "q3"]);
    expect(cluster?.members[0]?.settings).toMatchObject({ port: 9092, nodeId: 1, control: "systemd:kafka.service" });
    await console.keep(cluster!, "kafka");
  });

  it("live: kafka / B: a healthy cluster has no findings", async () => {
    const seen = await console.until((now) => summarizeFindings(now).length === 0);
    expect([seen.level, seen.unknowns]).toEqual(["ok", 0]);
    await recordCase("healthy", "Nothing; looked at twice.");
  });

  it("live: kafka / C: shows how leaders, replicas, data and traffic are spread over brokers, disks and racks", async () => {
    const { balances } = await console.until(hasOnlyWatchFindings);
    expect(balances.map((one) => `${one.measure} ${one.shares.length} ${one.verdict}`)).toEqual(
      [
        "leaders 3 balanced",
        "replicas 3 balanced",
        "bytes 3 no-goal",
        "messages 3 no-goal",
        "directories 6 no-goal",
        "directory-replicas 6 no-goal",
        "rack-leaders 3 no-goal",
        "rack-replicas 3 no-goal",
        "rack-bytes 3 no-goal",
        "rack-messages 3 no-goal",
      ].map((one) => `kafka/balance.${one}`),
    );
  });

  it("live: kafka / D: all controllers report the same leader and epoch as `kafka-metadata-quorum`", async () => {
    const seen = await console.until(hasOnlyWatchFindings);
    expect(seen.consistency.witnesses.map((one) => one.verdict)).toEqual(["holds", "holds", "holds"]);
    expect(await said("metadata-quorum", "describe --status")).toMatch(
      new RegExp(`LeaderId:\\s+10${findActiveController(seen).slice(1)}\\n`),
    );
  });

  it("live: kafka / E: one controller, one broker and one rack may fail", async () => {
    const { tolerances } = await console.until(hasOnlyWatchFindings);
    expect(tolerances.map(({ needs, has: sync, tolerates }) => [needs, sync, tolerates])).toEqual([
      [2, 3, 1],
      [2, 3, 1],
      [2, 3, 1],
      [2, 3, 1],
    ]);
  });

  it("live: kafka / no-traces: watch, status, an examination and readiness cause no warning", async () => {
    await expectNoTracesOn(lab, "kafka");
  });

  it("live: kafka / member-killed: reports a dead broker, offers no recovery that would block writes, and starts the broker", async () => {
    await lab.faults.kill("k1", "kafka");
    cleanUps.push(() => lab.faults.revive("k1", "kafka"));
    const seen = await console.until(hasFindings("degraded kafka/PartitionsLackReplicas"));
    expect(summarizeFindings(seen)).toContain("degraded kafka/ServerStopped");
    expect(seen.tolerances[2]).toMatchObject({ needs: 2, has: 2, tolerates: 0 });
    expect(getFindingParams(seen, "PartitionsLackReplicas")).toMatchObject({ count: await listed("under-replicated") });
    expect(getFindingParams(seen, "PartitionsAtMinimum")).toMatchObject({ count: await listed("at-min-isr") });
    await recordCase("member-killed", "One broker was killed and kept dead.");
    expect(await console.plan("kafka/restart-server", "k2")).toMatchObject({ state: "refused" });
    expect(summarizeRun(await console.recover("kafka/restart-server", "k1"))).toBe("done");
  });

  it("live: kafka / elect-preferred: returns partition leadership to a restarted broker", async () => {
    if (summarizeFindings(await console.until(hasOnlyWatchFindings)).length === 0)
      await lab.run("k2", "systemctl restart kafka");
    const seen = await console.until(
      (now) => hasOnlyWatchFindings(now) && hasFindings("watch kafka/LeadersNotPreferred")(now),
    );
    expect(summarizeFindings(seen)).toEqual(["watch kafka/LeadersNotPreferred"]);
    await recordCase("leaders-not-preferred", "A broker was restarted, and the others still lead its partitions.");
    expect(summarizeRun(await console.recover("kafka/elect-preferred", "all"))).toBe("done");
    expect(summarizeFindings(await console.until(hasOnlyWatchFindings))).toEqual([]);
  });

  it("live: kafka / demote-broker: moves partition leadership off a broker, and the undo restores it", async () => {
    const before = await assignments();
    const run = await console.recover("kafka/demote-broker", "k1");
    expect(summarizeRun(run)).toBe("done");
    const after = await assignments();
    expect([after.filter((one) => one.leader === 1), countReplicasByBroker(after)]).toEqual([
      [],
      countReplicasByBroker(before),
    ]);
    await console.approve(await console.ask("recovery:plan-undo", { runId: run.runId }));
    expect((await console.ended(run.runId)).state).toBe("undone");
    expect(await assignments()).toEqual(before);
  });

  it("live: kafka / leader-killed: another controller becomes the leader, and the dead controller can be started", async () => {
    const old = findActiveController(await console.until(hasOnlyWatchFindings));
    await lab.faults.kill(old, "kafka");
    cleanUps.push(() => lab.faults.revive(old, "kafka"));
    const seen = await console.until(
      (now) => ![old, ""].includes(findActiveController(now)) && hasFindings("degraded kafka/ServerStopped")(now),
    );
    expect(seen.level).toBe("degraded");
    await recordCase("leader-killed", "The leading controller was killed and kept dead.");
    expect(summarizeRun(await console.recover("kafka/restart-server", old))).toBe("done");
  });

  it("live: kafka / end-hung-server: a frozen broker is reported as hung, not down; once killed, it stays down until a recovery starts it", async () => {
    await lab.faults.hang("k3", "kafka");
    cleanUps.push(() => lab.faults.resume("k3", "kafka"));
    await console.until(hasFindings("degraded kafka/ServerHung"));
    await recordCase("member-hung", "One broker was stopped by SIGSTOP.", () => pause(1_000));
    expect(summarizeRun(await console.recover("kafka/end-hung-server", "k3"))).toBe("done");
    expect((await lab.run("k3", "systemctl show -P MainPID kafka")).trim()).toBe("0");
    expect(summarizeRun(await console.recover("kafka/restart-server", "k3"))).toBe("done");
  });

  it("live: kafka / G: the active controller's log explains why a broker was fenced", async () => {
    expect(await console.explained()).toContain("kafka/log.broker-fenced");
  });

  it(
    "live: kafka / minority-partition: an isolated broker is reported as fenced, and the cluster is not reported as down",
    { tags: ["recording"] },
    async () => {
      await lab.faults.partition(["k3"], ["k1", "k2", "q1", "q2", "q3"]);
      cleanUps.push(() => lab.faults.healPartitions());
      const seen = await console.until(
        (now) =>
          hasFindings("degraded kafka/BrokerFenced")(now) && hasFindings("degraded kafka/PartitionsLackReplicas")(now),
      );
      expect(summarizeFindings(seen).filter((reported) => reported.startsWith("critical"))).toEqual([]);
      await recordCase("minority-partition", "One broker was cut off from all others; the desktop reaches every host.");
    },
  );

  it("live: kafka / split-view: ignores the stale view of a broker that is cut off from the controllers but claims to be in service", async () => {
    await lab.faults.partition(["k1"], ["q1", "q2", "q3"]);
    cleanUps.push(() => lab.faults.healPartitions());
    const seen = await console.until(hasFindings("degraded kafka/BrokerFenced"));
    expect(seen.consistency.witnesses.at(-1)).toMatchObject({
      verdict: "broken",
      witnesses: [{ says: { value: "k1, k2, k3" }, agrees: false }, { agrees: true }, { agrees: true }],
    });
    expect((await awaitCause(console, "investigate/link.unanswered")).cause).toContain(":9093");
  });

  it(
    "live: kafka / majority-partition: from the minority side, reports the state as unknown and never reports a missing leader",
    { tags: ["recording"] },
    async () => {
      await lab.faults.partition(["desktop", "k1", "q1"], ["k2", "k3", "q2", "q3"]);
      cleanUps.push(() => lab.faults.healPartitions());
      const seen = await console.until(hasFindings("unknown kafka/NoQuorum"));
      expect(summarizeFindings(seen).filter((reported) => reported.startsWith("critical"))).toEqual([]);
      expect(await console.plan("kafka/restart-server", "k1")).toMatchObject({ state: "refused" });
      await recordCase("majority-partition", "The desktop, a broker and a controller were cut off from the others.");
    },
  );

  it(
    "live: kafka / quorum-lost: reports that there is no active controller, although the brokers still respond normally",
    { tags: ["recording"] },
    async () => {
      for (const one of ["q1", "q2"]) {
        await lab.faults.kill(one, "kafka");
        cleanUps.push(() => lab.faults.revive(one, "kafka"));
      }
      const seen = await console.until(hasFindings("critical kafka/NoQuorum"));
      expect(seen.tolerances[0]).toMatchObject({ tolerates: null });
      await recordCase("quorum-lost", "Two of three controllers were killed.");
      expect(summarizeRun(await console.recover("kafka/restart-server", "q1"))).toBe("done");
    },
  );

  const tool = (name: string, words: string): string =>
    `/opt/kafka/bin/kafka-${name}.sh --bootstrap-server k1:9092 ${words}`;

  async function inBackground(host: string, unit: string, command: string): Promise<void> {
    await lab.run(host, `systemd-run -q --collect --unit=${unit} bash -c '${command}'`);
    cleanUps.push(() => lab.run(host, `systemctl stop ${unit}`));
  }

  it(
    "live: kafka / consumer-lag: reports a stalled consumer group and a lagging one, with the same lag as Kafka's tool",
    { tags: ["recording"], timeout: 600_000 },
    async () => {
      const often = "--consumer-property auto.commit.interval.ms=100 --consumer-property max.poll.records=20";
      const reads = (topic: string, group: string): string =>
        tool("console-consumer", `--topic ${topic} --group ${group} --from-beginning ${often}`);
      // Nothing reads this consumer's output. Once the pipe is full, the consumer stops fetching but keeps sending
      // heartbeats.
      await inBackground("k2", "billing", `${reads("orders", "billing")} | sleep 100000`);
      // This consumer reads 10 messages per second while 20 per second arrive.
      await inBackground("k3", "archive", `${reads("payments", "archive")} | while read -r line; do sleep 0.1; done`);
      const many = "seq -f %0200g 20000";
      const comes = `{ ${many}; while sleep 0.05; do echo paid; done; } | ${tool("console-producer", "--topic payments")}`;
      await inBackground("k1", "payments", comes);
      await lab.run("k1", `${many} | ${tool("console-producer", "--topic orders")} >/dev/null`);
      const seen = await console.until(
        (now) => hasFindings("watch kafka/GroupStandsStill")(now) && hasFindings("watch kafka/GroupFallsBehind")(now),
        300_000,
      );
      const described = await lab.run("k1", tool("consumer-groups", "--describe --group billing"));
      const lags = described
        .split("\n")
        .flatMap((line) => (/^billing\s/.test(line) ? [Number(line.trim().split(/\s+/)[5])] : []));
      expect(lags).toHaveLength(6);
      const table = seen.consistency.tables.find(({ name }) => name === "kafka/table.groups");
      const reported = table?.rows.find(({ subject }) => subject === "billing")?.cells;
      expect(reported?.[0]).toMatchObject({ value: "Stable" });
      expect(reported?.[1]).toMatchObject({ value: lags.reduce((sum, lag) => sum + lag, 0) });
      await recordCase(
        "consumer-lag",
        "One group stopped reading and went on living; another reads half of what comes.",
        () => pause(31_000),
      );
    },
  );

  /**
   * Turns off the check with the coordinator before a message opens a transaction. Brokers before 3.6 did not have this
   * check.
   */
  async function allowLateMessages(isIn: boolean): Promise<void> {
    const name = "transaction.partition.verification.enable";
    const config = isIn ? { name, configOperation: 0, value: "false" } : { name, configOperation: 1, value: null };
    await askOf("k2", "IncrementalAlterConfigs", {
      resources: [{ resourceType: brokerResourceType, resourceName: "", configs: [config] }],
    });
  }

  it("live: kafka / abort-transaction: distinguishes a hanging transaction from an open one, as Kafka's tool does, and aborts it", async () => {
    // Restores the preferred leaders, as in a cluster that has had no failures.
    await lab.run("k1", tool("leader-election", "--election-type preferred --all-topic-partitions"));
    const producer = createKafkaProducer("k1", (host) => lab.host(host).address);
    const reads = "--topic payments --group audit --from-beginning --isolation-level read_committed";
    await inBackground("k2", "audit", tool("console-consumer", reads));
    // The producer sets its own timestamps. Kafka would abort a transaction known to a coordinator after 15 minutes, so
    // this one looks overdue.
    const longAgo = Date.now() - 3_600_000;
    cleanUps.push(() => producer.abort("till-7"));
    await producer.openTransaction("till-7", "payments", 2, longAgo);
    cleanUps.push(() => allowLateMessages(false));
    await allowLateMessages(true);
    await producer.leaveHanging("till-8", "payments", 1, longAgo);
    for (const partition of [1, 2]) await producer.write("payments", partition, 5);
    const open = ({ consistency }: Assessment) =>
      consistency.tables.find(({ name }) => name === "kafka/table.transactions")?.rows ?? [];
    const seen = await console.until(
      (now) => hasFindings("degraded kafka/TransactionHangs")(now) && open(now).length === 2,
      200_000,
    );
    const hanging = seen.findings.filter(({ code }) => code === "kafka/TransactionHangs");
    expect(hanging.map(({ facts }) => facts["partition"])).toEqual(["payments-1"]);
    expect(open(seen).map(({ subject, cells }) => [subject, cells[0]?.state, cells[2]])).toMatchObject([
      ["payments-1", "none", { value: 6 }],
      ["payments-2", "known", { value: 6 }],
    ]);
    const groups = seen.consistency.tables.find(({ name }) => name === "kafka/table.groups")?.rows;
    expect(groups?.find(({ subject }) => subject === "audit")?.cells[0]).toMatchObject({ value: "Stable" });
    const found = await lab.run("k1", tool("transactions", "find-hanging --topic payments"));
    expect([...new Set([...found.matchAll(/^payments\s+(\d+)/gm)].map(([, partition]) => partition))]).toEqual(["1"]);
    await recordCase(
      "transaction-hanging",
      "One transaction is open; another was opened by a late message, and no coordinator will end it.",
      () => pause(31_000),
    );
    expect(await console.plan("kafka/abort-transaction", "payments-2")).toMatchObject({ state: "refused" });
    expect(summarizeRun(await console.recover("kafka/abort-transaction", "payments-1"))).toBe("done");
  }, 600_000);

  it("live: kafka / renew-directories: reports an offline log directory as Kafka's tool does, and puts a replacement disk into use", async () => {
    const directory = "/var/lib/kafka/b";
    const repairScript = `chmod 755 ${directory}; chown kafka: ${directory}`;
    // The broker does not start without this meta.properties file.
    const formatted = `[ -e ${directory}/meta.properties ] || grep -v directory.id /var/lib/kafka/a/meta.properties > ${directory}/meta.properties`;
    cleanUps.push(() => lab.run("k3", `${formatted}; ${repairScript} ${directory}/*; systemctl restart kafka`));
    // The broker writes its replica checkpoints every five seconds, and the next write will fail.
    await lab.run("k3", `chown root: ${directory}; chmod 500 ${directory}`);
    const seen = await console.until(hasFindings("critical kafka/LogDirectoryFailed"));
    const table = seen.consistency.tables.find(({ name }) => name === "kafka/table.directories");
    const row = table?.rows.find(({ subject }) => subject === `k3:${directory}`)?.cells;
    expect(row?.[0]).toMatchObject({ value: "kafka/directory.failed" });
    expect(Number(row?.[1]?.state === "known" ? row[1].value : 0)).toBeGreaterThan(0);
    expect(await lab.run("k1", tool("log-dirs", "--describe --broker-list 3"))).toContain("KafkaStorageException");
    await recordCase("directory-failed", "One of two log directories of a broker could not be written any more.");
    const refusedFor = (reason: string) =>
      console.until(async () => {
        const answer = await console.plan("kafka/renew-directories", "k3");
        return answer.state === "refused" && answer.objections.some(({ code }) => code === reason);
      });
    await refusedFor("kafka/directory-closed");
    await lab.run("k3", `rm -rf ${directory}/*; ${repairScript}; echo "/dev/sdz1 ${directory} ext4" >> /etc/fstab`);
    cleanUps.push(() => lab.run("k3", "sed -i /sdz1/d /etc/fstab"));
    await refusedFor("kafka/directory-not-mounted");
    await lab.run("k3", "sed -i /sdz1/d /etc/fstab");
    expect(summarizeRun(await console.recover("kafka/renew-directories", "k3"))).toBe("done");
    cleanUps.length = 0;
  }, 300_000);

  it("live: kafka / two-brokers-killed: reports partitions that reject writes or have no leader, and starts the broker that holds them", async () => {
    const producer = createKafkaProducer("k3", (host) => lab.host(host).address);
    cleanUps.push(() => said("topics", "--delete --topic drafts"));
    await createTopic("drafts", [1, 2]);
    // All replicas receive these messages.
    await producer.write("drafts", 0, 3);
    await lab.faults.kill("k2", "kafka");
    cleanUps.push(() => lab.faults.revive("k2", "kafka"));
    await producer.write("drafts", 0, 7);
    await lab.faults.kill("k1", "kafka");
    cleanUps.push(() => lab.faults.revive("k1", "kafka"));
    const seen = await console.until(
      (now) =>
        hasFindings("critical kafka/PartitionsReadOnly")(now) && hasFindings("critical kafka/PartitionsOffline")(now),
    );
    const offline = seen.findings.find(({ code }) => code === "kafka/PartitionsOffline");
    expect(offline?.facts).toMatchObject({ partitions: "drafts-0" });
    expect(getFindingParams(seen, "HasLastCopies")).toMatchObject({ member: "k1" });
    await recordCase("two-brokers-killed", "Two of three brokers were killed and kept dead.");
    expect(summarizeRun(await console.recover("kafka/restart-server", "k1"))).toBe("done");
  }, 300_000);

  it("live: kafka / elect-unclean: electing an out-of-sync replica after the leader dies loses as many messages as the plan predicts", async () => {
    const producer = createKafkaProducer("k3", (host) => lab.host(host).address);
    cleanUps.push(() => said("topics", "--delete --topic notes"));
    await createTopic("notes", [1, 2]);
    await producer.write("notes", 0, 3);
    await lab.faults.partition(["k1"], ["k2"]);
    cleanUps.push(() => lab.faults.healPartitions());
    await producer.write("notes", 0, 7);
    const shrunk = await console.until(hasFindings("degraded kafka/PartitionsLackReplicas"));
    expect(summarizeFindings(shrunk).filter((one) => /Stopped|Hung|Fenced/.test(one))).toEqual([]);
    const written = await endOf("k1", "notes");
    await waitForOutput(lab.run, "k1", "cat /var/lib/kafka/?/replication-offset-checkpoint", `notes 0 ${written}\n`);
    await lab.faults.kill("k1", "kafka");
    cleanUps.push(() => lab.faults.revive("k1", "kafka"));
    const seen = await console.until((now) => getFindingParams(now, "HasLastCopies") !== undefined);
    expect(getFindingParams(seen, "PartitionsOffline")).toMatchObject({ count: await listed("unavailable") });
    await recordCase(
      "last-copy-killed",
      "A replica fell out of sync, seven more messages came, and its leader was killed.",
    );
    const answer = await console.plan("kafka/elect-unclean", "notes");
    expect(answer).toMatchObject({
      plan: { risk: "R3", warnings: [{ facts: { messages: written - 3 } }, { facts: { members: "k1" } }] },
    });
    expect(summarizeRun(await console.ended(await console.approve(answer)))).toBe("done");
    expect(await endOf("k2", "notes")).toBe(3);
  }, 300_000);

  it("live: kafka / password: logs in to listeners with SCRAM, PLAIN and, for a controller, TLS; reports a wrong password", async () => {
    await lab.run(
      "k1",
      `/opt/kafka/bin/kafka-configs.sh --bootstrap-server k1:9092 --alter --entity-type users --entity-name reader --add-config 'SCRAM-SHA-512=[password=${kafkaPassword}]'`,
    );
    const logInto = async (member: string, user: string): Promise<void> => {
      cleanUps.push(() => console.change(member, { port: 9092, user: "" }));
      await console.change(member, { port: 9094, user });
    };
    await logInto("k1", "reader");
    await logInto("k2", "reader");
    const guarded = (port: number, tls: boolean, user: string) =>
      console.change("q1", { port, controllerPort: port, tls, controllerTls: tls, user });
    cleanUps.push(() => guarded(9093, false, ""));
    await guarded(9095, true, "reader");
    expect((await console.until(hasOnlyWatchFindings)).members.map(({ role }) => role.state)).toEqual(
      Array(6).fill("known"),
    );
    await logInto("k3", "stranger");
    const reasonOfK3 = ({ findings }: Assessment): string | undefined =>
      findings.find(({ code, facts }) => code === "kafka/ServerNotRead" && facts["member"] === "k3")?.reason?.code;
    await console.until((now) => reasonOfK3(now) === "wire/login-refused");
  });

  it(
    "live: kafka / wrong-port: a broker configured with a closed port is reported as unreadable, not stopped",
    { tags: ["recording"] },
    async () => {
      await console.change("k3", { port: 2999 });
      cleanUps.push(() => console.change("k3", { port: 9092 }));
      const seen = await console.until(hasFindings("unknown kafka/ServerNotRead"));
      expect(summarizeFindings(seen).filter((reported) => /Stopped|Hung/.test(reported))).toEqual([]);
      await recordCase("refused", "The port of one broker is wrong.");
    },
  );

  it(
    "live: kafka / leader-unread: if the active controller cannot be queried directly, brokers forward the request and partitions are still assessed",
    { tags: ["recording"] },
    async () => {
      const one = findActiveController(await console.until(hasOnlyWatchFindings));
      cleanUps.push(() => console.change(one, { port: 9093, controllerPort: 9093 }));
      await console.change(one, { port: 2999, controllerPort: 2999 });
      await console.until((now) =>
        isDeepStrictEqual(
          summarizeFindings(now).filter((reported) => !reported.startsWith("watch ")),
          ["unknown kafka/ServerNotRead"],
        ),
      );
      await recordCase("leader-unread", "The port of the leading controller is wrong.");
    },
  );

  it(
    "live: kafka / garbled: another service on the port is not mistaken for Kafka",
    { tags: ["recording"] },
    async () => {
      await console.change("k3", { port: 22 });
      cleanUps.push(() => console.change("k3", { port: 9092 }));
      const seen = await console.until(hasFindings("unknown kafka/ServerNotRead"));
      expect(summarizeFindings(seen).filter((reported) => /Stopped|Hung/.test(reported))).toEqual([]);
      await recordCase("garbled", "The port of one broker is that of its SSH service.");
    },
  );

  it(
    "live: kafka / host-gone: a broker on an unreachable host is not reported as stopped",
    { tags: ["recording"] },
    async () => {
      await lab.faults.partition(["desktop"], ["k3"]);
      cleanUps.push(() => lab.faults.healPartitions());
      const seen = await console.until(hasFindings("unknown kafka/ServerNotRead"));
      expect(summarizeFindings(seen).filter((reported) => /Stopped|Hung/.test(reported))).toEqual([]);
      await recordCase("one-node-silent", "The desktop was cut off from one host.");
    },
  );
});
