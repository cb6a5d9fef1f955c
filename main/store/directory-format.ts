import { existsSync, readFileSync } from "node:fs";
import { join } from "node:path";
import { currentFormat, isRecord, readFormat, stampFormat } from "../files/format-version";
import { writeWhole } from "./durable-file";
import { directoryMarker } from "./newer-data";
import { NewerFormatError } from "./store-error";

/**
 * Records the current format version for the data directory. Call it before writing any file there. Throws StoreError
 * if the write fails or the directory has a newer format.
 */
export function markDirectory(directory: string): void {
  const path = join(directory, directoryMarker);
  const marker = existsSync(path) ? parseMarker(readFileSync(path, "utf8")) : {};
  const format = readFormat(marker);
  if (format > currentFormat) throw new NewerFormatError(path, format, currentFormat);
  if (format < currentFormat) writeWhole(path, `${JSON.stringify(stampFormat(marker, currentFormat))}\n`);
}

/** A corrupt marker is simply rewritten, because it holds no user data and every file also records its own format. */
function parseMarker(text: string): object {
  try {
    const marker: unknown = JSON.parse(text);
    return isRecord(marker) ? marker : {};
  } catch (error) {
    if (error instanceof SyntaxError) return {};
    throw error;
  }
}
