import { expect, test } from "@playwright/test";
import { createInstallation } from "../../tools/lab/installation";
import { checkLabRequirements, startLab } from "../../tools/lab/start-lab";
import { launchApp, saveScreenshot } from "./launch";

const patient = { timeout: 180_000 };
const whyNot = checkLabRequirements("mariadb");

test("without its primary, a restore takes the time zone and asks about a statement that may have been running", async () => {
  test.skip(whyNot !== null, whyNot ?? "");
  test.setTimeout(600_000);
  const lab = await startLab("mariadb");
  const evenkeel = createInstallation(lab.sshConfigPath);
  const runSql = async (text) => (await lab.run("ma1", `mariadb -N lab <<'END'\n${text}\nEND`)).trim();
  const runOnReplica = async (script) =>
    lab.run("ma2", `mariadb -e "do master_gtid_wait('${await runSql("select @@gtid_binlog_pos")}')" && ${script}`);
  await runSql("create table prices (n int primary key, v text); insert into prices values (1, 'old')");
  await runOnReplica(`rmdir /var/lib/mysql/lost+found && mkdir /srv/copies &&
    mariadb-backup --backup --slave-info --target-dir=/srv/copies/0 2>&1`);
  await runSql("insert into prices values (2, 'old'); do sleep(2)");
  const duringUpdate = await runSql(`set binlog_format = row; select utc_timestamp() + interval 3 second;
    update prices set v = concat('new', sleep(6)) where n = 1`);
  await runSql("insert into prices values (3, 'new')");
  await runOnReplica("mariadb -e 'flush local binary logs'");
  await evenkeel.run("add", "ma1", "--name", "shop");
  await evenkeel.run("backups", "add", "shop", "mariadb-backup", "ma2", "/srv/copies/*", "--account", "root");
  await lab.faults.kill("ma1", "mariadb");
  const { app, page } = await launchApp(evenkeel.directory, lab.sshConfigPath);
  const click = (name) => page.getByRole("button", { name, exact: true }).click(patient);

  try {
    await page.getByRole("navigation").getByText("shop").first().click(patient);
    await page.getByRole("tab", { name: "Backups" }).click(patient);
    await click("Restore a copy…");
    await page.getByLabel("Restore to", { exact: true }).selectOption("time");
    await page.getByLabel("Time, in this computer's zone").fill(`${duringUpdate}Z`);
    const zone = page.getByLabel("Time zone of the lost primary");
    await zone.fill("+08:00", patient);
    await expect(page.getByText("a time zone such as Asia/Shanghai")).toBeVisible();
    await expect(page.getByRole("button", { name: "Show the plan" })).toBeDisabled();
    await zone.fill("Asia/Shanghai");
    await click("Show the plan");
    await expect(page.getByText(/began to change lab\.prices .* may have committed after/)).toBeVisible(patient);
    await saveScreenshot(page, "restore-doubt");
    await click("Stop before it");
    await click("Start");
    await expect(page.getByRole("button", { name: "Keep 4 h longer" })).toBeVisible(patient);
    const [{ copyNode, commands }] = JSON.parse(await evenkeel.run("restore", "list", "--json")).copies;
    expect(await lab.run(copyNode, `${commands[0].text} -Ne 'select v from lab.prices'`)).toBe("old\nold\n");
  } finally {
    await saveScreenshot(page, "restore-mariadb-last");
    await app.close();
    await evenkeel.close();
    await lab.stop();
  }
});
