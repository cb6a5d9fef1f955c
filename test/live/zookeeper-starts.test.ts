import { expect, it } from "vitest";
import { checkLabRequirements } from "../../tools/lab/start-lab";
import { startDedicatedCluster } from "./own-cluster";
import { createStartHelpers } from "./start-plans";

const options = { skip: checkLabRequirements() !== null, timeout: 600_000 };

it(
  "live: zookeeper / safe-starts: empty, restored and foreign directories never displace the data",
  options,
  async () => {
    const { lab, console } = await startDedicatedCluster("zookeeper");
    const { judge, runOn, start, expectRefusedEdits } = createStartHelpers(lab, console, "zookeeper/restart-server");
    const [all, damaged, data] = [["z1", "z2", "z3"], ["z1", "z2"], "/var/lib/zookeeper/version-2"];
    const client = (host: string, words: string) =>
      lab.run(
        host,
        `java -XX:TieredStopAtLevel=1 -cp /usr/share/java/zookeeper.jar org.apache.zookeeper.ZooKeeperMain ${words} 2>&1`,
      );
    await client("z3", "create /older kept");
    await runOn(damaged, `cp -a ${data} /root/old`);
    await client("z3", "create /orders kept");

    const follower = (await lab.run("z1", "echo srvr | nc -N 127.0.0.1 2181")).includes("leader") ? "z2" : "z1";
    expect.soft(await judge(follower)).toBe("R2");
    await expectRefusedEdits(follower, "/etc/zookeeper/conf/zoo.cfg", {
      "s/^tickTime=.*/tickTime=2s/": "setting-invalid",
      "s,^dataDir=.*,dataDir=/srv/new,": "setting-changed",
      "$a dataLogDir=/srv/new": "setting-changed",
      "$a secureClientPort=2281\\nssl.keyStore.location=/etc/gone.jks": "file-missing",
    });
    await expectRefusedEdits(follower, "/var/lib/zookeeper/myid", { "s/.*/7/": "setting-changed" });

    await runOn(all, "systemctl kill -s KILL zookeeper; systemctl stop zookeeper");
    for (const member of all) expect.soft(await judge(member), "after a power cut").toBe("R2");
    await runOn(damaged, `rm -r ${data}`);
    expect.soft(await judge("z1"), "emptied").toBe("refused safety/start.majority-without-data");
    await lab.run("z1", `echo '/dev/sdz ${data} ext4 nofail 0 0' >>/etc/fstab`);
    expect.soft(await judge("z1")).toBe("refused safety/start.unmounted");
    await lab.run("z1", "sed -i /sdz/d /etc/fstab");

    await runOn(damaged, `cp -a /root/old ${data}`);
    await start("z1");
    expect.soft(await judge("z2"), "restored").toBe("refused safety/start.majority-without-data");
    await lab.run(
      "z2",
      "systemctl start zookeeper; timeout 50 sh -c 'until echo srvr | nc -N 127.0.0.1 2181 | grep Mode; do sleep 1; done'",
    );
    expect.soft(await judge("z3"), "the restored servers have a leader").toBe("refused safety/start.other-history");
    await runOn(damaged, "systemctl stop zookeeper");
    expect
      .soft(await judge("z3"), "the restored servers have a newer epoch")
      .toBe("refused safety/start.other-history");

    await runOn(damaged, `rm -r ${data}`);
    await start("z3");
    await start("z1");
    expect(await client("z1", "get /orders")).toMatch(/^kept$/m);
    expect(await judge("z2")).toBe("R2");
  },
);
