import { type FileSystemSpace, findSpaceOfPath } from "../../../shared/storage/space";
import { toLocalPath } from "../paths";
import type { FlinkMemberConfig } from "../../settings";

/** Returns the file system that holds a `file:` directory of a member, or null if it is unknown or reports no size. */
export function findFileSystem(
  all: readonly FileSystemSpace[],
  { settings }: FlinkMemberConfig,
  directory: string,
): FileSystemSpace | null {
  const local = toLocalPath(directory);
  return local === null ? null : findSpaceOfPath(all, settings.control, local);
}
