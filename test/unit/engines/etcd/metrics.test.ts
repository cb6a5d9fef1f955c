import { expect, it } from "vitest";
import { createEtcdProbes } from "../../../../main/engines/etcd/reading/probes";
import { etcdSettings } from "../../../../main/engines/etcd/settings";
import { buildMemberConfig } from "../../../../main/fleet/inventory/gather";
import { findResponse, listCaseNames } from "../../../../tools/record/case";

const { metrics } = createEtcdProbes(
  buildMemberConfig({ settings: etcdSettings }, { member: "e1", node: "e1", settings: {} }),
);

it("keeps a small part of every recorded metrics page, which gives the same values as the whole", () => {
  const pages = listCaseNames("etcd")
    .flatMap((name) => findResponse("etcd", name, "e1", "metrics") ?? [])
    .filter((text) => text.startsWith("HTTP/1.1 200 "));
  expect(pages.length).toBeGreaterThan(5);
  for (const page of pages) {
    expect(metrics.parse(metrics.condense(page))).toEqual(metrics.parse(page));
    expect(metrics.condense(page).length).toBeLessThan(12_000);
  }
});

it.each(["HTTP/1.1 404 Not Found\n\n404 page not found\n", "HTTP/1.1 200 OK\n\n<html>A proxy</html>"])(
  "keeps a response whole that has no metrics: %j",
  (text) => expect(metrics.condense(text)).toBe(text),
);
