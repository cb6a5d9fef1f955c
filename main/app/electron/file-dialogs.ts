import { dirname, join } from "node:path";
import { app, dialog, type BrowserWindow } from "electron";
import type { ElectronHandlers } from "../../base/ipc/process-protocol";

/**
 * Creates the Save and Open file dialogs. Each remembers its last directory, because Electron 43 and later always start
 * in Downloads.
 */
export function createFileDialogs(
  window: BrowserWindow,
): Pick<ElectronHandlers, "choose-save-path" | "choose-open-path"> {
  let saveDirectory = "";
  let openDirectory = app.getPath("home");
  return {
    "choose-save-path": async (suggestedName) => {
      const { canceled, filePath } = await dialog.showSaveDialog(window, {
        defaultPath: join(saveDirectory, suggestedName),
      });
      if (canceled || filePath === "") return null;
      saveDirectory = dirname(filePath);
      return filePath;
    },
    "choose-open-path": async ({ isFolder }) => {
      // The dialog has no file extension filter, because host inventory files often have no extension. On Linux, the
      // dialog's own setting (Ctrl+H) decides whether hidden files are shown.
      const chosen = await dialog.showOpenDialog(window, {
        defaultPath: openDirectory,
        properties: [isFolder ? "openDirectory" : "openFile", "showHiddenFiles"],
      });
      const path = chosen.canceled ? undefined : chosen.filePaths[0];
      if (path === undefined) return null;
      openDirectory = dirname(path);
      return path;
    },
  };
}
