import { z } from "zod";
import {
  createBackup,
  parseJsonWithIds,
  parseTimeMs,
  rejectListing,
  type BackupReader,
  type ListedBackup,
  type Listing,
} from "../listing";
import { getSegmentStartBytes, getSegmentTimeline, parseLsn, walRunsFunction } from "../wal-chain";
import { loadScript } from "../../../remote/ssh/script";

const script = `${walRunsFunction}\n${loadScript(new URL("./pgbackrest.sh", import.meta.url))}`;

const rangeSchema = z.object({ start: z.string().nullable(), stop: z.string().nullable() });
const entrySchema = z.object({
  label: z.string(),
  type: z.string(),
  error: z.boolean().nullish(),
  reference: z.array(z.string()).nullish(),
  archive: rangeSchema,
  lsn: rangeSchema.optional(),
  database: z.object({ id: z.number() }),
  info: z.object({ size: z.number() }),
  timestamp: z.object({ stop: z.number() }),
});
const infoSchema = z.tuple([
  z.object({
    backup: z.array(entrySchema),
    db: z.array(z.object({ id: z.number(), "system-id": z.string() })),
    status: z.object({
      code: z.number(),
      message: z.string(),
      lock: z.object({ backup: z.object({ held: z.boolean() }) }).optional(),
    }),
  }),
]);
/** "ok" and "no valid backups". The exit code is 0 for the others too, such as a missing stanza. */
const readableStatusCodes = [0, 2];

export const pgBackRestReader: BackupReader = {
  locationPattern: /^\w[\w.-]*(?::\d+)?$/,
  script,
  hasWalArchive: true,
  parse: (listing, { location }) => {
    const [{ backup, db, status }] = infoSchema.parse(parseJsonWithIds(listing.text("info")));
    if (!readableStatusCodes.includes(status.code)) rejectListing(`${location}: ${status.message}`);
    const finished = backup.map((entry) => ({
      ...describeEntry(listing, entry),
      systemId: db.find(({ id }) => id === entry.database.id)?.["system-id"],
    }));
    if (status.lock?.backup.held === true) return [...finished, createBackup(location, listing.nowMs, "running")];
    const abandoned = listing.all("content").flatMap(([label = "", files = ""]) => {
      const time = /"time":(\d+)/.exec(files)?.[1];
      const isFinished = backup.some((one) => one.label === label) || files.includes('"backup.manifest"');
      return isFinished || time === undefined ? [] : [createBackup(label, parseTimeMs(time), "truncated")];
    });
    const failed = listing
      .all("failure")
      .map(([time, said]) => createBackup(location, parseTimeMs(time), "failed", said));
    return [...finished, ...abandoned, ...failed];
  },
};

function describeEntry(listing: Listing, entry: z.infer<typeof entrySchema>): ListedBackup {
  const { label, archive, lsn, timestamp } = entry;
  const missing = findMissingPart(listing, label);
  const [state, detail] =
    missing !== null
      ? (["truncated", missing] as const)
      : entry.error === true
        ? (["failed", "backup/page-errors"] as const)
        : (["usable", ""] as const);
  return {
    ...createBackup(label, timestamp.stop * 1_000, state, detail),
    sizeBytes: entry.info.size,
    isIncremental: entry.type !== "full",
    needs: entry.reference ?? [],
    // An offline backup has no WAL, and old versions list the segments but no positions.
    wal:
      archive.start === null || archive.stop === null
        ? undefined
        : {
            timeline: getSegmentTimeline(archive.start),
            startBytes: lsn?.start == null ? getSegmentStartBytes(archive.start) : parseLsn(lsn.start),
            endBytes: lsn?.stop == null ? getSegmentStartBytes(archive.stop) + 1 : parseLsn(lsn.stop),
          },
  };
}

function findMissingPart(listing: Listing, label: string): string | null {
  if (!listing.all("directory").some(([name]) => name === label)) return `${label}/`;
  const files = listing.all("content").find(([name]) => name === label)?.[1];
  if (files === undefined) return null;
  if (!files.includes('"backup.manifest')) return "backup.manifest";
  return /"(?:pg_data|bundle)"/.test(files) ? null : "pg_data/";
}
