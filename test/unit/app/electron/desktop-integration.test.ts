import { appendFileSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterEach, beforeEach, describe, expect, it } from "vitest";
import {
  getAutostartPath,
  isAutostartEnabled,
  writeAutostartEntry,
} from "../../../../main/app/electron/autostart-entry";
import { createLabelTranslator } from "../../../../main/app/electron/labels";
import en from "../../../../main/app/electron/labels.en.json";
import zhCN from "../../../../main/app/electron/labels.zh-CN.json";
import { readLoginShellEnvironment } from "../../../../main/app/electron/login-shell";
import { buildMenu } from "../../../../main/app/electron/menu";

let home: string;
beforeEach(() => void (home = mkdtempSync(join(tmpdir(), "evenkeel-home-"))));
afterEach(() => rmSync(home, { recursive: true }));

describe.skipIf(process.platform === "win32")("the login shell's environment", () => {
  const read = (profile: string, timeoutMs = 60_000) => {
    writeFileSync(join(home, ".bash_profile"), profile);
    return readLoginShellEnvironment("/bin/bash", { HOME: home, PATH: "/usr/bin:/bin" }, timeoutMs);
  };

  it("is read although the profile prints text, and an unset variable is left out", async () => {
    expect(await read("printf Welcome; export PATH='/opt/homebrew/bin:/a b' SSH_AUTH_SOCK=/agent")).toEqual({
      PATH: "/opt/homebrew/bin:/a b",
      SSH_AUTH_SOCK: "/agent",
    });
    expect(await read("export PATH=/bin; unset SSH_AUTH_SOCK")).toEqual({ PATH: "/bin" });
  });

  it("is an error if the profile exits or hangs", async () => {
    await expect(read("exit")).rejects.toThrow("exited without");
    await expect(read("exec sleep 600", 200)).rejects.toThrow("did not answer");
  });
});

it("the autostart entry quotes its program, and counts as off if the desktop disabled it", () => {
  const path = getAutostartPath(home);
  writeAutostartEntry(path, ["/home/ops/My $apps/100%.AppImage", "--hidden"]);
  expect(readFileSync(path, "utf8")).toContain(String.raw`Exec="/home/ops/My \\$apps/100%%.AppImage" --hidden`);
  expect(isAutostartEnabled(path)).toBe(true);
  appendFileSync(path, "Hidden=true\n");
  expect(isAutostartEnabled(path)).toBe(false);
});

it("the menus of macOS have the standard items and Cmd keys", () => {
  const ignore = () => undefined;
  const menus = buildMenu(
    "darwin",
    createLabelTranslator(() => "en"),
    { choose: ignore, showAbout: ignore, quit: ignore },
  );
  expect(menus.map(({ label }) => label)).toEqual(["Evenkeel", "File", "Edit", "View", "Go", "Window", "Help"]);
  const items = menus.flatMap(({ submenu }) => submenu as Electron.MenuItemConstructorOptions[]);
  expect(items.map(({ role, accelerator, label }) => role ?? accelerator ?? label)).toEqual(
    expect.arrayContaining([
      "About Evenkeel",
      "hide",
      "close",
      "minimize",
      "paste",
      "CmdOrCtrl+,",
      "CmdOrCtrl+Q",
      "Cmd+[",
    ]),
  );
});

it("every menu and dialog text exists in both languages", () => {
  expect(Object.keys(zhCN)).toEqual(Object.keys(en));
});
