import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import type { Page } from "@playwright/test";
import { launchApp } from "../../test/app/launch";
import { password as postgresPassword, drillTargets } from "../drill/targets";
import { startLab, type Lab } from "../lab/start-lab";
import { openLabConsole } from "../lab/console";
import { openPage } from "./navigation";
import { prepareFaultForRecovery } from "./prepare-fault";
import { readRecord, writeRecord } from "../lab/saved-state";

const name = "practice";
/** The engines whose recoveries are practised with the password and the settings that a drill gives them. */
const preparedEngines = ["postgresql", "patroni", "mysql", "redis-sentinel", "redis-cluster"];
const getLabPassword = (engine: string): string => (engine === "cassandra" ? "cassandra" : postgresPassword);

/**
 * Starts a lab cluster and a separate app instance without the user's clusters, then opens the plan for a recovery.
 * Everything is removed when `use` finishes. `isPlanned` is false if the recovery is unavailable, in which case the app
 * shows the reason.
 */
export async function withPractice(
  { action, hostCount }: { readonly action: string; readonly hostCount?: number | undefined },
  use: (page: Page, isPlanned: boolean) => Promise<unknown>,
): Promise<void> {
  const [engine = ""] = action.split("/");
  const lab = await startLab(engine, { say: console.log, hostCount });
  const directory = mkdtempSync(join(tmpdir(), "evenkeel-practice-"));
  try {
    const target = await preparePractice(lab, engine, action, directory);
    const { app, page } = await launchApp(directory, lab.sshConfigPath, { args: ["--quit-on-close"] });
    try {
      await navigateToPlan(page, getLabPassword(engine), target === null ? null : action);
      await use(page, target !== null);
    } finally {
      await app.close();
    }
  } finally {
    await lab.stop();
    rmSync(directory, { recursive: true, force: true });
  }
}

async function preparePractice(lab: Lab, engine: string, action: string, directory: string): Promise<string | null> {
  if (preparedEngines.includes(engine)) await drillTargets[engine].prepare(lab);
  const client = openLabConsole(lab.sshConfigPath, getLabPassword(engine));
  try {
    await client.findAndKeep(lab.hosts[0]?.name ?? "", engine, name);
    writeRecord(directory, "inventory", readRecord(client.directory, "inventory"));
    return await prepareFaultForRecovery(lab, client, action);
  } finally {
    await client.close();
  }
}

/** Navigates to the recovery plan. The selectors avoid UI text, because the window is in the user's language. */
async function navigateToPlan(page: Page, password: string, action: string | null): Promise<void> {
  page.setDefaultTimeout(120_000);
  const passwordInput = page.locator("input[type=password]");
  const submitPassword = async (): Promise<void> => {
    await passwordInput.fill(password);
    await passwordInput.press("Enter");
  };
  await page.addLocatorHandler(passwordInput, submitPassword, { noWaitAfter: true });
  await page.getByRole("button", { name }).first().click();
  await openPage(page, "Actions");
  if (action === null) return;
  await page.locator(`[data-action="${action}"] button`).last().click();
  await page.locator(".approval").waitFor();
}
