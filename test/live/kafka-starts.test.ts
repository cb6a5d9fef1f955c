import { expect, it } from "vitest";
import { checkLabRequirements } from "../../tools/lab/start-lab";
import { createKafkaAdmin, hasFindings } from "./kafka-admin";
import { startDedicatedCluster } from "./own-cluster";
import { createStartHelpers } from "./start-plans";

const options = { skip: checkLabRequirements() !== null, timeout: 600_000 };

it("live: kafka / safe-starts: a cold start works, and emptied servers never displace the data", options, async () => {
  const { lab, console } = await startDedicatedCluster("kafka", { recipe: "kafka-combined" });
  const { judge, runOn, start, expectRefusedEdits } = createStartHelpers(lab, console, "kafka/restart-server");
  const admin = createKafkaAdmin(() => lab, "m3");
  const [file, data] = ["/opt/kafka/config/server.properties", "/var/lib/kafka"];
  const kill = "systemctl kill -s KILL kafka; systemctl stop kafka";
  expect.soft(await judge("m1")).toBe("R2 safety/limit.unawaited-writes");
  await expectRefusedEdits("m1", file, {
    "s/^node.id=.*/node.id=9/": "setting-changed",
    "s,^log.dirs=.*,log.dirs=/srv/new,": "setting-changed",
    "$a log.retention.hours=7d": "setting-invalid",
    "s/SASL_PLAINTEXT/SASL_SSL/; $a ssl.keystore.location=/etc/gone.jks": "file-missing",
  });

  // m1 becomes the last in-sync replica of a partition, and then all servers go down.
  await admin.createTopic("pair", [1, 2]);
  await lab.run("m2", "systemctl stop kafka");
  await console.until(hasFindings("degraded kafka/PartitionsLackReplicas"));
  await runOn(["m1", "m3"], kill);
  expect.soft(await judge("m1"), "after a power cut").toBe("R2 safety/start.waits-for-quorum");
  await lab.run("m1", `mv ${data}/a/__cluster_metadata-0 /root/`);
  expect.soft(await judge("m1"), "no metadata").toBe("refused safety/start.majority-without-data");
  await lab.run(
    "m1",
    `id=$(sed -n s/^cluster.id=//p ${data}/a/meta.properties); rm -r ${data}/[ab]; grep -v quorum.voters ${file} >/tmp/alone
    echo controller.quorum.bootstrap.servers=m1:9093 >>/tmp/alone; /opt/kafka/bin/kafka-storage.sh format -c /tmp/alone -t $id --standalone`,
  );
  expect.soft(await judge("m1"), "formatted").toBe("refused kafka/start-intact-first kafka/only-voter");
  await lab.run("m1", `rm -r ${data}/a/__cluster_metadata-0`);

  await start("m2");
  await start("m3");
  await console.until(hasFindings("critical kafka/PartitionsOffline"));
  expect(await judge("m1")).toBe("refused kafka/last-copy-emptied");
  expect((await console.recover("kafka/elect-unclean", "pair")).state).toBe("done");
  expect(await judge("m1")).toBe("R2");
});
