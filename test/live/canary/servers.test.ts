import { setTimeout as pause } from "node:timers/promises";
import { describe, expect, it } from "vitest";
import { checkLabRequirements } from "../../../tools/lab/start-lab";
import { openCanaryLab, patient } from "./support";

const answers = async (lab, host, script) => (await lab.attempt(host, script)).code === 0;

/** `leads` succeeds on the host whose server is killed. `lags` is the number of servers from which writes are read back. */
const engines = [
  {
    recipe: "etcd",
    hosts: ["e1", "e2", "e3"],
    unit: "etcd",
    lags: 0,
    leads: "curl -s 127.0.0.1:2379/metrics | grep -q '^etcd_server_is_leader 1'",
  },
  {
    recipe: "zookeeper",
    hosts: ["z1", "z2", "z3"],
    unit: "zookeeper",
    lags: 2,
    leads: `bash -c 'exec 3<>/dev/tcp/127.0.0.1/2181; echo srvr >&3; cat <&3' | grep -q leader`,
  },
  { recipe: "elasticsearch", hosts: ["es1", "es2", "es3"], unit: "elasticsearch", lags: 2, leads: "true" },
  { recipe: "cassandra", hosts: ["cs1", "cs2", "cs3"], unit: "cassandra", lags: 0, leads: "true" },
  { recipe: "kafka-combined", hosts: ["m1", "m2", "m3"], unit: "kafka", lags: 3, leads: "true" },
  { recipe: "hdfs", hosts: ["h1", "h2"], unit: "hadoop-hdfs-namenode", lags: 0, leads: "true" },
];

describe.each(engines)("", ({ recipe, hosts, unit, lags, leads }) => {
  describe.skipIf(checkLabRequirements(recipe) !== null)(`live: ${recipe} / client check`, () => {
    it("canary: raises nothing, follows the leader without inventing a loss, and leaves nothing", async () => {
      const { lab, evenkeel, approve, readStatus, readCanary, listFired, ...canary } = await openCanaryLab(
        recipe,
        hosts[0],
      );
      const installed = await approve("clients", "install-canary", "c");
      expect(installed.outcome, JSON.stringify(installed.blockers ?? installed.run?.verdict ?? installed)).toBe("done");
      await evenkeel.startWatch();
      await canary.expectWriting();
      const countCurrent = async () => (await readCanary()).lags.filter(({ lagMs }) => lagMs === 0).length;
      await expect.poll(countCurrent, patient).toBeGreaterThanOrEqual(lags);
      expect(await readStatus()).toMatchObject({ service: "all", serviceBasis: "measured" });
      const { text } = await evenkeel.runWithExitCode("check", "c");
      expect(text).toMatch(/^EVENKEEL OK/);

      // Cassandra's verification starts a JVM, and this cluster has no keyspace that it would compare.
      const verified = recipe === "cassandra" ? "" : await evenkeel.run("verify", "c");
      expect(verified).not.toContain("canary");

      const leading = await Promise.all(hosts.map((host) => answers(lab, host, leads)));
      await lab.faults.kill(hosts[leading.indexOf(true)], unit);
      await pause(6_000);
      await canary.expectWriting();
      expect(listFired().filter(({ code }) => code === "problem/DataLost")).toEqual([]);
      await canary.expectRemoval();
    });
  });
});

/** Each `revive` makes the third server, which lacks the last writes, lead again. */
const losses = [
  {
    recipe: "etcd",
    hosts: ["e1", "e2", "e3"],
    revive: (lab) => lab.run("e3", "systemctl set-environment ETCD_FORCE_NEW_CLUSTER=true; systemctl start etcd"),
  },
  {
    recipe: "zookeeper",
    hosts: ["z1", "z2", "z3"],
    revive: async (lab) => {
      await lab.run("z2", "rm -r /var/lib/zookeeper/version-2; systemctl start zookeeper");
      await lab.run("z3", "systemctl start zookeeper");
    },
  },
];

describe.each(losses)("", ({ recipe, hosts, revive }) => {
  describe.skipIf(checkLabRequirements(recipe) !== null)(`live: ${recipe} / lost writes`, () => {
    it("canary: fails without a majority, and reports the writes that the survivor lacks", async () => {
      const { lab, readCanary, listFired, ...canary } = await openCanaryLab(recipe, hosts[0]);
      await canary.installAndWatch();
      await lab.run(hosts[2], `systemctl stop ${recipe}`);
      await pause(8_000);
      for (const host of hosts.slice(0, 2)) await lab.faults.kill(host, recipe);
      await expect.poll(readCanary, patient).toMatchObject({ state: "failing" });
      await revive(lab);
      await canary.expectWriting();
      const listTitles = () => listFired().map(({ title }) => title);
      await expect.poll(listTitles, patient).toContainEqual(expect.stringMatching(/\d+ .*acknowledged to the canary/));
    });
  });
});
