import { expect, it } from "vitest";
import { checkLabRequirements } from "../../tools/lab/start-lab";
import { startDedicatedCluster } from "./own-cluster";
import { createStartHelpers } from "./start-plans";

const options = { skip: checkLabRequirements() !== null, timeout: 600_000 };

it(
  "live: cassandra / safe-starts: a node is not stopped if it could not start again with its data",
  options,
  async () => {
    const { lab, console } = await startDedicatedCluster("cassandra", { recipe: "cassandra-single" });
    const { judge, expectRefusedEdits } = createStartHelpers(lab, console, "cassandra/restart-node");
    const folder = "/opt/cassandra/conf";
    await lab.run("cn1", `echo '#-Dcassandra.replace_address=10.0.0.9' >${folder}/jvm-server.options`);
    expect.soft(await judge("cn1")).toBe("R2");
    await expectRefusedEdits("cn1", `${folder}/cassandra.yaml`, {
      "s/^cluster_name.*/cluster_name: other/": "setting-changed",
      "s/^num_tokens.*/num_tokens: 16/": "setting-changed",
      "s,/var/lib/cassandra/data,/srv/new,": "setting-changed",
      "s/^concurrent_reads/concurent_reads/": "key-misspelled",
      "s/^commitlog_sync:/ &/": "file-invalid",
      "$a client_encryption_options: {enabled: true, keystore: /etc/gone.jks}": "file-missing",
    });
    await expectRefusedEdits("cn1", `${folder}/cassandra-rackdc.properties`, { "s/rack1/rack9/": "setting-changed" });
    await expectRefusedEdits("cn1", `${folder}/jvm-server.options`, { "s/^#//": "replace-address-left" });

    await lab.run("cn1", "systemctl kill -s KILL cassandra; systemctl stop cassandra");
    expect.soft(await judge("cn1")).toBe("R2");
    await lab.run("cn1", "rm -r /var/lib/cassandra/data");
    expect(await judge("cn1")).toBe("R3 safety/start.all-empty");
  },
);
