import nodeModule from "node:module";
import { join } from "node:path";

/**
 * Makes Node keep the compiled chunks for the next command. Node does without the cache if it cannot
 * write there. Its default directory is under /tmp, where another account could plant code, so this uses the account's own.
 */
export function enableCompileCache({ LOCALAPPDATA, XDG_CACHE_HOME, HOME }: NodeJS.ProcessEnv): void {
  const caches = LOCALAPPDATA || XDG_CACHE_HOME || (HOME && join(HOME, ".cache"));
  if (caches) nodeModule.enableCompileCache(join(caches, "evenkeel"));
}
