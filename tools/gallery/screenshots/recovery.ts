// Plans, and each stage of a run.
import type { Page } from "@playwright/test";
import type { RecoveryOptionValues } from "../../../contract/model/recovery";
import type { Route } from "../../../renderer/state/route";
import {
  clickButton,
  healthyCase,
  hostLostCase,
  offlinePartitionCase,
  onPage,
  primaryKilledCase,
  type View,
} from "./view";

const recovery = onPage(primaryKilledCase, "recovery");
const showCommands = clickButton(/^(Show scripts and checks|显示脚本和检查)$/);

function onPlan(clusterId: string, action: string, target: string, options?: RecoveryOptionValues): Route {
  return onPage(clusterId, "recovery", { wanted: { action, target, ...(options && { options }) } });
}

const onFlinkPlan = (submitCommand: string): Route =>
  onPlan("flink/healthy", "flink/restart-job", "count", { submitCommand });

export const recoveryViews: readonly View[] = [
  { name: "recovery-plan", place: onPlan(primaryKilledCase, "postgresql/failover", "pg-2") },
  {
    name: "forced-plan",
    place: onPlan(hostLostCase, "postgresql/failover-on-attestation", "p2"),
    width: 1366,
    height: 768,
  },
  {
    name: "switchover-plan",
    place: onPlan(healthyCase, "postgresql/switchover", "pg-2"),
    height: 3000,
    act: showCommands,
  },
  {
    name: "wrong-role",
    place: onPlan("postgresql/standby-stopped", "postgresql/start-standby", "pg-3"),
    height: 1100,
    act: showCommands,
  },
  { name: "rolling-plan", place: onPlan("zookeeper/healthy", "zookeeper/rolling-restart", "all") },
  { name: "unclean-plan", place: onPlan(offlinePartitionCase, "kafka/elect-unclean", "notes") },
  {
    name: "balancer-plan",
    place: onPlan("hdfs/healthy-uneven", "hdfs/start-balancer", "50 MiB/s", { thresholdPercent: 5 }),
  },
  { name: "flink-options-needed", place: onFlinkPlan("flink run -d /opt/jobs/count.jar") },
  { name: "flink-savepoint-plan", place: onFlinkPlan('flink run -d -s "$SAVEPOINT" /opt/jobs/count.jar') },

  ...(["running", "in-doubt", "stopped", "done", "undone"] as const).map((run): View => ({
    name: `recovery-${run}`,
    place: recovery,
    options: { run },
  })),
  ...(["done", "failed"] as const).map((run): View => ({
    name: `recovery-notes-${run}`,
    place: recovery,
    options: { clusterIds: [primaryKilledCase], run, hasNotes: true },
  })),
  {
    name: "recovery-unverified",
    place: recovery,
    options: { clusterIds: [primaryKilledCase], run: "done", isUnverified: true },
  },
  { name: "rolling-stopped", place: onPage("zookeeper/healthy", "recovery"), options: { run: "stopped" } },

  {
    name: "recovery-automatic",
    place: onPage(healthyCase, "recovery"),
    height: 1400,
    act: (page) => page.locator("summary", { hasText: /Automatic|自动/ }).click(),
  },
  { name: "by-itself", place: recovery, options: { isUpcoming: true }, act: showAutomaticRecovery },
];

async function showAutomaticRecovery(page: Page): Promise<void> {
  const heading = page.locator("summary", { hasText: /^(Automatic|自动)/ });
  await heading.click();
  await page.locator("details", { has: heading }).last().scrollIntoViewIfNeeded();
}
