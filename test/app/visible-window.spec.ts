import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { expect, test } from "@playwright/test";
import { hasCompositorTools, startWeston, useX11, type Compositor } from "./compositor";
import { launchApp } from "./launch";

test.skip(!hasCompositorTools(), "weston and xwininfo are not installed (Debian: weston, x11-utils)");

let directory: string;
let compositor: Compositor;

function expectWindowShown(isShown) {
  return expect.poll(compositor.showsWindow, { timeout: 60_000 }).toBe(isShown);
}

test.beforeEach(() => {
  directory = mkdtempSync(join(tmpdir(), "evenkeel-visible-"));
  writeFileSync(join(directory, "ssh_config"), "");
});
test.afterEach(() => {
  compositor.stop();
  rmSync(directory, { recursive: true, force: true });
});

for (const [name, openDisplay] of Object.entries({ x11: useX11, wayland: startWeston }))
  test(`under ${name} the window appears without ready-to-show, and comes back when it needs attention`, async () => {
    compositor = await openDisplay();
    const dropEvents = join(directory, "drop-events.cjs");
    writeFileSync(
      dropEvents,
      `const { prototype } = require("node:events"), { emit } = prototype;
      prototype.emit = function (name, ...rest) {
        return !["ready-to-show", "did-finish-load"].includes(name) && emit.call(this, name, ...rest);
      };`,
    );
    const { app, page } = await launchApp(directory, join(directory, "ssh_config"), {
      args: [`--ozone-platform=${name}`],
      preload: dropEvents,
      // Without a session bus, every notification fails.
      env: { ...compositor.variables, DBUS_SESSION_BUS_ADDRESS: `unix:path=${directory}/no-bus` },
    });
    try {
      await expectWindowShown(true);
      await app.evaluate(({ BrowserWindow }) => BrowserWindow.getAllWindows()[0]!.hide());
      await expectWindowShown(false);
      await page.evaluate(() => window.evenkeel.request["desktop:test-notification"](undefined));
      await expectWindowShown(true);
    } finally {
      await app.close();
    }
  });
