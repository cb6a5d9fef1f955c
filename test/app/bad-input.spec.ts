import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { expect, test, type Locator, type Page } from "@playwright/test";
import { createFaultInjector, faultyNodeName, type FaultInjector } from "../integration/core/fault-injector";
import { startEmbeddedCluster, type EmbeddedCluster } from "../../tools/lab/embedded/embedded-cluster";
import { openPage } from "../../tools/demo/navigation";
import { findAccessibilityProblems } from "./accessibility";
import { launchApp, saveScreenshot } from "./launch";
import { setAppearance } from "./appearance";
import { findServers } from "./reading";
import { addDemoCluster, openDemoCluster } from "./world";

// Each test breaks one node of a real cluster. The window must name the problem, keep showing the other nodes, and
// never show missing data as green or zero.
let lab: EmbeddedCluster;
let directory: string;
let trouble: FaultInjector;

test.beforeAll(async () => {
  // Allows time to start a cluster and then the app.
  test.setTimeout(300_000);
  lab = await startEmbeddedCluster();
  directory = mkdtempSync(join(tmpdir(), "evenkeel-bad-app-"));
  trouble = createFaultInjector(lab, directory);
  await opened(addDemoCluster);
});
test.afterEach(() => trouble.takeBack());
test.afterAll(async () => {
  await lab.stop();
  rmSync(directory, { recursive: true, force: true });
});

/** Starts a new app instance, so that the connection fault exists before the node is first polled. */
async function opened(use: (page: Page) => Promise<void>): Promise<void> {
  const { app, page } = await launchApp(join(directory, "data"), trouble.config);
  try {
    await use(page);
  } finally {
    await app.close();
  }
}

interface ExpectedReport {
  readonly name: string;
  readonly en: RegExp;
  readonly zh: RegExp;
  /** The level on the faulty node's badge in the member table. */
  readonly level: "Unknown" | "Degraded";
  readonly isHostRead: boolean;
}

async function expectReported(page: Page, expected: ExpectedReport): Promise<void> {
  await openDemoCluster(page);
  // Proving a hang takes up to three polls, each of which waits for its deadlines.
  await expect(page.getByText(expected.en).first()).toBeVisible({ timeout: 75_000 });
  await saveScreenshot(page, `14-${expected.name}-en`);
  await expectOnPages(page, expected);
  await setAppearance(page, { language: "zh-CN", colours: "light" });
  await expect(page.getByText(expected.zh).first()).toBeVisible();
  await saveScreenshot(page, `14-${expected.name}-zh`);
  await setAppearance(page, { language: "en", colours: "light" });
}

async function expectOnPages(page: Page, { level, isHostRead }: ExpectedReport): Promise<void> {
  await openPage(page, "Servers");
  const members = page.getByRole("table", { name: "Servers" });
  for (const node of ["keel-1", "keel-2"]) await expectRead(rowOf(members, node), 5);
  await expectNothingMadeUp(rowOf(members, faultyNodeName), level);
  const host = rowOf(page.getByRole("table", { name: "Hosts" }), faultyNodeName);
  if (isHostRead) await expect(host).toContainText(/(?<!un)reachable/);
  else await expect(host.getByRole("img", { name: "Unknown", exact: true })).toBeVisible();
  await page.getByRole("tab", { name: "Health" }).click();
}

const rowOf = (table: Locator, node: string): Locator =>
  table.getByRole("row").filter({ has: table.page().getByRole("rowheader", { name: node }) });

/** Rates need two readings; all other values appear after the first. */
async function expectRead(row: Locator, least: number): Promise<void> {
  await expect(row.getByRole("button", { name: /\d|primary|standby/ }).nth(least - 1)).toBeVisible();
}

/** Expects the row to show the problem in its level icon, with no zero values and nothing marked healthy. */
async function expectNothingMadeUp(row: Locator, level: string): Promise<void> {
  await expect(row.getByRole("img", { name: level, exact: true })).toBeVisible();
  await expect(row.getByRole("img", { name: "Healthy", exact: true })).toHaveCount(0);
  const cells = (await row.getByRole("cell").allInnerTexts()).map((text) => text.trim());
  expect(cells.filter((text) => /^0(?:\D|$)/.test(text))).toEqual([]);
}

test("reports a host that refuses the connection", async () => {
  trouble.configure("Port 1");
  await opened(async (page) => {
    await expectReported(page, {
      name: "unreachable",
      en: /127\.0\.0\.\d+ refused the connection on port 1\. Check that sshd is running on keel-3/,
      zh: /拒绝了端口 1 上的连接。请检查 keel-3 上的 sshd/,
      level: "Unknown",
      isHostRead: false,
    });
    expect(await findAccessibilityProblems(page)).toEqual([]);
    await page.getByRole("button", { name: "Fleet" }).click();
    await expect(page.getByRole("row", { name: /demo.*keel-3 is unreachable from this computer.*2\/3/ })).toBeVisible();
    await saveScreenshot(page, "14-unreachable-fleet");
  });
});

test("reports an SSH key that the host rejects", async () => {
  trouble.useKey(trouble.strangerKey());
  await opened((page) =>
    expectReported(page, {
      name: "key-refused",
      en: /Authentication failed for \S+ on keel-3\. Allowed methods: publickey.*Check the user name, authorized_keys/,
      zh: /\S+ 在 keel-3 上认证失败。允许的认证方式：publickey.*请检查/,
      level: "Unknown",
      isHostRead: false,
    }),
  );
});

