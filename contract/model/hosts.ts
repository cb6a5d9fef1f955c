import { z } from "zod";
import { importFormats, type sshClientFormats } from "./choices";
import { loginSchema } from "./inventory";
import { messageSchema } from "../i18n/message";

/** A host imported from a file. Its name is used like an ssh_config alias. */
export const importedHostSchema = z.object({
  name: z.string().min(1).max(255),
  login: loginSchema,
  groups: z.array(z.string()),
  /** The absolute path of the file from which the host was last imported. */
  source: z.string(),
});
export type ImportedHost = z.infer<typeof importedHostSchema>;

export type SshClientFormat = (typeof sshClientFormats)[number];

export const importFormatSchema = z.enum(importFormats);
export type ImportFormat = z.infer<typeof importFormatSchema>;

export const hostImportColumnTypes = [
  "name",
  "address",
  "user",
  "port",
  "key",
  "jump",
  "groups",
  "protocol",
  "ignore",
] as const;
const columnMeaningSchema = z.enum(hostImportColumnTypes);
export type HostImportColumnType = z.infer<typeof columnMeaningSchema>;

/**
 * The meaning that the operator assigned to a table column. The column is identified by its heading or its 1-based
 * number.
 */
export const importColumnMappingSchema = z
  .object({ column: z.string().min(1).max(100), meaning: columnMeaningSchema })
  .strict();
export type ImportColumnMapping = z.infer<typeof importColumnMappingSchema>;

/** How a column was interpreted. `example` is its first value, or empty for a password column. */
const importColumnSchema = z.object({ heading: z.string(), meaning: columnMeaningSchema, example: z.string() });
export type ImportColumn = z.infer<typeof importColumnSchema>;

const importSheetSchema = z.object({ name: z.string(), isRead: z.boolean() });
export type ImportSheet = z.infer<typeof importSheetSchema>;

/** An entry in a host list file that cannot be imported as written. `what` describes the problem and how to fix it. */
const importProblemSchema = z.object({
  file: z.string(),
  /** The line number; null if the problem concerns the whole file. */
  line: z.number().nullable(),
  what: messageSchema,
});
export type ImportProblem = z.infer<typeof importProblemSchema>;

const hostChangeSchema = z.object({
  field: z.enum(["host", "user", "port", "identityFile", "jump", "groups", "source"]),
  /** The field's value before and after the import. Null means that the value comes from ssh_config or its defaults. */
  before: z.string().nullable(),
  after: z.string().nullable(),
});
export type ImportedHostChange = z.infer<typeof hostChangeSchema>;

const removedHostSchema = z.object({
  host: importedHostSchema,
  /** Why the host stays saved although the imported file no longer lists it. Null if the host will be removed. */
  kept: messageSchema.nullable(),
});
export type RemovedHost = z.infer<typeof removedHostSchema>;

/** The changes that importing a file would make. Creating the preview changes nothing. */
export const importPreviewSchema = z.object({
  importId: z.string(),
  path: z.string(),
  format: importFormatSchema,
  /** The text encoding; null if the file is not a text file. */
  encoding: z.string().nullable(),
  /** The table's columns; empty if the file is not a table. */
  columns: z.array(importColumnSchema),
  sheets: z.array(importSheetSchema).optional(),
  added: z.array(importedHostSchema),
  changed: z.array(z.object({ host: importedHostSchema, changes: z.array(hostChangeSchema) })),
  gone: z.array(removedHostSchema),
  unchangedCount: z.number(),
  /** Entries of the imported file that could not be parsed. Their hosts are not added, changed or removed. */
  unreadable: z.array(importProblemSchema),
  /** Host settings in the imported file that Evenkeel ignores. The hosts themselves are still imported. */
  notTaken: z.array(importProblemSchema),
});
export type ImportPreview = z.infer<typeof importPreviewSchema>;

export const importOutcomeSchema = z.object({ added: z.number(), changed: z.number(), removed: z.number() });
export type ImportOutcome = z.infer<typeof importOutcomeSchema>;
