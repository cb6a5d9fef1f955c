import { z } from "zod";
import { createBackup, parseJsonWithIds, parseTimeMs, type BackupReader, type Listing } from "../listing";
import { getSegmentTimeline, walRunsFunction } from "../wal-chain";
import { loadScript } from "../../../remote/ssh/script";

const script = `${walRunsFunction}\n${loadScript(new URL("./wal-g.sh", import.meta.url))}`;

const listSchema = z.array(
  z.object({
    backup_name: z.string(),
    wal_file_name: z.string(),
    finish_time: z.string(),
    start_lsn: z.number(),
    finish_lsn: z.number(),
    system_identifier: z.string().nullish(),
    uncompressed_size: z.number().optional(),
  }),
);

export const walGReader: BackupReader = {
  locationPattern: /^(?:default|\/.+)$/,
  script,
  hasWalArchive: true,
  parse: (listing) => {
    // For an empty store, WAL-G only logs "No backups found".
    const entries = listSchema.parse(parseJsonWithIds(listing.text("list") || "[]"));
    return entries.map((entry) => {
      // A delta is named base_SEGMENT_D_SEGMENT, where the second segment is the one at which its parent began.
      const parent = entry.backup_name.split("_D_")[1];
      const parentLabel = entries.find((one) => one.wal_file_name === parent)?.backup_name;
      const missing = findMissingArchive(listing, entry.backup_name);
      const state = missing === null ? "usable" : "truncated";
      return {
        ...createBackup(entry.backup_name, parseTimeMs(entry.finish_time), state, missing ?? ""),
        sizeBytes: entry.uncompressed_size ?? null,
        isIncremental: parent !== undefined,
        needs: parent === undefined ? [] : [parentLabel ?? `base_${parent}`],
        systemId: entry.system_identifier ?? undefined,
        wal: {
          timeline: getSegmentTimeline(entry.wal_file_name),
          startBytes: entry.start_lsn,
          endBytes: entry.finish_lsn,
        },
      };
    });
  },
};

function findMissingArchive(listing: Listing, label: string): string | null {
  const parts = listing.all("part").flatMap(([own, part]) => (own === label ? [part] : []));
  if (!parts.includes("data")) return "tar_partitions/part_*";
  return parts.includes("control") ? null : "tar_partitions/pg_control.tar";
}
