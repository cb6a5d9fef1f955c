import type { ChildProcess } from "node:child_process";
import { mkdirSync } from "node:fs";
import { resolve } from "node:path";
import { _electron, chromium, type ElectronApplication, type Page } from "@playwright/test";
import { watchPageErrors } from "../../tools/gallery/page-errors";
import { electronProgram } from "../../tools/setup/electron-runtime.mjs";

export interface LaunchedApp {
  readonly app: ElectronApplication;
  readonly page: Page;
}

interface LaunchOptions {
  readonly args?: readonly string[];
  readonly env?: Readonly<Record<string, string>>;
  /** A module that runs in the Electron main process before the app does. */
  readonly preload?: string;
  /** Set by a test that makes the page break its own security policy, which Chromium logs. */
  readonly provokesErrors?: true;
}

/** Starts the built app with the test's own user data directory and ssh_config. */
export async function launchApp(
  userDataDirectory: string,
  sshConfigPath: string,
  { args = [], env = {}, preload, provokesErrors }: LaunchOptions = {},
): Promise<LaunchedApp> {
  const app = await _electron.launch({
    executablePath: electronProgram(),
    args: [...(preload === undefined ? [] : ["-r", preload]), ".", ...args],
    env: {
      ...(process.env as Record<string, string>),
      EVENKEEL_USER_DATA: userDataDirectory,
      EVENKEEL_SSH_CONFIG: sshConfigPath,
      ...env,
    },
  });
  const page = await app.firstWindow();
  if (provokesErrors) return { app, page };
  failOnErrors(page);
  app.on("window", failOnErrors);
  return { app, page };
}

/** An uncaught error fails the test that is running, in Playwright as in Vitest. */
function failOnErrors(page: Page): void {
  watchPageErrors(page, (error) =>
    setImmediate(() => {
      throw error;
    }),
  );
}

/** An app that was started as a normal process and is controlled through its debugging port. */
export interface AttachedApp {
  readonly page: Page;
  /** Returns the app's output so far. */
  said(): string;
  stop(): Promise<void>;
}

/** Waits for the window of an app that was started with `--remote-debugging-port=0` and both outputs piped. */
export async function attachToApp(child: ChildProcess): Promise<AttachedApp> {
  let text = "";
  const ended = new Promise<void>((resolve) => child.once("exit", () => resolve()));
  const address = await new Promise<string>((resolve, reject) => {
    const onData = (bytes: Buffer): void => {
      text += bytes.toString();
      const found = /DevTools listening on (ws:\S+)/.exec(text)?.[1];
      if (found !== undefined) resolve(found);
    };
    child.stdout?.on("data", onData);
    child.stderr?.on("data", onData);
    child.once("exit", (code) => reject(new Error(`the app ended with ${String(code)}: ${text}`)));
  });
  const browser = await chromium.connectOverCDP(address, { noDefaults: true });
  const [context] = browser.contexts();
  if (context === undefined) throw new Error("the app has no window");
  const page = context.pages()[0] ?? (await context.waitForEvent("page"));
  failOnErrors(page);
  return {
    page,
    said: () => text,
    stop: async () => {
      await browser.close();
      child.kill();
      await ended;
    },
  };
}

/** Saves a screenshot of the window with the other test artifacts. */
export async function saveScreenshot(page: Page, name: string): Promise<void> {
  const directory = resolve("artifacts/screens");
  mkdirSync(directory, { recursive: true });
  // Moves the pointer away from the centre of the window, where it could open a tooltip.
  await page.mouse.move(2, 2);
  await page.screenshot({ path: `${directory}/${name}.png` });
}
