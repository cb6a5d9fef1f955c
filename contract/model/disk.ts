import { z } from "zod";

/** A file system of a host. The size excludes the blocks that are reserved for root, as `df`'s percentage does. */
const diskSpaceSchema = z.object({ mountedOn: z.string(), sizeBytes: z.number(), usedRatio: z.number() });
export type DiskSpace = z.infer<typeof diskSpaceSchema>;

export const diskSchema = diskSpaceSchema.extend({
  /** `unmeasured`: the history is too short. `none`: the usage does not grow steadily. */
  growth: z.union([z.enum(["unmeasured", "none"]), z.object({ bytesPerDay: z.number(), fullInMs: z.number() })]),
});
export type Disk = z.infer<typeof diskSchema>;
