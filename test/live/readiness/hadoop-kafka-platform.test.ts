import { afterAll, beforeAll, describe, expect, it } from "vitest";
import { formatMessage } from "../../../contract/i18n/format-message";
import { catalogues } from "../../../main/catalogue";
import { openLabConsole } from "../../../tools/lab/console";
import { checkLabRequirements, startLab } from "../../../tools/lab/start-lab";
import { runCli } from "../backup-console";
import { createClients, waitForService } from "./clients";

const recipes = ["postgresql", "redis-sentinel", "kafka-combined", "hadoop"];
const why = recipes.map((name) => checkLabRequirements(name)).find((one) => one !== null) ?? null;
const say = (message) => formatMessage(catalogues.en, "en", message);

describe.skipIf(why !== null)(`readiness of a platform ${why ?? ""}`, { timeout: 900_000 }, () => {
  let lab, app;
  const ids = {};
  const topics = { payments: 3 };
  const psql = (host, sql) =>
    lab.run(host, `cd /; runuser -u postgres -- psql -qAtX -c "${sql}" -c 'select pg_reload_conf()'`);

  beforeAll(async () => {
    lab = await startLab(recipes);
    app = openLabConsole(lab.sshConfigPath);
    for (const host of ["p1", "s1", "m1", "n1"])
      for (const found of (await app.discover(host)).clusters)
        ids[found.engine] = (await app.keep(found, found.engine)).clusterId;
    await psql("p1", "create table written (at timestamptz default now())");
  }, 900_000);

  afterAll(async () => {
    await app?.close();
    await lab?.stop();
  });

  // Without sudo, the configuration files cannot be compared, nor can the next start be predicted.
  const needsSudo = ({ question, reasons }) =>
    question === "settings" || reasons.some(({ code }) => code === "safety/start.files-unread");
  const isUnread = (risk) => risk.level === "unknown" && !needsSudo(risk);

  /** Checks one cluster at a time, because all hosts share two processors, and again if a probe timed out. */
  async function check(isSettled = () => true) {
    for (const clusterId of Object.values(ids)) {
      const listUnsettled = async () =>
        (await app.ask("readiness:check", { clusterIds: [clusterId], maxAgeMs: 0 })).clusters
          .filter((one) => one.risks.some(isUnread) || !isSettled(one))
          .map(listRisks);
      await expect.poll(listUnsettled, { timeout: 120_000, interval: 2_000 }).toEqual([]);
    }
    return (await app.ask("readiness:read", undefined)).clusters;
  }

  /** Nobody starts a server after a boot, so this also confirms the answer that they all come back. */
  async function waitUntilWhole() {
    for (const clusterId of Object.values(ids)) {
      const listProblems = async () => {
        await app.ask("cluster:refresh", { clusterId });
        const { findings } = await app.ask("cluster:read", { clusterId });
        // A JournalNode that has started again is no part of the quorum until the next segment of the edit log.
        return findings
          .filter(({ level, code }) => level !== "watch" || code === "hdfs/JournalNodesSkipped")
          .map(({ code }) => code);
      };
      await expect.poll(listProblems, { timeout: 180_000, interval: 2_000 }).toEqual([]);
    }
  }

  const survivesHosts = ({ answers }) => answers[0].answer === "yes";
  const listRisks = ({ name, risks }) =>
    risks.map((risk) => `${name}: ${[risk.problem, ...risk.reasons].map(say).join(" | ")}`);

  /** The clusters are independent, so one host of each is switched off at once. */
  async function compareWithClients(hosts) {
    const losses = await app.ask("readiness:predict", { nodes: hosts });
    expect.soft(losses.filter(({ effect }) => effect === "unknown")).toEqual([]);
    const predicted = Object.fromEntries(losses.map(({ name, effect }) => [name, effect === "none"]));
    await Promise.all(hosts.map((host) => lab.faults.switchOff(host)));
    const experienced = Object.entries(createClients(lab, topics)).map(async ([name, [letter, write]]) => {
      const left = [1, 2, 3].map((number) => `${letter}${number}`).filter((host) => !hosts.includes(host));
      // An outage is watched for several times as long as the lab's engines take to fail over.
      return [name, await waitForService(left, write, predicted[name] ? 180_000 : 45_000)];
    });
    const context = `without ${hosts.join(", ")}: ${losses.flatMap(({ reasons }) => reasons.map(say)).join("; ")}`;
    expect.soft(Object.fromEntries(await Promise.all(experienced)), context).toEqual(predicted);
    return predicted;
  }

  it("live: readiness: says nothing untrue about the sound lab", async () => {
    expect(await runCli(lab, app, "preferences", "read-only=on")).toMatchObject({ code: 0 });
    const clusters = await check(survivesHosts);
    if (process.env.EVENKEEL_SHOW_CAUSES)
      console.log((await runCli(lab, app, "readiness", "--last", "--verbose")).text);
    const named = clusters.flatMap(({ name, risks }) =>
      risks.map(({ problem }) => `${name} ${problem.code.slice(15)}`),
    );
    const neverTried = (name) => [`${name} never-verified`, `${name} never-rehearsed`];
    expect(named.toSorted()).toEqual(
      [
        ...["postgresql", "redis-sentinel", "hdfs", "zookeeper"].flatMap(neverTried),
        "kafka never-verified",
        "kafka blind-spot",
        "yarn never-rehearsed",
        ...["postgresql", "redis-sentinel", "hdfs"].map((name) => `${name} no-backup`),
        // The recipe has no virtual IP and no start check, and gives each server another time zone.
        "postgresql no-address",
        "postgresql old-leader",
        "postgresql settings",
        // Two of the three hosts are in one rack, as Kafka and HDFS report.
        ...["kafka", "hdfs", "yarn", "zookeeper"].map((name) => `${name} place-stops`),
      ].toSorted(),
    );
  });

  it("live: readiness: predicts what clients experience when each host is switched off", async () => {
    const interrupted = [];
    for (const number of [1, 2, 3]) {
      const hosts = ["p", "s", "m", "n"].map((letter) => `${letter}${number}`);
      const predicted = await compareWithClients(hosts);
      interrupted.push(Object.keys(predicted).filter((name) => !predicted[name]));
      await Promise.all(hosts.map((host) => lab.faults.switchOn(host)));
      await waitUntilWhole();
    }
    expect(interrupted).toEqual([["postgresql"], [], []]);
  });

  it("live: readiness: names ten planted weaknesses, and clients feel those that a host failure exposes", async () => {
    const dumps = "/var/lib/postgresql/dumps";
    await psql("p1", "alter system set synchronous_standby_names = 'FIRST 2 (p2, p3)'");
    await psql("p2", "alter system set work_mem = '77MB'");
    await lab.run("p1", `cd /; install -d -o postgres ${dumps}; runuser -u postgres -- pg_dumpall -f ${dumps}/all.sql`);
    const source = { tool: "dump", node: "p1", location: `${dumps}/*.sql`, account: "", everyMs: 86_400_000 };
    await app.ask("backups:save", { clusterId: ids.postgresql, source });
    await psql("p1", "create role app login");
    await lab.run(
      "p1",
      "sed -i '1i host all app all trust' /etc/postgresql/15/main/pg_hba.conf; systemctl reload postgresql",
    );
    expect(
      await runCli(lab, app, "settings", "postgresql", `clientHost=${lab.host("p1").address}`, "clientUser=app"),
    ).toMatchObject({ code: 0 });
    for (const host of ["s1", "s2", "s3"])
      await lab.run(host, "redis-cli -p 26379 sentinel set mymaster quorum 3; rm /etc/sudoers.d/*");
    await app.ask("logins:change", {
      clusterId: ids["redis-sentinel"],
      nodes: ["s1", "s2", "s3"],
      change: { user: "admin" },
    });
    await lab.run("m3", "systemctl disable kafka 2>&1");
    await lab.run(
      "m1",
      "/opt/kafka/bin/kafka-topics.sh --bootstrap-server m1:9092 --create --topic audit --replica-assignment 2 --config min.insync.replicas=1",
    );
    topics.audit = 1;
    for (const host of ["n1", "n2"])
      await lab.run(
        host,
        "sed -i '/^shell(/d; s|sshfence$|sshfence</value></property>|' /etc/hadoop/conf/hdfs-site.xml; systemctl restart hadoop-hdfs-zkfc",
      );
    await app.ask("readiness:label", { nodes: ["n1", "n2"], kind: "machine", name: "esx-4" });
    await app.restart();

    const clusters = await check(
      ({ name, risks }) => name !== "hdfs" || risks.some(({ reasons }) => /sshfence/.test(reasons.map(say).join())),
    );
    const { code, text } = await runCli(lab, app, "readiness", "--last", "--verbose");
    if (process.env.EVENKEEL_SHOW_CAUSES) console.log(text);
    expect(code).toBe(2);
    const risks = clusters.flatMap(listRisks);
    for (const weakness of [
      /^postgresql: It would not survive the loss of any of p2, p3 .*commits block/,
      /^postgresql: .*settings differ.*\| pg_hba.conf on p2 does not cover.*work_mem on p2: 77MB/,
      /^postgresql: One disk failure would take the data and its only backup/,
      /^postgresql: Clients would stay with the old leader/,
      /^redis-sentinel: .*too few sentinels are left/,
      /^redis-sentinel: The login lacks the sudo rights/,
      /^kafka: m3 stays down after a reboot/,
      /^kafka: It would not survive the loss of m2 .*audit/,
      /^hdfs: It needs an operator if n[12] fails .*sshfence cannot log in/,
      /^zookeeper: It would not survive the loss of the machine esx-4 .*quorum is lost/,
    ])
      expect.soft(risks).toContainEqual(expect.stringMatching(weakness));

    const findWeakHost = (name) =>
      clusters
        .find((one) => one.name === name)
        .losses.find(({ domain, effect }) => domain.kind === "host" && effect !== "none").domain.name;
    const predicted = await compareWithClients(["p2", findWeakHost("redis-sentinel"), "m2", findWeakHost("hdfs")]);
    expect(Object.keys(predicted).filter((name) => predicted[name])).toEqual(
      expect.arrayContaining(["yarn", "zookeeper"]),
    );
    expect(Object.values(predicted).filter((serves) => !serves)).toHaveLength(4);
  });
});
