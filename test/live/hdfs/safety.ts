import { expect, it } from "vitest";
import { summarizeRun } from "../../../tools/lab/console";
import {
  cleanUps,
  console,
  findActiveHost,
  has,
  isHealthy,
  kill,
  lab,
  listOffered,
  otherThan,
  recordCase,
  waitForHealthyActive,
} from "./cluster";

const site = "/etc/hadoop/conf/hdfs-site.xml";

/** Returns the codes of the blockers, or else `planned` and the codes of the engine's warnings. */
async function plan(target: string, action = "restart-daemon"): Promise<readonly string[]> {
  const answer = await console.plan(`hdfs/${action}`, target);
  return answer.state === "refused"
    ? answer.objections.map(({ code }) => code)
    : ["planned", ...answer.plan.warnings.map(({ code }) => code).filter((code) => !code.startsWith("control/"))];
}

export function defineSafetyScenarios(): void {
  it(
    "live: hdfs / safety: a daemon that could not load its site file is reported, and is not stopped",
    { tags: ["core"] },
    async () => {
      const host = otherThan(await waitForHealthyActive());
      await recordCase("healthy-with-files", "A healthy cluster, with its configuration files.");
      expect(await plan(`${host}:namenode`)).toEqual(["planned", "hdfs/warning.no-standby"]);
      await lab.run(host, `cp -p ${site} /root/site; chmod 600 ${site}`);
      // A plan makes the next poll read the files again.
      cleanUps.push(() => lab.run(host, `cp -p /root/site ${site}`).then(() => plan(`${host}:namenode`)));
      expect(await plan(`${host}:namenode`)).toEqual(["hdfs/file.closed"]);
      await lab.run(host, `sed 's|</configuration>|<property>&|' /root/site >${site}; chmod 644 ${site}`);
      expect(await plan(`${host}:namenode`)).toEqual(["hdfs/file.malformed"]);
      await console.until(has("degraded hdfs/ConfigurationInvalid"));
    },
  );

  it("live: hdfs / safety: a daemon is not restarted on empty, unmounted or formatted directories", async () => {
    const host = otherThan(await waitForHealthyActive());
    await lab.run(
      host,
      `cp -p ${site} /root/site; touch /etc/fstab; sed -i -E 's#/var/lib/hadoop/|/data/#/srv/new/#g' ${site}`,
    );
    cleanUps.push(() => lab.run(host, `cp -p /root/site ${site}; sed -i /srv.new/d /etc/fstab; rm -rf /srv/new`));
    const planAll = async () => [
      await plan(`${host}:namenode`),
      await plan(`${host}:journalnode`),
      await plan(`${host}:datanode`),
    ];
    expect(await planAll()).toEqual([
      ["hdfs/start.image-only-in-memory"],
      ["planned", "hdfs/start.directory-empty"],
      ["planned", "hdfs/warning.still-redirected", "hdfs/start.directory-empty", "hdfs/start.directory-empty"],
    ]);
    await lab.run(host, "echo '/dev/sdz /srv/new ext4 nofail 0 0' >>/etc/fstab");
    expect(await planAll()).toEqual(Array(3).fill(["safety/start.unmounted"]));
    await lab.run(
      host,
      `mkdir -p /srv/new; (cd /var/lib/hadoop; cp --parents name/current/VERSION name/current/fsimage_* journal/lab/current/VERSION /srv/new)
(cd /data; cp --parents ?/hdfs/current/VERSION /srv/new); chown -R hdfs /srv/new; cd /srv/new
sed -i 's/^namespaceID=.*/namespaceID=7/' name/current/VERSION journal/lab/current/VERSION; sed -i s/CID-/CID-new-/ ?/hdfs/current/VERSION`,
    );
    expect(await planAll()).toEqual(Array(3).fill(["hdfs/of-another-cluster", "hdfs/start.reformatted"]));
  });

  it("live: hdfs / safety: restarting a failover controller that hangs in sshfence ends the outage", async () => {
    const failed = await waitForHealthyActive();
    const standby = otherThan(failed);
    await lab.run(failed, `echo 'if mkdir /tmp/fenced 2>/dev/null; then sleep 600; fi; sleep 1' >/home/hdfs/.ssh/rc`);
    await kill(failed, "namenode");
    await lab.run(failed, "until [ -d /tmp/fenced ]; do sleep 0.5; done");
    await console.until(
      (now) =>
        has("critical hdfs/NoActiveNameNode")(now) && listOffered(now).includes(`restart-daemon ${standby}:zkfc`),
    );
    expect(summarizeRun(await console.recover("hdfs/restart-daemon", `${standby}:zkfc`))).toBe("done");
    await console.until((now) => findActiveHost(now) === standby);
    expect(summarizeRun(await console.recover("hdfs/restart-daemon", `${failed}:namenode`))).toBe("done");
    await console.until((now) => isHealthy(now) && listOffered(now).includes(`failover ${failed}:namenode`));
    expect(summarizeRun(await console.recover("hdfs/failover", `${failed}:namenode`))).toBe("done");
  });
}
