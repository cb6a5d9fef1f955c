import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { app, dialog } from "electron";
import { say } from "../../contract/i18n/format-message";
import type { Sentence } from "../../contract/i18n/message";
import en from "../store/messages.en.json";
import zhCN from "../store/messages.zh-CN.json";

/** Chromium keeps its caches and locks in the data directory. This moves them out, so that newer data stays byte-identical. */
export function leaveDataDirectory(): void {
  const scratch = mkdtempSync(join(tmpdir(), "evenkeel-"));
  app.setPath("userData", scratch);
  process.once("exit", () => rmSync(scratch, { recursive: true, force: true, maxRetries: 3 }));
}

/** Says why the app does not open, and exits. The stored language cannot be read from newer data, so the system's is used. */
export async function refuseNewerData(reason: Sentence): Promise<void> {
  await app.whenReady();
  const [catalogue, language] = app.getLocale().startsWith("zh") ? ([zhCN, "zh-CN"] as const) : ([en, "en"] as const);
  const detail = say(catalogue, language, reason);
  console.error(detail);
  await dialog.showMessageBox({ type: "warning", title: "Evenkeel", message: catalogue["store/newer.title"], detail });
  app.exit(3);
}
