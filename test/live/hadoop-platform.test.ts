import { describe, expect, it } from "vitest";
import { checkLabRequirements } from "../../tools/lab/start-lab";
import { startPlatform } from "./platform-console";

const why = checkLabRequirements("hadoop");

const dfs = "runuser -u hdfs -- hdfs dfs";
/** A file has its final name only once it has been closed. */
const listClosed = `${dfs} -ls -C /written | grep -v _COPYING_ >/var/tmp/closed; cat /var/tmp/closed`;
const compareContents = `${dfs} -cat $(cat /var/tmp/closed) >/var/tmp/read
cat $(sed 's,.*/,/var/tmp/files/,' /var/tmp/closed) | cmp - /var/tmp/read`;

describe.skipIf(why !== null)(`A Hadoop platform ${why ?? ""}`, { timeout: 590_000 }, () => {
  it("live: hdfs / start-cluster: one approval ends a power cut under writes, with the first host emptied", async () => {
    const { lab, console, getId, run, cutPower, listCauses } = await startPlatform("hadoop");
    await lab.run("n3", "mkdir /var/tmp/files; cd /var/tmp/files; head -c 12M /dev/urandom | split -a 4 -b 4k");
    await lab.run("n3", `systemd-run --unit writer ${dfs} -put /var/tmp/files /written`);
    await expect.poll(() => lab.run("n3", listClosed), { timeout: 90_000, interval: 2_000 }).toContain("/written/");
    await lab.run("n3", "systemctl is-active writer");
    await cutPower();
    await lab.run(
      "n1",
      "rm -r /var/lib/hadoop/name/* /var/lib/hadoop/journal/* /data/?/hdfs/* /var/lib/zookeeper/version-2",
    );
    expect
      .soft(await listCauses())
      .toEqual({ zookeeper: "platform/Outage", hdfs: "platform/DependencyDown", yarn: "platform/DependencyDown" });
    expect(await run("start")).toEqual(["zookeeper done", "hdfs partly", "yarn done"]);
    await lab.run("n3", compareContents);

    const findImage = async (): Promise<string> =>
      (await lab.run("n2", "ls /var/lib/hadoop/name/current/fsimage_*[0-9][0-9] | tail -n 1")).trim();
    const image = await findImage();
    await lab.run(
      "n2",
      `mkdir -p /srv/images; cd /srv/images; cp ${image} .; head -c -30 ${image} >cut; touch -d '-5 min' cut`,
    );
    const clusterId = getId("hdfs");
    for (const location of ["/srv/images", image])
      await console.ask("backups:save", {
        clusterId,
        source: { tool: "hdfs-image", node: "n2", location, account: "", everyMs: 3_600_000 },
      });
    await console.ask("backups:refresh", { clusterId });
    expect
      .soft((await console.ask("cluster:read", { clusterId }))?.backups?.sources)
      .toMatchObject([
        { reading: { backups: [{ state: "usable" }, { state: "truncated" }] } },
        { problem: { facts: { said: "backup/live-files" } } },
      ]);

    expect(await run("stop")).toEqual(["yarn done", "hdfs done", "zookeeper done"]);
    expect(await findImage()).not.toBe(image);
    for (const { name } of lab.hosts) await lab.run(name, "! pgrep java");
  });
});
