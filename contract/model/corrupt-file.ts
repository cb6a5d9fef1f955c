import { z } from "zod";
import { messageSchema } from "../i18n/message";

/** One of Evenkeel's data files was corrupt and has been moved aside, and the user has not yet acknowledged this. */
export const corruptFileSchema = z.object({
  damageId: z.string(),
  /** The name of the file, such as `inventory.json`. */
  file: z.string(),
  /** Explains what is used instead of the file and where the corrupt copy was saved. */
  sentence: messageSchema,
  /**
   * Set if the file is not corrupt but was written by a newer Evenkeel version while this version was running. The user
   * cannot dismiss this warning.
   */
  isNewer: z.literal(true).optional(),
});
export type CorruptFile = z.infer<typeof corruptFileSchema>;
