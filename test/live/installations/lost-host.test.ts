import { describe, expect, it, vi } from "vitest";
import type { RunRecord } from "../../../contract/model/recovery";
import { listAvailableTargets, summarizeRun, type LabConsole } from "../../../tools/lab/console";
import { addCluster, expectReplication, recover } from "./postgresql-checks";
import { installLikeRpm } from "./postgresql-site";
import { addCluster as addRedisCluster, cli } from "./redis-setup";
import { openSite, siteSkipReason, type Site, type SiteHost } from "./site";

const patient = { timeout: 120_000, interval: 250 };

/** Waits for a run without polling the cluster, because a requested poll would also retry the lost host. */
async function waitForRun(app: LabConsole, clusterId: string, isWanted: (run: RunRecord) => boolean) {
  return vi.waitFor(async () => {
    const runs = await app.ask("recovery:runs", { clusterId });
    const { records, upcoming } = await app.ask("automatic:read", { clusterId });
    const run = runs.find((one) => isWanted(one) && one.state === "done");
    if (run === undefined) throw new Error(JSON.stringify({ runs: runs.map(summarizeRun), records, upcoming }));
    return run;
  }, patient);
}

/** The lab has no power controller, so the fencing command only leaves a file on the host that runs it. */
async function allowPowerOff(app: LabConsole, host: SiteHost): Promise<string> {
  const { clusterId } = await app.read();
  const members = app.cluster().members.flatMap(({ member, node }) => (node === host.name ? [member] : []));
  await app.ask("settings:change", { clusterId, members, change: { fenceCommand: "touch /tmp/powered-off" } });
  await app.ask("automatic:set-notice", { clusterId, seconds: 3 });
  await app.ask("automatic:allow", { clusterId, kind: "power-off", mode: "on" });
  await app.until(({ ifGone }) => ifGone[0]?.lossBytes !== undefined);
  return clusterId;
}

const findHost = (site: Site, name: string): SiteHost => site.hosts.find((host) => host.name === name)!;

describe.skipIf(siteSkipReason !== null)("a leader whose host loses power", { timeout: 480_000 }, () => {
  it(
    "PostgreSQL is replaced automatically, and fenced on its return although Evenkeel restarted",
    { tags: ["core"] },
    async () => {
      const site = await openSite();
      const [first] = site.hosts;
      const cluster = await installLikeRpm(site, 17);
      const app = site.openConsole({ watch: true });
      await addCluster(app, first);
      const clusterId = await allowPowerOff(app, first);
      await site.run(first, "sync");
      await site.lab.faults.switchOff(first.name);
      const failover = await waitForRun(
        app,
        clusterId,
        ({ action }) => action === "postgresql/failover-on-attestation",
      );
      expect(failover).toMatchObject({ isAutomatic: true, deferredFences: [{ member: first.name }] });
      const successor = findHost(site, failover.target);
      await site.run(successor, "test -e /tmp/powered-off");
      const standbys = site.hosts.filter((host) => host !== first && host !== successor);
      await expectReplication(cluster, successor, standbys);

      // The failover is not acknowledged, and the automatic kind `fence` is off.
      await app.restart();
      await site.lab.faults.switchOn(first.name);
      const fence = await waitForRun(app, clusterId, ({ fencesFor }) => fencesFor === failover.runId);
      expect(fence).toMatchObject({ action: "postgresql/fence-primary", target: first.name });
      await site.run(first, "systemctl start postgresql-17 || true");
      await site.waitFor(first, "systemctl is-failed postgresql-17");
      await expectReplication(cluster, successor, standbys);
    },
  );

  it("Redis is replaced automatically, and fenced with its data on its return", async () => {
    const site = await openSite();
    const [first, second] = site.hosts;
    await site.runOnAll(`printf '%s\\n' 'bind 0.0.0.0' 'protected-mode no' 'repl-diskless-sync-delay 0' 'repl-ping-replica-period 1' 'repl-timeout 8' >> /etc/redis/redis.conf
[ $N = 1 ] || echo "replicaof $ADDRESS1 6379" >> /etc/redis/redis.conf; systemctl --quiet add-wants multi-user.target redis-server; systemctl start redis-server`);
    await site.waitFor(first, `printf 'set a 1\\nwait 2 500\\nsave\\n' | ${cli}`, "OK\n2\nOK");
    const app = site.openConsole({ watch: true });
    await addRedisCluster(app, second.name, "redis-replication", 3);
    const clusterId = await allowPowerOff(app, first);
    await site.lab.faults.switchOff(first.name);
    const failover = await waitForRun(app, clusterId, ({ action }) => action === "redis-replication/failover");
    await site.run(findHost(site, failover.target), `test -e /tmp/powered-off; ${cli} set a 2`);
    await site.lab.faults.switchOn(first.name);
    await waitForRun(app, clusterId, ({ fencesFor }) => fencesFor === failover.runId);
    await site.waitFor(first, `${cli} set b 1 || true`, "READONLY");
    await site.run(first, "systemctl restart redis-server");
    await site.waitFor(first, `${cli} set b 1 || true`, "READONLY");
    await site.waitFor(first, `${cli} get a`, "1");
  });

  it("the last primary is remembered across a restart, although the only standby points at its predecessor", async () => {
    const site = await openSite();
    const [first, second, third] = site.hosts;
    const cluster = await installLikeRpm(site, 17);
    const app = site.openConsole({ watch: true });
    await addCluster(app, first);
    await site.run(third, "systemctl stop postgresql-17");
    await site.run(first, "systemctl stop postgresql-17");
    await app.until((now) => listAvailableTargets(now, "postgresql/failover").includes(second.name));
    await recover(app, "failover", second);
    await site.run(third, "systemctl start postgresql-17");
    await expectReplication(cluster, second, []);
    await app.read();
    await site.run(second, "sync");
    await site.lab.faults.switchOff(second.name);
    await app.restart();

    const action = "postgresql/failover-on-attestation";
    await app.until((now) => listAvailableTargets(now, action).includes(third.name));
    const planned = await app.plan(action, third.name);
    expect(planned.plan.warnings).toContainEqual(
      expect.objectContaining({
        code: "postgresql/warning.missed-timeline",
        facts: { member: third.name, primary: second.name, timeline: 2 },
      }),
    );
    const failover = await app.ended(await app.approve(planned));
    expect(summarizeRun(failover)).toBe("done");
    await site.lab.faults.switchOn(second.name);
    await waitForRun(
      app,
      failover.clusterId,
      ({ fencesFor, target }) => fencesFor === failover.runId && target === second.name,
    );
    await expectReplication(cluster, third, []);
  });
});
