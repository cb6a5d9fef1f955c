// The pages of one cluster, with their menus and dialogs.
import type { Page } from "@playwright/test";
import { listEngineTabs } from "../../../contract/logic/traits";
import { listClusterPages } from "../../../renderer/state/route";
import { findActionsButton } from "../../demo/navigation";
import { getGalleryTimeMs } from "../clock";
import { getCaseEngine, listRecordedClusterIds } from "../recorded-fleet";
import { clickButton, healthyCase, hostLostCase, onPage, primaryKilledCase, type View } from "./view";

const outage = onPage(primaryKilledCase, "overview");
const withBackups = { clusterIds: [healthyCase], hasBackups: true } as const;
const ago = (ms: number) => ({ atMs: getGalleryTimeMs() - ms });

export const clusterViews: readonly View[] = [
  { name: "loading-cluster", place: outage, options: { read: "not-yet" } },
  { name: "stale-cluster", place: outage, options: { read: "long-ago" } },
  { name: "zoomed", place: outage, width: 640, height: 360 },
  { name: "why-stopped", place: outage, height: 1150, act: (page) => page.locator(".incident summary").last().click() },
  { name: "cluster-settings", place: outage, act: clickButton(/^Connection of | 的连接$/) },
  { name: "partly-read", place: onPage("postgresql/one-node-unreachable", "overview") },
  { name: "host-lost", place: onPage(hostLostCase, "overview") },
  { name: "successors-differ", place: onPage("postgresql/successors-differ", "overview"), height: 1200 },
  { name: "indices", place: onPage("elasticsearch/node-stopped", "overview"), height: 1200 },
  { name: "flink-dismiss", place: onPage("flink/job-vanished", "overview"), act: acceptFirstFinding },
  { name: "muting", place: onPage("redis-cluster/limits", "overview"), act: clickButton(/^(Notifications|通知)$/) },

  { name: "backup-sources", place: onPage(healthyCase, "backups"), options: withBackups, height: 1100 },
  {
    name: "backup-form",
    place: onPage(healthyCase, "backups"),
    options: withBackups,
    height: 1100,
    act: clickButton(/Add a source|添加备份源/),
  },
  { name: "verification", place: onPage(healthyCase, "consistency"), height: 1300 },
  { name: "verification-start", place: onPage("kafka/healthy", "consistency"), act: openVerification },
  { name: "log-patterns", place: onPage(primaryKilledCase, "logs") },
  { name: "log-lines", place: onPage(primaryKilledCase, "logs", ago(8_000)) },

  { name: "look-back", place: onPage(primaryKilledCase, "overview", ago(180_000)) },
  { name: "look-back-evidence", place: onPage(primaryKilledCase, "overview", ago(60_000)), act: openEvidence },
  { name: "look-back-servers", place: onPage(primaryKilledCase, "servers", ago(180_000)) },

  ...[healthyCase, primaryKilledCase, "kafka/healthy"].map((clusterId): View => ({
    name: `menu-actions-${clusterId.replace("/", "-")}`,
    place: onPage(clusterId, "overview"),
    act: (page) => findActionsButton(page).click(),
  })),
  { name: "menu-period", place: onPage(healthyCase, "activity"), act: (page) => page.locator(".chip.period").click() },
  { name: "menu-report", place: onPage(healthyCase, "overview"), act: openReportOptions },
];

/** Lists every page of every recorded case. */
export function listCaseViews(): readonly View[] {
  return listRecordedClusterIds().flatMap((clusterId) =>
    listClusterPages(getCaseEngine(clusterId).open(listEngineTabs)).map((page) => ({
      name: `case-${clusterId.replace("/", "-")}-${page}`,
      place: onPage(clusterId, page),
    })),
  );
}

async function acceptFirstFinding(page: Page): Promise<void> {
  const buttons = page.getByRole("button", { name: /^(Accept|接受)…$/ });
  await buttons.first().click();
}

async function openVerification(page: Page): Promise<void> {
  await page.getByRole("button", { name: /^(Verify data|校验数据)$/ }).click();
  await page.getByRole("dialog").waitFor();
}

async function openEvidence(page: Page): Promise<void> {
  await page.locator(".incident summary").click();
  await page.locator(".incident details button").last().click();
  await page.getByRole("dialog").waitFor();
}

async function openReportOptions(page: Page): Promise<void> {
  await page.locator("[data-control=report]").click();
  await page.getByRole("menuitem").last().click();
}
