import { once } from "node:events";
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { createServer } from "node:http";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { expect, test } from "@playwright/test";
import { launchApp } from "./launch";
import { checkAllAppearances } from "./appearance";

test("an alert channel can be added, tested and removed, and its secret is never stored in plain text", async () => {
  const directory = mkdtempSync(join(tmpdir(), "evenkeel-alerts-app-"));
  let status = 403;
  const receiver = createServer((_request, response) => void response.writeHead(status).end("ok"));
  await once(receiver.listen(0, "127.0.0.1"), "listening");
  const url = `http://127.0.0.1:${receiver.address().port}/s3cret`;
  writeFileSync(join(directory, "config"), "");
  writeFileSync(join(directory, "url"), `${url}\n`);
  const { app, page } = await launchApp(directory, join(directory, "config"));
  try {
    await page.getByRole("button", { name: /^Search/ }).click();
    await page.getByRole("dialog").getByRole("textbox").fill("slack");
    await page
      .getByRole("dialog")
      .getByRole("button", { name: /^Alerts/ })
      .click();
    await page.getByRole("button", { name: "Add channel" }).click();
    const form = page.getByRole("dialog");
    await form.getByLabel("Name").fill("ops");
    await form.getByLabel("Service").selectOption("slack");
    await form.getByLabel("URL").fill(url);
    await form.getByLabel("Scheduled report").selectOption("weekly");
    await form.getByRole("button", { name: "Save channel" }).click();
    // The test machine has no key storage.
    await expect(form).toContainText("no system keychain is available");
    await checkAllAppearances(page, "alerts-form");
    await form.getByLabel("URL").fill(`file:${join(directory, "url")}`);
    await form.getByRole("button", { name: "Save channel" }).click();

    const channel = page.getByRole("group", { name: "ops" });
    await channel.getByRole("button", { name: "Send test" }).click();
    await expect(channel).toContainText("HTTP status 403");
    await checkAllAppearances(page, "alerts-channel");
    status = 200;
    await channel.getByRole("button", { name: "Send test" }).click();
    await expect(channel).toContainText("The alert channel ops accepted the test message.");
    await channel.getByRole("button", { name: "Send report now" }).click();
    await expect(channel).toContainText("The channel ops accepted the report.");
    expect(readFileSync(join(directory, "state.sqlite"), "latin1")).not.toContain("s3cret");
    await channel.getByRole("button", { name: "Remove" }).click();
    await channel.getByRole("button", { name: "Confirm removal" }).click();
    await expect(page.getByText("No alert channel is configured.")).toBeVisible();
  } finally {
    await app.close();
    receiver.close();
    rmSync(directory, { recursive: true, force: true });
  }
});
