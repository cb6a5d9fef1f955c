// Asks the display server, not the app, whether the window is on the screen.
import { execFileSync, spawn, spawnSync } from "node:child_process";
import { chmodSync, existsSync, mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { expect } from "@playwright/test";

export interface Compositor {
  /** The variables that make a program use this display and no other. */
  readonly variables: Readonly<Record<string, string>>;
  readonly showsWindow: () => boolean;
  readonly stop: () => void;
}

export function hasCompositorTools(): boolean {
  return ["weston", "xwininfo"].every((program) => spawnSync(program, ["--version"]).error === undefined);
}

/** The display that Playwright's global setup provides. */
export function useX11(): Promise<Compositor> {
  // 0x400004 "Evenkeel": ("evenkeel" "Evenkeel")  1280x800+80+50  +80+50
  const listWindows = (): readonly string[] => {
    const { status, stdout, stderr } = spawnSync("xwininfo", ["-root", "-tree"], { encoding: "utf8" });
    // The listing fails if any window closes meanwhile.
    if (/X Error: \d+: Bad (Drawable|Window)/.test(stderr)) return listWindows();
    if (status !== 0) throw new Error(`xwininfo failed: ${stderr}`);
    return stdout.match(/0x\w+(?= "Evenkeel":)/g) ?? [];
  };
  const isViewable = (id: string) =>
    String(spawnSync("xwininfo", ["-id", id]).stdout).includes("Map State: IsViewable");
  return Promise.resolve({
    variables: { DISPLAY: process.env.DISPLAY!, WAYLAND_DISPLAY: "" },
    showsWindow: () => listWindows().some(isViewable),
    stop: () => undefined,
  });
}

export async function startWeston(): Promise<Compositor> {
  const directory = mkdtempSync(join(tmpdir(), "evenkeel-weston-"));
  const socket = join(directory, "wayland");
  const variables = { DISPLAY: "", WAYLAND_DISPLAY: socket, XDG_RUNTIME_DIR: directory };
  const env = { ...process.env, ...variables };
  const args = ["--backend=headless-backend.so", "--use-pixman", "--no-config", "--debug", "--idle-time=0"];
  const weston = spawn("weston", [...args, "--socket=wayland", "--width=1440", "--height=900"], {
    env,
    stdio: "ignore",
  });
  await expect.poll(() => existsSync(socket)).toBe(true);
  // The app may run as another account.
  for (const path of [directory, socket]) chmodSync(path, 0o777);
  return {
    variables,
    // The scene graph has only the surfaces that are mapped:
    // View 0 (role xdg_toplevel, PID 4711, surface ID 25, top-level window 'Evenkeel', 0x55d0c4f0):
    showsWindow: () =>
      execFileSync("weston-debug", ["scene-graph"], { env, encoding: "utf8" }).includes("top-level window 'Evenkeel'"),
    stop: () => {
      weston.kill();
      rmSync(directory, { recursive: true, force: true });
    },
  };
}
