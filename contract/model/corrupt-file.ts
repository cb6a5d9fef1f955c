import { z } from "zod";
import { messageSchema } from "../i18n/message";

export const ownFaultKindSchema = z.enum([
  "file-damaged",
  "history-damaged",
  "newer",
  "disk-low",
  "disk-full",
  "directory-unwritable",
  "history-unwritable",
  "journal-unusable",
  "journal-damaged",
  "audit-log-unusable",
  "channel-failing",
  "code-replaced",
]);
export type OwnFaultKind = z.infer<typeof ownFaultKindSchema>;

/**
 * A notice of a fault in Evenkeel itself, such as a corrupt data file or a full disk. `describeOwnFault` gives its level
 * and title, and whether it can be acknowledged.
 */
export const corruptFileSchema = z.object({
  damageId: z.string(),
  kind: ownFaultKindSchema,
  /** The name of the file, such as `state.sqlite`, or of the alert channel. Empty for the directory as a whole. */
  file: z.string(),
  /** Explains the effect and what to do. */
  sentence: messageSchema,
});
export type CorruptFile = z.infer<typeof corruptFileSchema>;
