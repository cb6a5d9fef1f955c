import { expect, it } from "vitest";
import { refereeTargets } from "../../../../tools/drill/referee/targets";
import { waitForOutput } from "../../../../tools/lab/clusters/cluster-recipe";
import { checkLabRequirements } from "../../../../tools/lab/start-lab";
import { expectRefereeToAgree, openNight } from "../../patch/night";

const hosts = ["n1", "n2", "n3"];
const readBootId = "cat /proc/sys/kernel/random/boot_id";
const createInput =
  "curl -sS -L -X PUT -d input -w '%{http_code}' 'http://n1:9870/webhdfs/v1/input?op=CREATE&user.name=hdfs&overwrite=true'";

it.skipIf(checkLabRequirements("hadoop") !== null)(
  "one approval patches and reboots the hosts of ZooKeeper, HDFS and YARN under a writing client",
  { timeout: 3_600_000 },
  async () => {
    const prepare = (lab) => waitForOutput(lab.run, "n1", createInput, /^201$/);
    const night = await openNight(["hadoop"], [{ ...refereeTargets.hdfs, hosts, prepare }]);
    const { clients, run, ask, onAll } = night;
    const boots = await onAll(readBootId);

    const { code, text } = await run("patch", ...hosts, "--command", "echo once >>/root/patched", "--reboot", "--yes");
    expect.soft(code).toBe(0);
    expect.soft(text).toContain("a plain WebHDFS request");

    expect(await onAll("cat /root/patched")).toEqual(["once", "once", "once"]);
    expect((await onAll(readBootId)).filter((id) => boots.includes(id))).toEqual([]);
    expect.soft(await clients[0].findLeader()).toBe("n1");
    await night.waitUntilHealthy();
    await night.expectNoWriteLost();
    expectRefereeToAgree(night, (await ask("patch", "show")).run);
    expect(night.listEvents("firing")).toEqual([]);
  },
);
