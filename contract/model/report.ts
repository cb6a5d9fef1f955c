import { z } from "zod";
import { assessmentSchema } from "./assessment";
import { clusterSchema } from "./inventory";
import { muteSchema } from "./mutes";
import { runRecordSchema } from "./recovery";
import { evidenceDetailSchema } from "./figure";
import { periodSchema } from "./period";
import { levelSchema } from "./health";
import { languageSchema, sentenceSchema } from "../i18n/message";
import { statusSchema } from "./status";

export const reportFormatSchema = z.enum(["html", "pdf", "md", "csv", "figures.csv", "json"]);
export type ReportFormat = z.infer<typeof reportFormatSchema>;

/** Everything a report says, as data; every format is drawn from this and from nothing else. */
export const reportSchema = z.object({
  schema: z.literal("evenkeel-report/2"),
  generatedAt: z.number(),
  operator: z.string(),
  appVersion: z.string(),
  language: languageSchema,
  cluster: clusterSchema,
  assessment: assessmentSchema,
  /** Of the cluster when the report was made: the level of `assessment` is of when it was read, which may be too long ago to be relied on. */
  levelNow: levelSchema,
  /** Health, balance and consistency when the report was made. */
  status: statusSchema.optional(),
  isStale: z.boolean(),
  /** How it was over the time the report is about. */
  period: periodSchema,
  /** Why not all of that time is known; null where it is. */
  pastProblem: sentenceSchema.nullable(),
  /** What is other than in the report before this one; null where there was none. */
  changes: z
    .object({
      sinceMs: z.number(),
      /** Members that are new, and those that are there no more. */
      joined: z.array(z.string()),
      left: z.array(z.string()),
      others: z.array(sentenceSchema),
    })
    .nullable(),
  /** When it was to call nobody, the newest first. */
  mutes: z.array(muteSchema),
  runs: z.array(runRecordSchema),
  /** The digest of the journal's last line: kept outside the desktop it shows a journal that was cut or rewritten. */
  journalHead: z.string(),
  /** Why the journal does not tell all runs; null when it does. */
  journalProblem: sentenceSchema.nullable(),
  evidence: z.array(evidenceDetailSchema),
  /** Nodes that answered over nodes there are, and which did not. */
  coverage: z.object({ expected: z.number(), observed: z.number(), notObserved: z.array(z.string()) }),
});
export type Report = z.infer<typeof reportSchema>;

/** What is kept of a report, for the next one to be compared with. */
export const reportedSchema = z.object({
  clusterId: z.string(),
  untilMs: z.number(),
  /** Of each member what can be said in words: its role, version, state. */
  members: z.array(
    z.object({ member: z.string(), figures: z.array(z.object({ name: z.string(), value: z.string() })) }),
  ),
  tolerances: z.array(z.object({ object: sentenceSchema, tolerates: z.number() })),
});
export type Reported = z.infer<typeof reportedSchema>;
