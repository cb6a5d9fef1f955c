import { z } from "zod";
import { messageSchema } from "../i18n/message";

/**
 * A warning that one of Evenkeel's data files was corrupt and has been moved aside. The warning remains until the user
 * acknowledges it.
 */
export const corruptFileSchema = z.object({
  damageId: z.string(),
  /** The name of the file, such as `inventory.json`. */
  file: z.string(),
  /** Explains what is used instead of the file and where the corrupt copy was saved. */
  sentence: messageSchema,
  /**
   * Set if the warning is about a newer Evenkeel version having rewritten the file while this process was running. The
   * file is then not corrupt, and the user cannot dismiss the warning.
   */
  isNewer: z.literal(true).optional(),
});
export type CorruptFile = z.infer<typeof corruptFileSchema>;
