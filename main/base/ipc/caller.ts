import { AsyncLocalStorage } from "node:async_hooks";
import type { ClientIdentity } from "./control-protocol";
import type { DesktopServices, CoreListener } from "./port";

/** An attached client on whose behalf a request runs. */
export interface RequestCaller extends ClientIdentity {
  /** Stands in for the desktop's dialogs and PDF printer. */
  readonly files: Pick<DesktopServices, "chooseSavePath" | "chooseOpenPath" | "printPdf">;
  /** Receives the prompts and the progress that the request causes. Null if the caller does not answer prompts. */
  readonly notify: CoreListener | null;
}

const storage = new AsyncLocalStorage<{ caller: RequestCaller | null }>();

/** A timer that the request starts inherits its context, so the caller is removed when the request ends. */
export async function runAsCaller<T>(caller: RequestCaller | null, work: () => Promise<T>): Promise<T> {
  const slot = { caller };
  try {
    return await storage.run(slot, work);
  } finally {
    slot.caller = null;
  }
}

export function findCaller(): RequestCaller | null {
  return storage.getStore()?.caller ?? null;
}

/** Returns the name to record for the current request. `account` is the one that this process runs as. */
export function getOperatorName(account: string): string {
  return findCaller()?.person ?? account;
}

/** Makes a request of an attached client use that client's files. */
export function routeFilesToCaller(shell: DesktopServices): DesktopServices {
  const find = (): RequestCaller["files"] => findCaller()?.files ?? shell;
  return {
    ...shell,
    chooseSavePath: (name) => find().chooseSavePath(name),
    chooseOpenPath: (isFolder) => find().chooseOpenPath(isFolder),
    get printPdf() {
      return find().printPdf;
    },
  };
}
