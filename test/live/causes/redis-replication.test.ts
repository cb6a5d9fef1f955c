import { beforeEach, describe, expect, it } from "vitest";
import { openLabConsole, runAllCleanups, summarizeFindings } from "../../../tools/lab/console";
import { checkLabRequirements, startLab } from "../../../tools/lab/start-lab";
import { shareCluster } from "../between-scenarios";
import { awaitCause } from "./await-cause";

const why = checkLabRequirements();

describe.skipIf(why !== null)(`Causes in Redis replication ${why ?? ""}`, () => {
  let lab, app;
  const cleanUps = [];
  const cli = (host, command) => lab.run(host, `redis-cli ${command}`);
  const dropLink = (host) => cli(host, "client kill type master");

  shareCluster({
    start: async () => {
      lab = await startLab("redis-replication");
      app = openLabConsole(lab.sshConfigPath, undefined, true);
      return { lab, console: app };
    },
    heal: async () => {
      await runAllCleanups(cleanUps);
      await app.until((assessment) => summarizeFindings(assessment).length === 0, 60_000);
    },
  });

  beforeEach(async () => void (app.hasCluster() || (await app.findAndKeep("g1", "redis-replication"))));

  it("a directory that belongs to root is found without being asked for, and kept in the history", async () => {
    await lab.run(
      "g1",
      "chown root: /var/lib/redis; chmod 755 /var/lib/redis; redis-cli config set save '1 1'; redis-cli set a 1",
    );
    const { clusterId, findings } = await app.until((now) =>
      now.findings.some(({ diagnosis }) => diagnosis?.causes.length > 0),
    );
    const [cause] = findings.find(({ code }) => code === "redis-replication/PersistenceFails").diagnosis.causes;
    expect(cause).toMatchObject({
      message: {
        code: "investigate/own-path-denied",
        facts: { seen: "/var/lib/redis", owner: "root", account: "redis" },
      },
      quotes: [{ member: "g1", text: expect.stringContaining("Permission denied") }],
    });
    await app.read();
    const { episodes } = await app.ask("past:read", { clusterId, fromMs: 0, untilMs: Date.now() });
    expect(episodes.flatMap(({ told }) => told.finding?.diagnosis?.causes ?? [])).toContainEqual(cause);
    // The cluster heals only if the command is the repair.
    await lab.run(cause.commands[0].node, cause.commands[0].text);
  });

  it("a master that listens only on loopback", async () => {
    cleanUps.push(() => cli("g1", "config set bind 0.0.0.0"));
    await cli("g1", "config set bind 127.0.0.1");
    await dropLink("g2");
    expect((await awaitCause(app, "investigate/link.listens-on-loopback")).repair).toContain("On g1, set bind");
  });

  it("a firewall that drops the replication port", async () => {
    cleanUps.push(() => lab.faults.healPartitions());
    await lab.faults.partition(["g3"], ["g1"]);
    await dropLink("g3");
    expect((await awaitCause(app, "investigate/link.unanswered")).cause).toContain("from g3 to ");
  });

  it("a master's name that does not resolve", async () => {
    cleanUps.push(() => cli("g3", `replicaof ${lab.host("g1").address} 6379`));
    await cli("g3", "replicaof redis-master.invalid 6379");
    expect((await awaitCause(app, "investigate/link.unresolved")).cause).toContain("redis-master.invalid");
  });

  it("the host that holds the connections", async () => {
    cleanUps.push(
      () => lab.run("g3", "systemctl stop leak"),
      () => cli("g1", "config set maxclients 10000"),
    );
    await cli("g1", "config set maxclients 40");
    const leak = `for i in $(seq 31); do exec {fd}<>/dev/tcp/${lab.host("g1").address}/6379; done; sleep 300`;
    await lab.run("g3", `cat >/tmp/leak <<'END'\n${leak}\nEND\nsystemd-run -q --unit leak bash /tmp/leak`);
    const { cause, largest } = await awaitCause(app, "investigate/client-hosts");
    expect(cause).toContain(`${lab.host("g3").address} holds 3`);
    expect(largest).toContain(lab.host("g3").address);
  });

  it("a suspended process", async () => {
    await lab.faults.hang("g3", "redis-server");
    const { commands } = await awaitCause(app, "investigate/suspended");
    await lab.run(commands[0].node, commands[0].text);
  });

  it("what fills a disk, and a start while it is still full", async () => {
    cleanUps.push(() => lab.run("g3", "rm -f /var/lib/redis/temp-1.rdb; systemctl start redis-server"));
    await lab.run("g3", "systemctl stop redis-server; cat /dev/zero >/var/lib/redis/temp-1.rdb || true");
    expect((await awaitCause(app, "investigate/shut-down")).cause).toContain("g3 was shut down on request");
    const { plan } = await app.plan("redis-replication/start-server", "g3");
    expect(plan.warnings).toContainEqual(
      expect.objectContaining({
        code: "investigate/start.obstacle",
        facts: expect.objectContaining({ obstacle: "investigate/disk-full", mountedOn: "/var/lib/redis" }),
      }),
    );
    // A host's file systems are read once a minute.
    const { cause, repair } = await awaitCause(app, "investigate/disk.largest", 90_000);
    expect([cause, repair]).toEqual([expect.stringContaining("temporary files"), expect.stringContaining("temp-*")]);
    await runAllCleanups(cleanUps);
    await app.restart();
  });

  it("a rejected line is found in the journal, although the log ends with a shutdown", async () => {
    const start = "systemctl reset-failed redis-server; systemctl start redis-server";
    cleanUps.push(() => lab.run("g3", `sed -i /polcy/d /etc/redis/redis.conf; ${start}`));
    const line = await lab.run(
      "g3",
      `systemctl stop redis-server; echo 'maxmemory-polcy noeviction' >>/etc/redis/redis.conf; ${start} || true; wc -l </etc/redis/redis.conf`,
    );
    expect((await awaitCause(app, "redis-replication/cause.config-line")).cause).toContain(`line ${line.trim()} of`);
  });

  it("a damaged append-only file gets the command that lets the server start", async () => {
    const start = "systemctl reset-failed redis-server; systemctl start redis-server";
    cleanUps.push(() => lab.run("g3", start));
    await lab.run(
      "g3",
      `redis-cli config set appendonly yes; redis-cli config rewrite
while redis-cli info persistence | grep -qE 'aof_rewrite_(in_progress|scheduled):1'; do sleep 0.2; done
systemctl stop redis-server; echo junk >>$(ls /var/lib/redis/appendonlydir/*incr.aof); ${start} || true`,
    );
    const [{ node, text }] = (await awaitCause(app, "redis-replication/cause.aof-damaged")).commands;
    await lab.run(node, `echo y | ${text}`);
  });
});
