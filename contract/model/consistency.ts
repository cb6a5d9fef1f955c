import { z } from "zod";
import { evidenceIdSchema, figureSchema, unitSchema } from "./figure";
import { levelSchema } from "./health";
import { sentenceSchema } from "../i18n/message";

/** The same claims as each member tells them. Members that contradict one another make the verdict `broken`. */
export const witnessTableSchema = z.object({
  /** Message code of the question, for example `postgresql/claim.primary`. */
  claim: z.string(),
  verdict: z.enum(["holds", "broken", "unknown"]),
  witnesses: z.array(z.object({ member: z.string(), says: figureSchema, agrees: z.boolean().nullable() })),
});
export type WitnessTable = z.infer<typeof witnessTableSchema>;

/** A table of like things (replicas with their lag, slots, transactions in doubt); an empty one is a statement too. */
export const factTableSchema = z.object({
  /** Message code of the heading; `<name>.empty` says what an empty table means. */
  name: z.string(),
  columns: z.array(z.object({ name: z.string(), unit: unitSchema })),
  rows: z.array(z.object({ subject: z.string(), cells: z.array(figureSchema) })),
  /** False when a reading that would list rows is missing: the table may then lack some. */
  complete: z.boolean(),
  evidence: z.array(evidenceIdSchema),
});
export type FactTable = z.infer<typeof factTableSchema>;

/** A fixed number of slots shared out among owners, as a ring or slot map has them. */
export const slotMapSchema = z.object({
  /** Message code of the heading. */
  name: z.string(),
  slotCount: z.number(),
  /** The slots have no meaning of their own: they are parts of a ring of tokens, and shown as shares of the whole. */
  isShare: z.literal(true).optional(),
  owners: z.array(z.object({ owner: z.string(), ranges: z.array(z.object({ from: z.number(), to: z.number() })) })),
  /** Slots about which something is to be said; both ends belong to the range. */
  marks: z.array(
    z.object({
      from: z.number(),
      to: z.number(),
      state: z.enum(["unowned", "contested", "migrating", "importing"]),
      says: sentenceSchema,
    }),
  ),
  /** What would move when an owner joins or leaves. */
  whatIf: z.array(z.object({ change: sentenceSchema, slotCount: z.number() })),
  /** False when a reading that the map is made from is missing. */
  complete: z.boolean(),
  evidence: z.array(evidenceIdSchema),
});
export type SlotMap = z.infer<typeof slotMapSchema>;

/** How many units of data are in each state. A level applies when its count is not zero. */
export const dataStatesSchema = z.object({
  of: z.enum(["partitions", "blocks"]),
  counts: z.array(z.object({ state: z.string(), level: levelSchema, count: figureSchema })),
});
export type DataStates = z.infer<typeof dataStatesSchema>;

/** Worst first. Stored maps refer to these by position, so the order must not change. */
export const partitionStates = ["offline", "below-min-isr", "under-replicated", "in-sync"] as const;

export const partitionMapSchema = z.object({
  /** `states` has one character per partition: its position in `partitionStates`, or `-` if it was not listed. */
  topics: z.array(z.object({ topic: z.string(), states: z.string() })),
  /** Of a large cluster, only the worst partitions. */
  details: z.array(
    z.object({
      topic: z.string(),
      index: z.number(),
      leader: z.string().nullable(),
      replicas: z.array(z.string()),
      inSync: z.array(z.string()),
      minInSync: z.number().nullable(),
    }),
  ),
  evidence: evidenceIdSchema,
});
export type PartitionMap = z.infer<typeof partitionMapSchema>;

export const consistencySchema = z.object({
  witnesses: z.array(witnessTableSchema),
  tables: z.array(factTableSchema),
  maps: z.array(slotMapSchema),
  /** Absent for engines that replicate whole servers, and in assessments stored by earlier versions. */
  states: z.array(dataStatesSchema).optional(),
  partitions: partitionMapSchema.optional(),
});
export type Consistency = z.infer<typeof consistencySchema>;
