import { expect } from "@playwright/test";
import { beforeAll, it } from "vitest";
import { withPractice } from "../../tools/demo/open-practice";
import { checkLabRequirements } from "../../tools/lab/start-lab";
import { ensureDisplay } from "../../tools/setup/display";
import { findAccessibilityProblems } from "./accessibility";
import { saveScreenshot } from "./launch";

const test = it.skipIf(checkLabRequirements() !== null);
const patient = { timeout: 120_000 };

beforeAll(ensureDisplay);

test("a failover can be practised on a cluster whose primary was killed for the exercise", () =>
  withPractice({ action: "postgresql/failover", hostCount: 4 }, async (page) => {
    await page.getByLabel("Confirmation").pressSequentially("practice");
    const approve = page.getByRole("button", { name: /^Fail over to p\d$/ });
    const successor = (await approve.innerText()).trim().split(" ").at(-1);
    await approve.click();
    await expect(page.getByRole("region", { name: "done and verified" })).toBeVisible(patient);
    await page.getByText("Practise a recovery").click();
    await page.getByRole("combobox", { name: "Practise a recovery" }).selectOption("postgresql/switchover");
    await page.getByText("npm run practise postgresql/switchover 4").scrollIntoViewIfNeeded();
    await saveScreenshot(page, "practise");
    await page.getByRole("tab", { name: "Health" }).click();
    // The panel opens with the dead server, and only the new primary's failure would need this recovery again.
    await page.getByRole("region", { name: "Topology" }).getByRole("button", { name: successor, exact: true }).click();
    const lastTime = page
      .locator(".outcomes")
      .getByText(/^The last run of this action took .*, on the cluster practice$/);
    await lastTime.scrollIntoViewIfNeeded();
    await saveScreenshot(page, "readiness-after");
  }));

test("a host is prepared for maintenance by one plan, and brought back by another", () =>
  withPractice({ action: "postgresql/switchover" }, async (page) => {
    await page.getByRole("tab", { name: "Health" }).click();
    await expect(page.getByText(/^The failover candidate (?:currently has no|is up to)/)).toBeVisible(patient);
    await saveScreenshot(page, "readiness");
    await page.getByRole("tab", { name: "Servers" }).click();
    await page.getByRole("button", { name: "Impact of stopping p1" }).click();
    for (const [way, button, then] of [
      ["away", "Prepare p1 for maintenance…", "was primary, now standby"],
      [
        "back",
        "Restore p1 after maintenance…",
        "All servers on this host have the same roles as before the maintenance.",
      ],
    ] as const) {
      await expect(page.getByRole("button", { name: button })).toBeVisible(patient);
      await saveScreenshot(page, `host-${way}`);
      await page.getByRole("button", { name: button }).click();
      await page.getByLabel("Confirmation").pressSequentially("p1");
      await page.getByLabel("Reason, such as a ticket number").fill("new kernel");
      await saveScreenshot(page, `host-${way}-plan`);
      expect(await findAccessibilityProblems(page)).toEqual([]);
      await page.getByRole("button", { name: "Run all" }).click();
      await expect(page.getByText(then)).toBeVisible(patient);
    }
  }));
