// Prints through Electron's main process, within time limits. The command keeps them, because without a display some versions
// of Electron block that process when it creates a window.
import { createMessage } from "../../../contract/i18n/message";
import { RequestError } from "../../base/ipc/request-error";
import type { MainProcessClient } from "../../base/ipc/electron-client";

export interface PdfPrinter {
  print(this: void, html: string): Promise<Uint8Array>;
  /** True if the main process has stopped answering. */
  isBlocked(): boolean;
}

/** A blocked Electron has been seen to crash after a minute, which would take the command's error with it. */
const maxSilenceSeconds = 30;
const maxPrintSeconds = 180;

export function createPdfPrinter(shell: Pick<MainProcessClient, "ask">): PdfPrinter {
  let silentSeconds = 0;
  const isBlocked = (): boolean => silentSeconds >= maxSilenceSeconds;

  /** Ticks are counted instead of time, so that a suspended computer does not look like a hang. */
  function watch(fail: (error: unknown) => void): NodeJS.Timeout {
    let seconds = 0;
    return setInterval(() => {
      seconds += 1;
      silentSeconds += 1;
      if (isBlocked() || seconds >= maxPrintSeconds)
        fail(new RequestError("unavailable", createMessage("request/pdf-hangs", { seconds })));
      else shell.ask("ping", null).then(() => (silentSeconds = 0), fail);
    }, 1_000);
  }

  return {
    isBlocked,
    print: (html) => {
      let timer: NodeJS.Timeout | undefined;
      return new Promise<Uint8Array>((resolve, reject) => {
        timer = watch(reject);
        shell.ask("print-pdf", html).then(resolve, reject);
      }).finally(() => clearInterval(timer));
    },
  };
}
