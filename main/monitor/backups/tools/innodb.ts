import {
  classifyUnfinished,
  createBackup,
  parseAssignments,
  parseTimeMs,
  type BackupReader,
  type ListedBackup,
  type Listing,
} from "../listing";
import { loadScript } from "../../../remote/ssh/script";

const script = loadScript(new URL("./innodb.sh", import.meta.url));

/** Reads the directories of mariadb-backup and XtraBackup. */
export const innodbReader: BackupReader = {
  locationPattern: /^\/.+$/,
  script,
  parse: (listing) => {
    const entries = listing
      .all("backup")
      .map(([path = "", ...fields]) => parseDirectory(listing, path, parseAssignments(fields)))
      .sort((one, other) => one.backup.at - other.backup.at || one.fromLsn - other.fromLsn);
    const directories = entries.map(({ backup, fromLsn }, index): ListedBackup => {
      if (!backup.isIncremental) return backup;
      const earlier = entries.slice(0, index);
      // Applying increments to a full backup moves its to_lsn forward.
      const parent =
        earlier.findLast(({ toLsn }) => toLsn === fromLsn) ??
        earlier.findLast(({ toLsn, isPrepared }) => isPrepared && toLsn > fromLsn);
      return { ...backup, needs: [parent?.backup.label ?? `to_lsn = ${fromLsn}`] };
    });
    const streams = listing.all("stream").map(([path = "", time, size]) => {
      const at = parseTimeMs(time);
      // Compressing the empty output of a failed backup leaves a few bytes.
      const state = Number(size) < 1_024 ? classifyUnfinished(listing, at) : "unverified";
      return { ...createBackup(path, at, state), sizeBytes: Number(size) };
    });
    return [...directories, ...streams];
  },
};

function parseDirectory(listing: Listing, path: string, fields: ReturnType<typeof parseAssignments>) {
  const { backup_type: type, ended, touched, bytes, gtids, partial, cut, info, packed, copy, system, redo } = fields;
  // A tool in another time zone than its host, as in a container, can write an end that lies after its last file.
  const at = Math.min(parseTimeMs(ended ?? touched), parseTimeMs(touched));
  const isPrepared = type === "log-applied" || type === "full-prepared";
  const judge = (): ListedBackup => {
    if ((type === undefined || info === undefined) && packed === undefined)
      return createBackup(path, at, classifyUnfinished(listing, at));
    // With --stream, --extra-lsndir keeps only the metadata.
    if (copy === undefined && system === undefined) return createBackup(path, at, "unverified");
    const missing = system === undefined ? "ibdata1" : redo === undefined && !isPrepared ? "backup/redo-log" : cut;
    if (missing !== undefined) return createBackup(path, at, "truncated", missing);
    // Only the info file says whether a backup has every database.
    if (info === undefined) return createBackup(path, at, "unverified", "backup/packed");
    return partial === "Y" ? createBackup(path, at, "unverified", "backup/partial") : createBackup(path, at, "usable");
  };
  const holds = partial === "Y" ? (fields["databases"] ?? "").split("/").map(decodeDirectoryName) : undefined;
  return {
    backup: { ...judge(), sizeBytes: Number(bytes), isIncremental: type === "incremental", position: gtids, holds },
    fromLsn: Number(fields["from_lsn"]),
    toLsn: Number(fields["to_lsn"]),
    isPrepared,
  };
}

/** The directory of the database `my-shop` is `my@002dshop`. */
function decodeDirectoryName(name: string): string {
  return name.replace(/@([0-9a-f]{4})/g, (_, code: string) => String.fromCharCode(parseInt(code, 16)));
}
