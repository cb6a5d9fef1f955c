import { describe, expect, it } from "vitest";
import { searchLogin } from "../../tools/lab/clusters/elasticsearch";
import { checkLabRequirements } from "../../tools/lab/start-lab";
import { useSearchSite } from "./elasticsearch/site";
import { listOpenDrift } from "./verify/helpers";

type Site = ReturnType<typeof useSearchSite>;

async function discoverWithLogin(site: Site, host: string) {
  const { clusters, problems } = await site.console.ask("discovery:start", {
    discoveryId: "live",
    login: { host },
    service: { user: searchLogin.user, certFile: "", keyFile: "" },
  });
  expect(problems).toEqual([]);
  expect(clusters.map(({ members }) => members.length)).toEqual([3]);
  expect(clusters[0].members[0].settings).toMatchObject({ tls: true, user: searchLogin.user });
  const { clusterId } = await site.console.keep(clusters[0], "search");
  await site.waitUntilHealthy();
  expect.soft(await listOpenDrift(site.console)).toEqual([]);
  return { clusterId, settings: clusters[0].members[0].settings };
}

async function expectSnapshotListed(site: Site, clusterId: string): Promise<void> {
  await site.api("PUT", "_snapshot/nightly", { type: "fs", settings: { location: "/mnt/shared/nightly" } });
  await site.api("PUT", "_snapshot/nightly/first?wait_for_completion=true");
  const { candidates } = await site.console.ask("backups:discover", { clusterId, otherNodes: [] });
  expect(candidates.map(({ source }) => source.location)).toEqual(["nightly"]);
  await site.console.ask("backups:save", { clusterId, source: candidates[0].source });
  await site.console.ask("backups:refresh", { clusterId });
  const { backups } = await site.console.read();
  expect(backups.sources[0].reading.backups).toMatchObject([{ label: "first", state: "usable" }]);
  expect(backups.sources[0].reading.coverage.missing).toEqual([]);
}

const whyNotOpen = checkLabRequirements("opensearch");

describe.skipIf(whyNotOpen !== null)(`OpenSearch, started by hand ${whyNotOpen ?? ""}`, { timeout: 600_000 }, () => {
  const site = useSearchSite("opensearch", "2.19.1");

  it("live: elasticsearch / A: finds OpenSearch with its start script, and its snapshots", async () => {
    const { clusterId, settings } = await discoverWithLogin(site, "os2");
    expect(settings.control).toContain('"start":["/opt/opensearch-2.19.1/bin/opensearch","-d","-p",');
    await site.record("healthy-opensearch", "No fault; OpenSearch with its security plugin, started by hand.");
    await expectSnapshotListed(site, clusterId);
  });

  it("live: elasticsearch / move-master: OpenSearch hands over to the named node", async () => {
    const successor = (await site.findMaster()) === "os2" ? "os3" : "os2";
    await site.recover("move-master", successor, "R2");
    expect(await site.findMaster()).toBe(successor);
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

const whyNot8 = checkLabRequirements("elasticsearch-8");

describe.skipIf(whyNot8 !== null)(`Elasticsearch 8 with TLS and logins ${whyNot8 ?? ""}`, { timeout: 600_000 }, () => {
  const site = useSearchSite("elasticsearch-8", "8.19.4");

  it("live: elasticsearch / A: finds version 8 behind its launcher, and its snapshots", async () => {
    const { clusterId, settings } = await discoverWithLogin(site, "et2");
    expect(settings).toMatchObject({
      control: "systemd:elasticsearch.service",
      configFile: "/etc/elasticsearch/elasticsearch.yml",
    });
    await site.record("healthy-8", "No fault, with TLS and a login.");
    await expectSnapshotListed(site, clusterId);
  });

  it("live: elasticsearch / monitor-only: the privilege monitor is enough to find a cause", async () => {
    for (const member of ["et1", "et2", "et3"]) await site.console.change(member, { user: "watcher" });
    try {
      await site.api("PUT", "nowhere?timeout=1s", { settings: { "index.routing.allocation.require.zone": "none" } });
      expect(await site.waitForFinding("PrimariesUnassigned")).toMatchObject({ causes: ["cause.filter"] });
      expect((await site.console.read()).findings.filter(({ level }) => level === "unknown")).toEqual([]);
    } finally {
      await site.api("DELETE", "nowhere");
      for (const member of ["et1", "et2", "et3"]) await site.console.change(member, { user: searchLogin.user });
    }
  });

  it("live: elasticsearch / restart-node: moves the master of version 8, and restarts it", async () => {
    const successor = (await site.findMaster()) === "et2" ? "et3" : "et2";
    await site.recover("move-master", successor, "R2");
    await site.recover("restart-node", successor, "R2");
    await site.expectNothingLost();
  });
});
