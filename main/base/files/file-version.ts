import { statSync } from "node:fs";

/** Returns a text that changes whenever the file is written or replaced, or null if there is no such file. */
export function readFileVersion(path: string): string | null {
  const stat = statSync(path, { throwIfNoEntry: false });
  return stat === undefined ? null : `${stat.ino} ${stat.size} ${stat.ctimeMs}`;
}
