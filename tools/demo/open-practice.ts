import { copyFileSync, mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import type { Page } from "@playwright/test";
import { launchApp } from "../../test/app/launch";
import { password as postgresPassword, subjects } from "../drill/subjects";
import { startLab, type Lab } from "../lab/start-lab";
import { openConsole } from "../lab/console";
import { stage } from "./stage";

const name = "practice";
const passwordOf = (engine: string): string => (engine === "cassandra" ? "cassandra" : postgresPassword);

/**
 * Opens a second app, which knows none of the person's clusters, at the plan of a recovery on a cluster of the lab. All of it is gone when `use`
 * has ended; `isPlanned` is false where the recovery is not offered, and the app then shows why.
 */
export async function withPractice(
  { action, hostCount }: { readonly action: string; readonly hostCount?: number | undefined },
  use: (page: Page, isPlanned: boolean) => Promise<unknown>,
): Promise<void> {
  const [engine = ""] = action.split("/");
  const lab = await startLab(engine, { say: console.log, hostCount });
  const directory = mkdtempSync(join(tmpdir(), "evenkeel-practice-"));
  try {
    const target = await prepare(lab, engine, action, directory);
    const { app, page } = await launchApp(directory, lab.sshConfigPath);
    try {
      await leadTo(page, passwordOf(engine), target === null ? null : action);
      await use(page, target !== null);
    } finally {
      await app.close();
    }
  } finally {
    await lab.stop();
    rmSync(directory, { recursive: true, force: true });
  }
}

async function prepare(lab: Lab, engine: string, action: string, directory: string): Promise<string | null> {
  await subjects[engine]?.prepare(lab);
  const desk = openConsole(lab.sshConfigPath, passwordOf(engine));
  try {
    await desk.findAndKeep(lab.hosts[0]?.name ?? "", engine, name);
    copyFileSync(join(desk.directory, "inventory.json"), join(directory, "inventory.json"));
    return await stage(lab, desk, action);
  } finally {
    await desk.close();
  }
}

/** By no words of the window, which speaks the person's language. */
async function leadTo(page: Page, password: string, action: string | null): Promise<void> {
  page.setDefaultTimeout(120_000);
  const question = page.locator("input[type=password]");
  const answer = async (): Promise<void> => {
    await question.fill(password);
    await question.press("Enter");
  };
  await page.addLocatorHandler(question, answer, { noWaitAfter: true });
  await page.getByRole("button", { name }).first().click();
  await page.locator("[role=tab][id$=recovery]").click();
  if (action === null) return;
  await page.locator(`[data-action="${action}"] button`).last().click();
  await page.locator(".approval").waitFor();
}
