import { unzipSync } from "fflate";
import { ImportLimitError } from "./budget";

/** For comparison, a workbook with 50,000 rows of ten columns takes about 25 MiB of XML. */
export const maxUnpackedBytes = 64 * 2 ** 20;

const maxFiles = 50_000;

export class BrokenArchiveError extends Error {
  constructor(cause: unknown) {
    super(cause instanceof Error ? cause.message : String(cause), { cause });
  }
}

/** Unpacks the matching files of a ZIP archive into memory. Throws `ImportLimitError` or `BrokenArchiveError`. */
export function unpackArchive(bytes: Buffer, wantedName: RegExp): Record<string, Uint8Array> {
  let [unpackedBytes, fileCount] = [0, 0];
  try {
    return unzipSync(bytes, {
      filter: ({ name, originalSize }) => {
        if (!wantedName.test(name)) return false;
        unpackedBytes += originalSize;
        fileCount += 1;
        if (unpackedBytes > maxUnpackedBytes) throw new ImportLimitError({ of: "unpacked", most: maxUnpackedBytes });
        if (fileCount > maxFiles) throw new ImportLimitError({ of: "files", most: maxFiles });
        return true;
      },
    });
  } catch (error) {
    throw error instanceof ImportLimitError ? error : new BrokenArchiveError(error);
  }
}
