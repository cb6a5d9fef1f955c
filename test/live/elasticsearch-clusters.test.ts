import { describe, expect, it } from "vitest";
import { checkLabRequirements } from "../../tools/lab/start-lab";
import { discoverWithLogin, expectSnapshotListed } from "./elasticsearch/secured";
import { useSearchSite } from "./elasticsearch/site";

const why = checkLabRequirements("opensearch");

describe.skipIf(why !== null)(`OpenSearch, started by hand ${why ?? ""}`, { timeout: 600_000 }, () => {
  const site = useSearchSite("opensearch", "2.19.1");

  it("live: elasticsearch / A: finds OpenSearch with its start script, and its snapshots", async () => {
    const { clusterId, settings } = await discoverWithLogin(site, "os2");
    expect(settings.control).toContain('"start":["/opt/opensearch-2.19.1/bin/opensearch","-d","-p",');
    await site.record("healthy-opensearch", "No fault; OpenSearch with its security plugin, started by hand.");
    await expectSnapshotListed(site, clusterId);
  });

  it("live: elasticsearch / start-cluster: a cold start leaves out a node that would found a new cluster", async () => {
    const file = "/etc/opensearch/opensearch.yml";
    await site.recover("stop-cluster", "all", "R2");
    await site.record("all-stopped", "Every OpenSearch node was stopped.");
    await site.lab.run(
      "os3",
      `mv /var/lib/opensearch/nodes /var/lib/opensearch/kept; echo 'cluster.initial_master_nodes: [os3]' >> ${file}`,
    );
    const answer = await site.console.plan("elasticsearch/start-cluster", "all");
    expect.soft(JSON.stringify(answer)).toContain("elasticsearch/would-found-cluster");
    await site.lab.run("os3", `mv /var/lib/opensearch/kept /var/lib/opensearch/nodes; sed -i '$d' ${file}`);
    await site.recover("start-cluster", "all", "R2");
    await site.expectNothingLost();
  });

  it("live: elasticsearch / second-cluster: reports a node that was started empty with the bootstrap setting", async () => {
    await site.client.stop();
    await site.lab.run(
      "os3",
      `pid=$(pgrep -x java); kill -KILL $pid; tail --pid=$pid -f /dev/null; rm -r /var/lib/opensearch/nodes
sed -i /^discovery.seed_hosts/d /etc/opensearch/opensearch.yml
echo 'cluster.initial_master_nodes: [os3]' >> /etc/opensearch/opensearch.yml; start-node`,
    );
    expect(await site.waitForFinding("TwoMasters")).toMatchObject({ level: "critical" });
    await site.record("split-view", "An emptied OpenSearch node founded a cluster of its own.");
  });
});
