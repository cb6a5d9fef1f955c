// What Evenkeel stores about the client ports, so that a command that polls once knows which were open before.
import { z } from "zod";

const portRecordSchema = z.object({
  /** The hosts that have ever connected. */
  openTo: z.array(z.string()),
  /** The latest connections that the server may have logged. */
  loggedAtMs: z.array(z.number()),
  /** When a port that was never open was last tried. */
  triedAtMs: z.number().optional(),
  closedAtMs: z.number().optional(),
});
export type PortRecord = z.infer<typeof portRecordSchema>;

/** By member. */
export const portRecordsSchema = z.record(z.string(), portRecordSchema);
export type PortRecords = z.infer<typeof portRecordsSchema>;

export const emptyPortRecord: PortRecord = { openTo: [], loggedAtMs: [] };