test("reports a changed host key and offers no button to accept it", async () => {
  trouble.changeHostKey();
  await opened(async (page) => {
    await expectReported(page, {
      name: "host-key-changed",
      en: /The host key of keel-3 has changed\..*Evenkeel did not connect\. Verify the new key on the host itself/,
      zh: /keel-3 的主机密钥已改变。.*未建立连接。请先在该主机上核实新密钥/,
      level: "Unknown",
      isHostRead: false,
    });
    await expect(page.getByRole("dialog")).toHaveCount(0);
    // A metric tile is a button too, and quotes the error ("replace the known key") as the reason for its missing value.
    // "Accept…" belongs to the cluster's warnings, and a changed key is not a warning.
    const buttons = 'button:not(.tile, [data-control="accept"])';
    await expect(page.locator(buttons, { hasText: /accept|trust|replace|anyway/i })).toHaveText([]);
  });
});

test("reports a wrong passphrase for an SSH key", async () => {
  trouble.useKey(trouble.lockedKey());
  await opened(async (page) => {
    const question = page.getByRole("dialog", { name: /^Passphrase for key / });
    const answer = question.getByLabel(/^Passphrase for key /);
    for (const attempt of [1, 2]) {
      await expect(answer).toHaveValue("");
      await expect(question.getByText("Authentication failed. This is attempt")).toHaveCount(attempt - 1);
      if (attempt === 2) {
        await saveScreenshot(page, "14-passphrase-asked-again");
        expect(await findAccessibilityProblems(page)).toEqual([]);
      }
      await answer.fill("wrong");
      await question.getByRole("button", { name: "Submit" }).click();
    }
    await expect(question).toHaveCount(0);
    await expectReported(page, {
      name: "passphrase-wrong",
      en: /passphrase.*locked/,
      zh: /口令/,
      level: "Unknown",
      isHostRead: false,
    });
    await page.getByRole("button", { name: "Ask again", exact: true }).click();
    await expect(answer).toBeVisible();
  });
});

test("reads a host normally when its login shell prints extra output", async () => {
  test.skip(process.getuid?.() !== 0, "the login shell of one's own account is left alone");
  trouble.useShell("/bin/bash");
  trouble.write(".bashrc", "echo noise of a start file\n");
  await opened(async (page) => {
    await openDemoCluster(page);
    await expect(findServers(page, "standby")).toHaveCount(2);
    // The event list still shows the fault from the previous test.
    await expect(page.getByRole("region").getByText(/could not be read|is unreachable/)).toHaveCount(0);
  });
});

test("reports a login shell that exits in its startup file", async () => {
  test.skip(process.getuid?.() !== 0, "the login shell of one's own account is left alone");
  trouble.useShell("/bin/bash");
  trouble.write(".bashrc", `[ "$(hostname)" = ${faultyNodeName} ] && exit 0\n`);
  await opened((page) =>
    expectReported(page, {
      name: "shell-ended",
      en: /The login shell on keel-3 exited before \/bin\/sh could start: the shell printed no output\. .*Check for exit or exec in/,
      zh: /keel-3 的登录 shell 在 \/bin\/sh 启动之前就退出了：shell 没有任何输出。.*请检查/,
      level: "Unknown",
      isHostRead: false,
    }),
  );
});

test("reports a PostgreSQL server that rejects the login", async () => {
  trouble.useHostRules("local all all reject\nhost all all all reject\n");
  await opened((page) =>
    expectReported(page, {
      name: "login-refused",
      en: /PostgreSQL on keel-3 rejected the login of \S+: pg_hba\.conf rejects .*\. Check the user name, the password/,
      zh: /keel-3 上的 PostgreSQL 拒绝 \S+ 登录：pg_hba\.conf rejects .*请检查用户名/,
      level: "Unknown",
      isHostRead: true,
    }),
  );
});

test("asks for a declined database password again from its finding", async () => {
  trouble.useHostRules("local all all scram-sha-256\nhost all all all scram-sha-256\n");
  await opened(async (page) => {
    const question = page.getByRole("dialog", { name: /^Database password for / });
    await question.getByText("Reject", { exact: true }).click();
    await openDemoCluster(page);
    const askAgain = page.getByRole("button", { name: "Ask again", exact: true });
    await expect(askAgain).toBeVisible();
    await expect(question).toHaveCount(0);
    await saveScreenshot(page, "14-password-declined");
    await askAgain.click();
    await expect(question).toBeVisible();
  });
});

test("reports a server that is frozen by SIGSTOP", async () => {
  await opened(async (page) => {
    await openDemoCluster(page);
    await expect(findServers(page, "standby")).toHaveCount(2);
    trouble.hang();
    await page.getByRole("button", { name: "Fleet" }).click();
    await expectReported(page, {
      name: "hung",
      en: /PostgreSQL on keel-3 is hung: the process \(PID \d+\) exists but shows no activity/,
      zh: /keel-3 上的 PostgreSQL 已挂起：进程（PID \d+）存在但没有任何活动/,
      level: "Degraded",
      isHostRead: true,
    });
  });
});
