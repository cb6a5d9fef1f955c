import { expect } from "vitest";
import { searchLogin } from "../../../tools/lab/clusters/elasticsearch";
import { listOpenDrift } from "../verify/helpers";
import type { useSearchSite } from "./site";

type Site = ReturnType<typeof useSearchSite>;

export async function discoverWithLogin(site: Site, host: string) {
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

export async function expectSnapshotListed(site: Site, clusterId: string): Promise<void> {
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
