import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { app, dialog } from "electron";
import { formatMessage } from "../../../contract/i18n/format-message";
import type { Message } from "../../../contract/i18n/message";
import en from "../../base/store/messages.en.json";
import zhCN from "../../base/store/messages.zh-CN.json";

/**
 * Moves Chromium's caches and locks to a temporary directory, so that a data directory written by a newer version is
 * left unmodified.
 */
export function switchToTemporaryUserData(): void {
  const scratch = mkdtempSync(join(tmpdir(), "evenkeel-"));
  app.setPath("userData", scratch);
  process.once("exit", () => rmSync(scratch, { recursive: true, force: true, maxRetries: 3 }));
}

/**
 * Shows why the app cannot open, then exits. Uses the system language, because the saved preference cannot be read from
 * a newer data format.
 */
export async function exitOnNewerDataFormat(reason: Message): Promise<void> {
  await app.whenReady();
  const [catalogue, language] = app.getLocale().startsWith("zh") ? ([zhCN, "zh-CN"] as const) : ([en, "en"] as const);
  const detail = formatMessage(catalogue, language, reason);
  console.error(detail);
  await dialog.showMessageBox({ type: "warning", title: "Evenkeel", message: catalogue["store/newer.title"], detail });
  app.exit(3);
}
