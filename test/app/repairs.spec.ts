import { expect, test } from "@playwright/test";
import { checkAllAppearances } from "./appearance";
import { saveScreenshot } from "./launch";
import { findServers } from "./reading";
import { addDemoCluster, setUpAppFixture } from "./world";

const patient = { timeout: 90_000 };
const world = setUpAppFixture();

test("a missing slot is created from its row in the fleet, and nothing is suggested before the cause is known", async () => {
  test.setTimeout(300_000);
  const { page, lab } = world();
  await addDemoCluster(page);
  await expect(findServers(page, "standby")).toHaveCount(2, patient);
  // The search for a cause can be over between two looks of the test, so the page keeps what it showed meanwhile.
  const offerCounts = await page.evaluateHandle(() => {
    const counts = [];
    new MutationObserver(() => {
      const card = document.querySelector(".incident");
      if (card?.textContent.includes("Looking for the cause…")) counts.push(card.querySelectorAll(".suggested").length);
    }).observe(document.body, { childList: true, subtree: true });
    return counts;
  });
  await lab.psql("keel-3", "ALTER SYSTEM SET primary_slot_name = 'missing'");
  await lab.psql("keel-3", "SELECT pg_reload_conf()");
  const name = "Create the slot for keel-3";
  await expect(page.getByRole("region", { name: "Now" }).getByRole("button", { name })).toBeVisible(patient);
  expect.soft([...new Set(await offerCounts.jsonValue())]).toEqual([0]);
  await checkAllAppearances(page, "repair-slot");

  await page.getByRole("button", { name: "Fleet", exact: true }).click();
  await saveScreenshot(page, "repair-fleet");
  await page.getByRole("row", { name: /demo/ }).getByRole("button", { name }).click();
  await page.locator(".approval").getByRole("button", { name }).click(patient);
  await expect(page.getByRole("region", { name: "done and verified" })).toBeVisible(patient);
  expect(
    await lab.psql("keel-1", "SELECT 1 FROM pg_replication_slots WHERE slot_name = 'missing' AND active"),
  ).toHaveLength(1);
  const maintenance = page.getByRole("heading", { name: /^(Maintenance|Other actions)$/ });
  await expect(maintenance).toBeHidden();
  await page.getByText("More actions").click();
  await expect(maintenance).toBeVisible();
  await expect(page.getByText("Remove the start check")).toHaveCount(0);
});

test("a dead primary is started without typing", async () => {
  const { page, lab } = world();
  await page.getByRole("tab", { name: "Health" }).click();
  // An unused slot may belong to a promoted standby, which would make the start a risk.
  await lab.psql("keel-1", "SELECT pg_drop_replication_slot('slot_keel_3')");
  await lab.killPrimary();
  await expect(page.getByRole("region", { name: "Now" })).toContainText("keel-1 seems to have been killed", patient);
  await expect(page.locator(".diagnosis").first()).not.toContainText("Last error");
  await saveScreenshot(page, "repair-killed");
  const name = "Start keel-1 again as the primary";
  await page.getByRole("region", { name: "Now" }).getByRole("button", { name }).click(patient);
  const approve = page.locator(".approval").getByRole("button", { name });
  await approve.waitFor(patient);
  await saveScreenshot(page, "repair-start");
  await approve.click();
  await expect(page.getByRole("region", { name: "done and verified" })).toBeVisible(patient);
  expect((await lab.primary())?.name).toBe("keel-1");
});

test("search finds doctor, which lists what would work", async () => {
  const { page } = world();
  await page.keyboard.press("Control+k");
  await page.getByRole("dialog").getByRole("textbox").fill("doctor");
  await page.getByText(/^Which recoveries would work on /).click();
  await page.getByRole("button", { name: "Check the recoveries" }).click(patient);
  await expect(page.getByRole("listitem", { name: "Fail over", exact: true })).toContainText("Would work", patient);
  await saveScreenshot(page, "repair-doctor");
});
