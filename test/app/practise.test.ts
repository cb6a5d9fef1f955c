import { expect } from "@playwright/test";
import { beforeAll, it } from "vitest";
import { withPractice } from "../../tools/demo/open-practice";
import { checkLabRequirements } from "../../tools/lab/start-lab";
import { ensureDisplay } from "../../tools/setup/display";
import { openPage } from "../../tools/demo/navigation";
import { checkAllAppearances } from "./appearance";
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

test(
  "a host is taken out of service and returned, and then its cluster is patched",
  () =>
    withPractice({ action: "postgresql/switchover" }, async (page) => {
      await page.getByRole("tab", { name: "Health" }).click();
      await expect(page.getByText(/^The failover candidate (?:has received|is up to)/)).toBeVisible(patient);
      await saveScreenshot(page, "readiness");
      await openPage(page, "Servers");
      await page.getByRole("button", { name: "Maintenance of p1" }).click();
      const press = (name) => page.getByRole("button", { name, exact: true }).click(patient);
      const check = (name) => checkAllAppearances(page, name);
      await press("Take out of service…");
      await page.getByLabel("Confirmation").pressSequentially("p1", patient);
      await page.getByLabel("Reason").fill("new kernel");
      await check("host-take-out-plan");
      await press("Take out of service");
      await expect(page.getByText("p1 is out of service.")).toBeVisible(patient);
      await check("host-out");
      await press("Return to service");
      await expect(page.getByRole("button", { name: "Take out of service…" })).toBeVisible(patient);
      await check("host-back");

      await press("Hosts");
      await press("Patch hosts…");
      await page.getByLabel("Hosts, clusters or environments").first().click();
      await page.getByRole("option", { name: "practice" }).click();
      await page.keyboard.press("Escape");
      await page.getByLabel(/^Command/).fill("touch /root/patched");
      await page.getByLabel("Reboot each host").uncheck();
      await check("patch-form");
      await press("Plan the waves");
      await page.getByLabel("Confirmation").pressSequentially("patch 3 hosts", patient);
      await expect(page.getByRole("list", { name: "Waves" }).getByRole("listitem")).toHaveText([
        /p2/,
        /p3/,
        /switchover p1 →/,
        /→ p1/,
      ]);
      await check("patch-plan");
      await press("Start patching");
      await expect(page.getByText("Patching: 1 of 3")).toBeVisible(patient);
      await press("Pause");
      await expect(page.getByText("Patching is paused")).toBeVisible(patient);
      await expect(page.getByText("not finished")).toHaveCount(0);
      await check("patch-paused");
      await press("Continue");
      await expect(page.getByText("Patching has ended: 3 of 3")).toBeVisible({ timeout: 240_000 });
      await check("patch-report");
    }),
  600_000,
);
