// `format.json` gives the format of the whole data directory, so that it can be checked without opening a database.
import { join } from "node:path";
import { currentFormatVersion, readFormatVersion } from "../files/format-version";
import { readFileOrNull } from "./local-system";
import { NewerFormatError } from "./store-error";
import { writeFileAtomically } from "./write-file";

export interface DirectoryFormat {
  readonly format: number;
  /** Set while a migration is unfinished: the name of its backup folder. */
  readonly backup?: string;
}

export function locateFormatFile(directory: string): string {
  return join(directory, "format.json");
}

/** The format is 0 if the file is missing or unreadable. The databases then give their own, and report what is wrong. */
export function readDirectoryFormat(directory: string): DirectoryFormat {
  try {
    const stored = JSON.parse(readFileOrNull(locateFormatFile(directory)) ?? "{}") as DirectoryFormat | null;
    return { ...stored, format: readFormatVersion(stored) };
  } catch (error) {
    if (error instanceof SyntaxError || "syscall" in (error as Error)) return { format: 0 };
    throw error;
  }
}

export function writeDirectoryFormat(directory: string, backup?: string): void {
  writeFileAtomically(locateFormatFile(directory), `${JSON.stringify({ format: currentFormatVersion, backup })}\n`);
}

/** Returns an error if a newer version of Evenkeel has used the directory. Nothing in it may be changed then. */
export function findNewerFormat(directory: string): NewerFormatError | null {
  const { format } = readDirectoryFormat(directory);
  if (format <= currentFormatVersion) return null;
  return new NewerFormatError(locateFormatFile(directory), format, currentFormatVersion);
}
