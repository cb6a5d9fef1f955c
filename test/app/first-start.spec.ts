// `npm run demo` and `npm start` as a newcomer runs them. Playwright's own launcher would add --no-sandbox.
import type { ChildProcessWithoutNullStreams } from "node:child_process";
import { mkdirSync, mkdtempSync, readdirSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { expect, test } from "@playwright/test";
import { electronProgram } from "../../tools/setup/electron-runtime.mjs";
import { asOrdinaryAccount, checkOrdinaryAccountRequirements } from "../../tools/setup/isolation/ordinary-account";
import { demoScript, readEnding, startCommand, startScript } from "./clone-commands";
import { hasCompositorTools, startWeston, useX11, type Compositor } from "./compositor";

const missing = hasCompositorTools() ? checkOrdinaryAccountRequirements() : "weston and xwininfo are not installed";
test.skip(missing !== null, missing ?? "");

test.setTimeout(420_000);
const slowStart = { timeout: 360_000 };
let directory: string;
let compositor: Compositor | undefined;

test.beforeAll(() => void electronProgram());
test.beforeEach(() => {
  directory = mkdtempSync(join(tmpdir(), "evenkeel-first-"));
});
test.afterEach(() => {
  compositor?.stop();
  compositor = undefined;
  rmSync(directory, { recursive: true, force: true });
});

/** Runs Node as an ordinary account, on the given display or on none. */
function startAsNewcomer(args: readonly string[], userNamespaces: "allowed" | "denied", display?: Compositor) {
  return startCommand(asOrdinaryAccount(args, userNamespaces, display?.variables));
}

/** Waits for the window, ends the command as Ctrl-C would, and returns how it ended. */
async function expectWindow(command: ChildProcessWithoutNullStreams, display: Compositor) {
  const ending = readEnding(command);
  try {
    await expect.poll(() => command.exitCode !== null || display.showsWindow(), slowStart).toBe(true);
    if (command.exitCode !== null) throw new Error(`no window appeared: ${(await ending).stderr}`);
  } finally {
    command.kill("SIGINT");
  }
  await expect.poll(display.showsWindow).toBe(false);
  return ending;
}

test("the demo opens under Wayland without user namespaces, and says that it has no sandbox", async () => {
  compositor = await startWeston();
  const { code, stdout } = await expectWindow(startAsNewcomer(demoScript, "denied", compositor), compositor);
  expect(stdout).toContain("without Chromium's sandbox, because this system denies user namespaces");
  expect(code).toBe(0);
});

test("npm start keeps the sandbox where user namespaces are allowed", async () => {
  compositor = await useX11();
  const { code, stderr } = await expectWindow(startAsNewcomer(startScript, "allowed", compositor), compositor);
  expect(stderr).not.toContain("sandbox");
  expect(code).toBe(0);
});

test("npm start refuses without user namespaces, and names the repair", async () => {
  const { code, stderr } = await readEnding(startAsNewcomer(startScript, "denied"));
  expect(stderr).toMatch(
    /not started: .*denies user namespaces[^]*sudo chmod 4755 '.*chrome-sandbox'[^]*-- --no-sandbox\n$/,
  );
  expect(code).toBe(1);
});

test("npm start warns root of the missing sandbox, and explains a missing display", async () => {
  const variables = { DISPLAY: "", WAYLAND_DISPLAY: "", EVENKEEL_USER_DATA: directory };
  const { code, stderr } = await readEnding(startCommand([process.execPath, ...startScript], variables));
  expect(stderr).toContain("Warning: Evenkeel runs without Chromium's sandbox, because it does not work for root.");
  expect(stderr).toMatch(/neither DISPLAY nor WAYLAND_DISPLAY is set.*\n$/);
  expect(code).toBe(1);
});

test("the demo fails with the cause if Electron cannot open its window, and leaves no files", async () => {
  const temporary = join(directory, "tmp");
  mkdirSync(temporary);
  const variables = { DISPLAY: "", WAYLAND_DISPLAY: join(directory, "gone"), TMPDIR: temporary };
  const { code, stderr } = await readEnding(startCommand([process.execPath, ...demoScript, "--recorded"], variables));
  expect(stderr).toMatch(/Check that other programs can open a window on .*gone.*\n$/);
  expect(stderr).not.toMatch(/^\s+at /m);
  expect(code).toBe(1);
  expect(readdirSync(temporary).filter((name) => name.startsWith("evenkeel"))).toEqual([]);
});
