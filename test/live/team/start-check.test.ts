import { describe, expect, it } from "vitest";
import { allMembersTarget } from "../../../main/engines/shared/plans/rolling-restart";
import { listProblems } from "../../../tools/drill/operator";
import { redisReplication } from "../../../tools/drill/referee/targets/redis";
import { drillTargets } from "../../../tools/drill/targets";
import { listAvailableTargets, summarizeRun } from "../../../tools/lab/console";
import { checkLabRequirements } from "../../../tools/lab/lab-requirements";
import { startDedicatedCluster } from "../own-cluster";
import { startWriter } from "../../../tools/drill/writer";

const patient = { timeout: 120_000, interval: 500 };

const redis = {
  ...redisReplication,
  switchover: "redis-replication/switchover",
  attestedFailover: "redis-replication/failover",
};

describe.each([
  ["mariadb", drillTargets["mariadb"], "mysql/rejoin-as-replica"],
  ["redis-replication", redis, "redis-replication/rejoin"],
])("the start check on %s", (recipe, subject, rejoin) => {
  const { hosts, unit, engine = recipe } = subject;
  const [first, second] = hosts;

  it.skipIf(checkLabRequirements(recipe) !== null)(
    "lets a primary return after the site lost power, but not after it was replaced",
    async ({ onTestFinished }) => {
      // This console does not watch, so nothing but the check can stop the old primary.
      const { lab, console: app } = await startDedicatedCluster(engine, { recipe, prepare: subject.prepare });
      const findMember = (host) => app.cluster().members.find(({ node }) => node === host).member;
      const readUnitLog = () => lab.run(first, `journalctl -b -o cat -u ${unit}`);
      const writer = startWriter(lab, subject);
      onTestFinished(writer.stop);
      await app.until((now) => listProblems(now).length === 0);
      const installation = await app.recover(`${engine}/install-start-check`, allMembersTarget);
      expect(summarizeRun(installation)).toBe("done");
      expect(installation.needsAcknowledgement).toBe(false);

      await Promise.all(hosts.map((host) => lab.faults.switchOff(host)));
      await Promise.all(hosts.map((host) => lab.faults.switchOn(host)));
      expect(await writer.waitForWrite(120_000), await readUnitLog()).toBe(first);
      await app.until((now) => listProblems(now).length === 0);
      expect.soft(JSON.stringify(await app.plan(subject.switchover, findMember(second)))).not.toContain("start-check");

      // The server is stopped first, so that its replicas notice at once.
      await lab.run(first, `systemctl stop ${unit}`);
      await lab.faults.switchOff(first);
      const listTargets = (now) => listAvailableTargets(now, subject.attestedFailover);
      const [target] = listTargets(await app.until((now) => listTargets(now).length > 0));
      expect(summarizeRun(await app.recover(subject.attestedFailover, target))).toBe("done");
      const count = writer.writes.length;
      await lab.faults.switchOn(first);
      await expect.poll(readUnitLog, patient).toContain("Evenkeel: not starting");
      await app.until((now) => listAvailableTargets(now, rejoin).length > 0);
      expect.soft(summarizeRun(await app.recover(rejoin, findMember(first)))).toBe("done");
      expect(writer.writes.slice(count).filter(({ host }) => host === first)).toEqual([]);

      expect(summarizeRun(await app.recover(`${engine}/remove-start-check`, findMember(first)))).toBe("done");
      expect(await lab.run(first, "ls /etc")).not.toContain("evenkeel-start-check");
    },
    400_000,
  );
});
