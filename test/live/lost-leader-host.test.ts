import { describe, expect, it } from "vitest";
import { checkLabRequirements, type Lab } from "../../tools/lab/start-lab";
import { startDedicatedCluster } from "./own-cluster";

const patiently = { timeout: 120_000, interval: 200 };

/** Runs a command on every host. The command below delays the cluster's own failover beyond the end of the test. */
const runEverywhere = (command: string) => (lab: Lab) =>
  Promise.all(lab.hosts.map(({ name }) => lab.run(name, command)));

const cases = [
  {
    engine: "redis-sentinel",
    prepare: runEverywhere("redis-cli -p 26379 sentinel set mymaster down-after-milliseconds 600000"),
    outage: "redis-sentinel/NoMaster",
  },
  { engine: "mysql", cluster: "mariadb", outage: "mysql/NoPrimary", failover: "mysql/failover-on-attestation" },
];

describe.each(cases)("a leader's host that loses power", ({ engine, cluster = engine, prepare, outage, failover }) => {
  it.skipIf(checkLabRequirements(cluster) !== null)(
    `live: ${engine} / lost-to-peers: the other hosts confirm the loss, without waiting for a timeout`,
    async () => {
      const { lab, console } = await startDedicatedCluster(engine, { recipe: cluster, watch: true, prepare });
      const { clusterId, members } = await console.until((now) => now.level !== "unknown" && now.ifGone.length > 0);
      const leader = members.find(({ role }) => /leader|master|primary/.test(JSON.stringify(role.value))).node;
      const listCorroborated = async () =>
        (await console.ask("cluster:read", { clusterId })).findings.flatMap((one) =>
          one.isCorroborated ? one.code : [],
        );

      await lab.faults.switchOff(leader);
      await expect.poll(listCorroborated, patiently).toContain("linux/NodeUnreachable");
      await expect.poll(listCorroborated, patiently).toContain(outage);
      await expect.poll(() => console.alarms.map(({ kind }) => kind), patiently).toContain("critical");
      const readRow = async () => (await console.ask("fleet:read", undefined))[0];
      expect(await readRow()).toMatchObject({ level: "critical", worstFinding: { facts: { lostHosts: leader } } });
      if (failover === undefined) return;

      // The fleet's button is offered once no replica hears from the leader, and its plan is not refused.
      await expect.poll(async () => (await readRow()).act?.action, patiently).toBe(failover);
      const run = await console.recover(failover, (await readRow()).act.target);
      expect(run.state).toBe("done");
    },
  );
});
