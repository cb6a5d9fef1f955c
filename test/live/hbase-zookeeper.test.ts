import { afterAll, beforeAll, describe, expect, it } from "vitest";
import { openLabConsole, summarizeRun } from "../../tools/lab/console";
import { checkLabRequirements, startLab } from "../../tools/lab/start-lab";
import { listOpenDrift } from "./verify/helpers";

const whyNot = checkLabRequirements("hbase-zookeeper");

describe.skipIf(whyNot !== null)(`the ZooKeeper that HBase runs ${whyNot ?? ""}`, { timeout: 400_000 }, () => {
  let lab;
  let app;
  const hosts = ["hb1", "hb2", "hb3"];
  const runOnAll = (script) => Promise.all(hosts.map((host) => lab.run(host, script)));
  const waitUntilHealthy = () => app.until(({ tolerances }) => tolerances[0].tolerates === 1);
  const recover = async (action) => expect(summarizeRun(await app.recover(`zookeeper/${action}`, "all"))).toBe("done");

  beforeAll(async () => {
    lab = await startLab("hbase-zookeeper");
    app = openLabConsole(lab.sshConfigPath);
  }, 600_000);
  afterAll(async () => {
    await app?.close();
    await lab?.stop();
  });

  it("live: zookeeper / A: finds HBase's ensemble, whose IDs begin at 0", async () => {
    const { clusters, problems } = await app.discover("hb2");
    expect(problems).toEqual([]);
    expect(clusters.map(({ members }) => members.map(({ settings }) => settings))).toMatchObject([
      [0, 1, 2].map((serverId) => ({ serverId, dataDirectory: "/tmp/hbase-hbase/zookeeper" })),
    ]);
    await app.keep(clusters[0], "zookeeper");
    const { findings } = await waitUntilHealthy();
    expect(findings.filter(({ code, level }) => code.startsWith("zookeeper/") && level !== "watch")).toEqual([]);
    expect(await listOpenDrift(app)).toEqual([]);
  });

  it("live: zookeeper / rolling-restart: hbase-daemon.sh applies hbase-env.sh, and keeps autostart", async () => {
    await runOnAll("echo 'export HBASE_HEAPSIZE=100' >/etc/hbase/conf/hbase-env.sh");
    await recover("rolling-restart");
    expect(await runOnAll("pgrep -a java | grep -o 'Xmx[0-9]*m'")).toEqual(hosts.map(() => "Xmx100m\n"));
    expect(await lab.run("hb3", "ls /tmp")).toContain("zookeeper.autostart");
  });
});
