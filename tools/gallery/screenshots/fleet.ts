// The pages that cover several clusters.
import type { Page } from "@playwright/test";
import type { Route } from "../../../renderer/state/route";
import { getGalleryTimeMs } from "../clock";
import { listFleetClusterIds } from "../options";
import {
  healthyCase,
  hostLostCase,
  offlinePartitionCase,
  openIncident,
  platformCases,
  platformOptions,
  platformPlace,
  primaryKilledCase,
  type View,
} from "./view";

const fleet: Route = { kind: "fleet" };
const readiness: Route = { kind: "readiness" };
const incidents: Route = { kind: "incidents" };

export const fleetViews: readonly View[] = [
  { name: "fleet", place: fleet },
  { name: "fleet-wide", place: fleet, width: 1920, height: 1080 },
  { name: "fleet-whole", place: fleet, options: { clusterIds: listFleetClusterIds(primaryKilledCase, true) } },
  { name: "fleet-empty", place: fleet, options: { clusterIds: [] } },
  { name: "fleet-host-lost", place: fleet, clusterId: hostLostCase },
  { name: "fleet-errors", place: fleet, clusterId: "mysql/leader-killed" },
  { name: "loading-fleet", place: fleet, options: { read: "not-yet" } },
  { name: "stale-fleet", place: fleet, options: { read: "long-ago" } },
  { name: "look-back-fleet", place: { kind: "fleet", atMs: getGalleryTimeMs() - 180_000 } },
  { name: "finder", place: fleet, act: findServer },

  { name: "platform-fleet", place: fleet, options: platformOptions },
  { name: "platform-platform", place: platformPlace, options: platformOptions },
  { name: "platform-starting", place: platformPlace, options: { ...platformOptions, isStarting: true } },
  { name: "platform-plan", place: platformPlace, options: platformOptions, act: planPlatformStop },

  { name: "readiness", place: readiness },
  { name: "readiness-answer", place: readiness, act: openAnswer },
  { name: "readiness-what-if", place: readiness, act: selectTwoHosts },

  {
    name: "incident-list",
    place: incidents,
    options: {
      ...platformOptions,
      clusterIds: [primaryKilledCase, hostLostCase, offlinePartitionCase, ...platformCases],
      run: "done",
    },
  },
  { name: "incident-resolved", place: incidents, options: { run: "done" }, height: 1250, act: openIncident },
  { name: "incident-platform", place: incidents, options: platformOptions, act: openIncident },

  { name: "alerts", place: { kind: "alerts" } },
  { name: "alerts-form", place: { kind: "alerts" }, height: 1000, act: addWeeklyChannel },
  { name: "settings", place: { kind: "settings" } },

  { name: "hosts", place: { kind: "hosts" } },
  ...["pg-1", "s1", "r1"].map((node): View => ({
    name: `host-${node}`,
    place: { kind: "host", node },
    clusterId: healthyCase,
  })),
  {
    name: "host-maintained",
    place: { kind: "host", node: "pg-1" },
    options: { clusterIds: [primaryKilledCase, healthyCase], isUpcoming: true },
  },
];

async function findServer(page: Page): Promise<void> {
  await page.keyboard.press("Control+k");
  await page.getByRole("dialog").getByRole("textbox").fill("pg-1");
}

async function planPlatformStop(page: Page): Promise<void> {
  await page.getByRole("button", { name: /Stop the platform|停止平台/ }).click();
  await page.locator(".approval").waitFor();
}

async function openAnswer(page: Page): Promise<void> {
  const row = page.getByRole("row", { name: /^catalog/ });
  await row.locator(".answer").nth(7).click();
}

async function selectTwoHosts(page: Page): Promise<void> {
  for (const host of ["z1", "z2"]) {
    await page.locator(".mantine-MultiSelect-inputField").fill(host);
    await page.getByRole("option", { name: host, exact: true }).click();
  }
  await page.keyboard.press("Escape");
  await page.locator(".label-form").scrollIntoViewIfNeeded();
}

async function addWeeklyChannel(page: Page): Promise<void> {
  await page.locator("[data-control=add-channel]").click();
  await page.getByRole("dialog").locator("select:has([value=weekly])").selectOption("weekly");
}
