import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { app, dialog } from "electron";
import { formatMessage } from "../../../contract/i18n/format-message";
import { createMessage, type Message } from "../../../contract/i18n/message";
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

/** Without a core, the window has neither the store's messages nor the saved language, so this uses the system's. */
export function formatStoreMessage(message: Message): string {
  return app.getLocale().startsWith("zh") ? formatMessage(zhCN, "zh-CN", message) : formatMessage(en, "en", message);
}

/** Shows why the app cannot open, then exits. */
export async function exitOnNewerDataFormat(reason: Message): Promise<void> {
  await app.whenReady();
  const [message, detail] = [formatStoreMessage(createMessage("store/newer.title")), formatStoreMessage(reason)];
  console.error(detail);
  await dialog.showMessageBox({ type: "warning", title: "Evenkeel", message, detail });
  app.exit(3);
}
