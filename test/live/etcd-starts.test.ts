import { expect, it } from "vitest";
import { checkLabRequirements } from "../../tools/lab/start-lab";
import { startDedicatedCluster } from "./own-cluster";
import { createStartHelpers } from "./start-plans";

const options = { skip: checkLabRequirements() !== null, timeout: 600_000 };

it(
  "live: etcd / safe-starts: a cold start works, and empty or restored members never displace the data",
  { ...options, tags: ["core"] },
  async () => {
    const { lab, console } = await startDedicatedCluster("etcd");
    const { judge, runOn, start, expectRefusedEdits } = createStartHelpers(lab, console, "etcd/restart-member");
    const [all, damaged, data] = [["e1", "e2", "e3"], ["e1", "e2"], "/var/lib/etcd/default"];
    const write = (count: number) =>
      lab.run(
        "e1",
        `for i in $(seq ${count}); do curl -sf 127.0.0.1:2379/v3/kv/put -d '{"key":"YQ==","value":"Yg=="}'; done`,
      );
    await runOn(damaged, `cp -a --sparse=always ${data} /root/old`);
    await write(5);
    expect.soft(await judge("e1")).toBe("R2");
    await expectRefusedEdits("e1", "/etc/default/etcd", {
      '$a ETCD_FORCE_NEW_CLUSTER="true"': "forces-new-cluster",
      '$a DAEMON_ARGS="--force-new-cluster"': "forces-new-cluster",
      "$a ETCD_DATA_DIR=/srv/new": "setting-changed",
      "$a ETCD_QUOTA_BACKEND_BYTES=8G": "setting-invalid",
      "s/http:/https:/; $a ETCD_CERT_FILE=/etc/gone.pem": "file-missing",
    });

    await runOn(all, "systemctl stop --no-block etcd; systemctl kill -s KILL etcd || :; systemctl stop etcd");
    for (const member of ["e2", "e1", "e3"]) await start(member);

    await runOn(all, "systemctl stop etcd");
    await runOn(damaged, `rm -r ${data}; cp -a /root/old ${data}`);
    await lab.run("e1", "systemctl start --no-block etcd");
    // The unit is never ready without a quorum, and a member whose process has not appeared yet has no vote.
    await console.until(({ findings }) => findings.filter(({ kind }) => kind === "stopped").length === 2);
    expect.soft(await judge("e2"), "restored").toBe("refused safety/start.majority-without-data");

    await runOn(damaged, `systemctl stop etcd; rm -r ${data}`);
    expect.soft(await judge("e1"), "emptied").toBe("refused etcd/empty-without-quorum");
    // The new cluster has the same IDs as the old one, and soon a longer log.
    await runOn(damaged, "sleep 3; systemctl start etcd");
    expect.soft(await judge("e3")).toBe("refused etcd/cluster-lacks-data");
    await write(30);
    expect.soft(await judge("e3"), "longer log").toBe("refused etcd/cluster-lacks-data");
  },
);
