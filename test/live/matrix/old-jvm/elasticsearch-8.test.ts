import { describe, expect, it } from "vitest";
import { checkLabRequirements } from "../../../../tools/lab/start-lab";
import { discoverWithLogin, expectSnapshotListed } from "../../elasticsearch/secured";
import { useSearchSite } from "../../elasticsearch/site";

const why = checkLabRequirements("elasticsearch-8");

describe.skipIf(why !== null)(`Elasticsearch 8 with TLS and logins ${why ?? ""}`, { timeout: 600_000 }, () => {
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

  it("live: elasticsearch / move-master: moves the master of version 8", async () => {
    const successor = (await site.findMaster()) === "et2" ? "et3" : "et2";
    await site.recover("move-master", successor, "R2");
    expect(await site.findMaster()).toBe(successor);
    await site.expectNothingLost();
  });
});
