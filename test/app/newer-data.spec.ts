import { spawn } from "node:child_process";
import { once } from "node:events";
import { mkdtempSync, readdirSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { expect, test } from "@playwright/test";
import { currentFormatVersion } from "../../main/base/files/format-version";
import { electronProgram } from "../../tools/setup/electron-runtime.mjs";

for (const command of [[], ["list"]])
  test(`the app, started with [${command.join()}], reports data from a newer version and leaves it byte-identical`, async () => {
    const data = mkdtempSync(join(tmpdir(), "evenkeel-newer-"));
    const marker = JSON.stringify({ format: currentFormatVersion + 1 });
    writeFileSync(join(data, "format.json"), marker);
    const child = spawn(electronProgram(), ["--no-sandbox", ".", ...command], {
      env: { ...process.env, EVENKEEL_USER_DATA: data, LANG: "en_US.UTF-8" },
    });
    const exited = once(child, "exit");
    let text = "";
    for (const stream of [child.stdout, child.stderr]) stream.on("data", (piece) => (text += String(piece)));
    try {
      await expect.poll(() => text, { timeout: 60_000 }).toMatch(/format\.json was written by a newer version/);
      // Without a command, the message box stays open until it is dismissed.
      if (command.length === 0) child.kill();
      const [exitCode] = await exited;
      if (command.length > 0) expect(exitCode).toBe(3);
      expect([readdirSync(data), readFileSync(join(data, "format.json"), "utf8")]).toEqual([["format.json"], marker]);
    } finally {
      child.kill("SIGKILL");
      rmSync(data, { recursive: true, force: true });
    }
  });
