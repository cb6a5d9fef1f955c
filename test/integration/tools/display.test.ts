import { execFileSync } from "node:child_process";
import { existsSync } from "node:fs";
import { expect, it, onTestFinished, vi } from "vitest";
import { ensureDisplay } from "../../../tools/setup/display";
import { isolateNetwork } from "../../../tools/setup/isolation/network";

it.skipIf(process.platform !== "linux")(
  "keeps its virtual display when a test in another network namespace starts and stops one",
  async () => {
    vi.stubEnv("DISPLAY", undefined);
    const stop = await ensureDisplay();
    onTestFinished(() => {
      stop?.();
      vi.unstubAllEnvs();
    });
    const { DISPLAY: own = "", ...env } = process.env;
    const script = `import("./tools/setup/display.ts").then(async ({ ensureDisplay }) => {
      const stop = await ensureDisplay();
      console.log(process.env.DISPLAY);
      stop();
    })`;
    const [program, ...args] = isolateNetwork([process.execPath, "--import", "tsx", "-e", script]);
    const other = execFileSync(program, args, { env, encoding: "utf8" }).trim();
    expect(other).toMatch(/^:\d+$/);
    expect(other).not.toBe(own);
    expect(existsSync(`/tmp/.X11-unix/X${own.slice(1)}`)).toBe(true);
  },
);
