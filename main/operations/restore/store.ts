import { z } from "zod";
import { messageSchema } from "../../../contract/i18n/message";
import { isCopyOnHost } from "../../../contract/logic/restore";
import { backupSourceSchema } from "../../../contract/model/backups";
import { backupCopySchema, testScheduleSchema } from "../../../contract/model/restore";
import type { LocalServices } from "../../services";
import type { StoredDocument } from "../../base/store/state";

/** What the plan knew, and the records of the host are judged by. */
const expectationSchema = z.object({
  dialect: z.enum(["postgres", "mysql"]).optional(),
  account: z.string(),
  directory: z.string(),
  backupAt: z.number(),
  defect: messageSchema.optional(),
  databases: z.array(z.string()),
  table: z.string(),
  /** Set if the dump does not name its database, which has another name in production. */
  hasUnnamedDatabase: z.boolean().optional(),
  /** Set for a dump that was chosen for a loss of rows, and may have been taken after it. */
  mayFollowLoss: z.boolean().optional(),
  /** The time zone in which MySQL's statements are replayed. Null if production's is not known. */
  zone: z.string().nullish(),
  /** For a copy of the latest data, how far the primary was at the plan: its GTIDs, or PostgreSQL's next transaction ID. */
  leaderPosition: z.string().optional(),
  /** For a rebuild: how far the source reached when the copy was planned. */
  reachedAt: z.number().nullish(),
  /** Set for a replay to the end of a WAL archive. */
  wal: z.object({ reachedBytes: z.number(), segmentBytes: z.number(), missing: z.string().nullable() }).optional(),
});
export type Expectation = z.infer<typeof expectationSchema>;

/** What production had of a copy's tables when the copy became ready. All names are the copy's. */
const productionRowsSchema = z.object({
  /** `laterRowCount` of the rows were written after the copy's moment. */
  tables: z.array(
    z.object({
      name: z.string(),
      rowCount: z.number().nullable(),
      isEstimate: z.boolean(),
      laterRowCount: z.number().optional(),
    }),
  ),
  missingSchemas: z.array(z.string()),
  missingDatabases: z.array(z.string()),
});
export type ProductionRows = z.infer<typeof productionRowsSchema>;

/** The whole source is kept, because a later source may get its name. */
const ownerShape = { clusterId: z.string(), source: backupSourceSchema };

const storedCopySchema = z.object({
  ...ownerShape,
  copy: backupCopySchema,
  /** Absent for a scheduled test whose plan was refused. */
  expected: expectationSchema.optional(),
  /** Null if no server could be asked. */
  production: productionRowsSchema.nullish(),
  missed: z.object({ atMs: z.number(), names: z.array(z.string()) }).optional(),
});
export type StoredCopy = z.infer<typeof storedCopySchema>;

/** The approval covers this SSH route, and the primary's host only if it was the primary's then. */
const storedScheduleSchema = z.object({
  ...ownerShape,
  schedule: testScheduleSchema,
  approvedBy: z.string(),
  reachedAs: z.string(),
  isOnLeader: z.boolean(),
});
export type StoredSchedule = z.infer<typeof storedScheduleSchema>;

const restoresSchema = z.object({ copies: z.array(storedCopySchema), schedules: z.array(storedScheduleSchema) });
export type StoredRestores = z.infer<typeof restoresSchema>;

export function openRestoreStore({ state }: Pick<LocalServices, "state">): StoredDocument<StoredRestores> {
  return state.openDocument({ kind: "restores", schema: restoresSchema }, { copies: [], schedules: [] });
}

/** For each source and state, so that tests that could not run never push out the last result. */
const maxEndedCopies = 14;

/** Adds or replaces a copy, unless another process has recorded its end. The list is newest first. */
export function putCopy(stored: StoredRestores, entry: StoredCopy): StoredRestores {
  const before = stored.copies.find(({ copy }) => copy.copyId === entry.copy.copyId);
  if (before !== undefined && !isCopyOnHost(before.copy)) return stored;
  const all =
    before === undefined ? [entry, ...stored.copies] : stored.copies.map((one) => (one === before ? entry : one));
  const getKind = ({ clusterId, copy }: StoredCopy): string =>
    `${clusterId} ${copy.source} ${copy.isTest} ${copy.state}`;
  const surplus = isCopyOnHost(entry.copy)
    ? []
    : all.filter((one) => getKind(one) === getKind(entry)).slice(maxEndedCopies);
  return { ...stored, copies: all.filter((one) => !surplus.includes(one)) };
}
