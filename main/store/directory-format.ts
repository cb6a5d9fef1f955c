import { existsSync, readFileSync } from "node:fs";
import { join } from "node:path";
import { currentFormatVersion, isRecord, readFormatVersion, addFormatVersion } from "../files/format-version";
import { writeFileAtomically } from "./durable-file";
import { dataFormatVersionFileName } from "./newer-data";
import { NewerFormatError } from "./store-error";

/**
 * Records the current format version for the data directory. Call it before writing any file there. Throws StoreError
 * if the write fails or the directory has a newer format.
 */
export function writeDataDirectoryVersion(directory: string): void {
  const path = join(directory, dataFormatVersionFileName);
  const marker = existsSync(path) ? parseMarker(readFileSync(path, "utf8")) : {};
  const format = readFormatVersion(marker);
  if (format > currentFormatVersion) throw new NewerFormatError(path, format, currentFormatVersion);
  if (format < currentFormatVersion)
    writeFileAtomically(path, `${JSON.stringify(addFormatVersion(marker, currentFormatVersion))}\n`);
}

/**
 * Parses the data directory's format.json. Returns an empty object if it is corrupt, so that it is rewritten; the file
 * holds no user data.
 */
function parseMarker(text: string): object {
  try {
    const marker: unknown = JSON.parse(text);
    return isRecord(marker) ? marker : {};
  } catch (error) {
    if (error instanceof SyntaxError) return {};
    throw error;
  }
}
