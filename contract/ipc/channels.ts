import { z } from "zod";
import type { EventName, RequestName } from "./channel-names";
import { channelSchema, channelStatusSchema } from "../model/alerts";
import { assessmentSchema, clusterSummarySchema } from "../model/assessment";
import { automaticKindSchema, automaticModeSchema, automaticSchema, upcomingSchema } from "../model/automatic";
import { serviceCertificateSchema, servicePlaceSchema } from "../model/certificates";
import { damageSchema } from "../model/damage";
import { evidenceDetailSchema } from "../model/figure";
import { levelSchema } from "../model/health";
import { historyRequestSchema, historySchema } from "../model/history";
import { hostKeysSchema, stoppedPasswordSchema } from "../model/host-keys";
import { columnChoiceSchema, importFormatSchema, importOutcomeSchema, importPreviewSchema } from "../model/hosts";
import {
  addressHostsSchema,
  answerSchema,
  clusterNameSchema,
  discoveredClusterSchema,
  discoveryProgressSchema,
  discoverySchema,
  engineDescriptionSchema,
  environmentSchema,
  knownHostSchema,
  loginChangeSchema,
  loginSchema,
  nodeSchema,
  questionSchema,
  rediscoverySchema,
  serviceAccessSchema,
} from "../model/inventory";
import { logCursorSchema, logsSchema } from "../model/logs";
import { hostPlanSchema, maintenanceSchema } from "../model/maintenance";
import { pastRequestSchema, pastSchema } from "../model/past";
import { preferencesSchema } from "../model/preferences";
import { preflightSchema } from "../model/preflight";
import { planAnswerSchema, runRecordSchema } from "../model/recovery";
import { reportFormatSchema } from "../model/report";
import { keptSecretsSchema, secretNameSchema } from "../model/secrets";
import { catalogueSchema, languageSchema, sentenceSchema } from "../i18n/message";
import { memberSettingsSchema, settingsChangeSchema } from "../model/settings";

const maintenanceWish = z
  .object({
    node: z.string().min(1).max(255),
    forMs: z
      .number()
      .min(60_000)
      .max(30 * 86_400_000),
    reason: z.string().min(1).max(2_000),
  })
  .strict();
const clusterId = z.object({ clusterId: z.string().max(64) }).strict();
const runId = z.object({ runId: z.string().max(64) }).strict();
const channelName = z.object({ name: z.string().max(255) }).strict();
const nothing = z.void();

function request<T extends z.ZodType, G extends z.ZodType>(
  takes: T,
  gives: G,
): { readonly takes: T; readonly gives: G } {
  return { takes, gives };
}

/** Every question the view may put to the core, with what it takes and what it gives. This is the whole surface. */
export const requests = {
  "about:read": request(
    nothing,
    z.object({ version: z.string(), electron: z.string(), engines: z.array(engineDescriptionSchema) }),
  ),
  "catalogue:read": request(z.object({ language: languageSchema }).strict(), catalogueSchema),
  "preferences:read": request(nothing, preferencesSchema),
  "preferences:write": request(preferencesSchema.strict(), preferencesSchema),

  "alerts:list": request(nothing, z.array(channelStatusSchema)),
  /** Refused if a channel has this name already, unless `replace` is set. */
  "alerts:save": request(
    z.object({ channel: channelSchema.strict(), replace: z.boolean() }).strict(),
    z.array(channelStatusSchema),
  ),
  "alerts:remove": request(channelName, z.array(channelStatusSchema)),
  "alerts:test": request(channelName, z.object({ problem: sentenceSchema.nullable() })),

  "damage:read": request(nothing, z.array(damageSchema)),
  "damage:acknowledge": request(z.object({ damageId: z.string().max(300) }).strict(), z.array(damageSchema)),

  "fleet:read": request(nothing, z.array(clusterSummarySchema)),
  "cluster:read": request(clusterId, assessmentSchema.nullable()),
  "cluster:refresh": request(clusterId, nothing),
  "cluster:forget": request(clusterId, nothing),
  "cluster:rename": request(z.object({ clusterId: z.string().max(64), name: clusterNameSchema }).strict(), nothing),
  "settings:read": request(clusterId, z.array(memberSettingsSchema)),
  /** The same for each of these members. Refused while a recovery of the cluster is not settled. */
  "settings:change": request(
    z
      .object({
        clusterId: z.string().max(64),
        members: z.array(z.string().max(255)).min(1).max(10_000),
        change: settingsChangeSchema,
      })
      .strict(),
    z.array(memberSettingsSchema),
  ),
  "certificates:read": request(clusterId, z.array(serviceCertificateSchema)),
  /** Puts what services show now in the place of what is known; refused unless the name and every fingerprint are what they are said to be. */
  "certificates:accept": request(
    z
      .object({
        clusterId: z.string().max(64),
        typed: z.string().max(400),
        reason: z.string().min(1).max(2000),
        accepted: z
          .array(
            servicePlaceSchema
              .extend({ oldFingerprint: z.string().max(128), newFingerprint: z.string().max(128) })
              .strict(),
          )
          .min(1)
          .max(10_000),
      })
      .strict(),
    z.array(serviceCertificateSchema),
  ),
  "cluster:set-environment": request(
    z.object({ clusterId: z.string().max(64), environment: environmentSchema.nullable() }).strict(),
    nothing,
  ),
  /** Until when it calls nobody, and why; null: it may call again. */
  "cluster:mute": request(
    z.object({ clusterId: z.string().max(64), untilMs: z.number().nullable(), reason: z.string().max(2000) }).strict(),
    nothing,
  ),
  /** Of the last reading; with `atMs` the answer with which a finding of that moment began. */
  "evidence:read": request(
    z.object({ clusterId: z.string().max(64), evidenceId: z.string().max(400), atMs: z.number().optional() }).strict(),
    evidenceDetailSchema.nullable(),
  ),
  "logs:read": request(
    z
      .object({
        clusterId: z.string().max(64),
        mostLines: z.number().int().min(1).max(5000),
        /** Only of these members, and only what came after; left out: the last lines of all. */
        after: z.array(logCursorSchema).max(10_000).optional(),
        /** With the last lines, those around this moment. */
        atMs: z.number().optional(),
      })
      .strict(),
    logsSchema,
  ),
  "history:read": request(historyRequestSchema, historySchema),
  /** Saves the rows of the charts as CSV, to a file chosen in the desktop's dialog; null if the dialog was closed. */
  "metrics:export": request(
    z.object({ rows: z.array(z.array(z.string().max(1_000).or(z.number())).max(10)).max(50_000) }).strict(),
    z.object({ path: z.string() }).nullable(),
  ),
  "past:read": request(pastRequestSchema, pastSchema),
  /** All that was known of a cluster at a moment; null where nobody looked. */
  "cluster:then": request(
    z.object({ clusterId: z.string().max(64), atMs: z.number() }).strict(),
    z.object({ assessment: assessmentSchema.nullable(), problem: sentenceSchema.nullable() }),
  ),
  "fleet:then": request(z.object({ atMs: z.number() }).strict(), z.array(clusterSummarySchema)),

  "hosts:list": request(nothing, z.array(knownHostSchema)),
  /** The file is chosen in the desktop's own dialog, so that a view cannot have any file read; null when it was closed. */
  "hosts:preview-import": request(
    z
      .object({
        format: importFormatSchema.nullable(),
        columns: z.array(columnChoiceSchema).max(200).optional(),
        /** Reads the file of the last preview again instead of asking for one. */
        isSameFile: z.boolean().optional(),
      })
      .strict(),
    importPreviewSchema.nullable(),
  ),
  /** Names what was shown, and never carries hosts. */
  "hosts:accept-import": request(z.object({ importId: z.string().max(64) }).strict(), importOutcomeSchema),
  "discovery:start": request(
    z
      .object({
        discoveryId: z.string().max(64),
        login: loginSchema.strict(),
        service: serviceAccessSchema.strict().optional(),
        addressHosts: addressHostsSchema.optional(),
      })
      .strict(),
    discoverySchema,
  ),
  /** Discovers a saved cluster again, from its hosts and from `logins`. Changes nothing. */
  "discovery:again": request(
    z
      .object({
        discoveryId: z.string().max(64),
        clusterId: z.string().max(64),
        logins: z.array(loginSchema.strict()).max(200).optional(),
        service: serviceAccessSchema.strict().optional(),
        addressHosts: addressHostsSchema.optional(),
      })
      .strict(),
    rediscoverySchema,
  ),
  /** Saves what `discovery:again` found. `remove` names members that it did not find. Refused during a recovery of the cluster. */
  "discovery:apply": request(
    z.object({ discoveryId: z.string().max(64), remove: z.array(z.string().max(255)).max(10_000) }).strict(),
    nothing,
  ),
  "discovery:keep": request(
    z.object({ name: clusterNameSchema, cluster: discoveredClusterSchema }).strict(),
    clusterId,
  ),
  "host-key:read": request(z.object({ login: loginSchema.strict() }).strict(), hostKeysSchema),
  /** Puts the key a host shows now in the place of the known one; refused unless name and both fingerprints are what they are said to be. */
  "host-key:replace": request(
    z
      .object({
        login: loginSchema.strict(),
        typed: z.string().max(400),
        oldFingerprint: z.string().max(128),
        newFingerprint: z.string().max(128),
        reason: z.string().min(1).max(2000),
      })
      .strict(),
    hostKeysSchema,
  ),
  "logins:read": request(clusterId, z.array(nodeSchema)),
  /** Of these hosts of the cluster, in every cluster that has them. Refused while a recovery is under way. */
  "logins:change": request(
    z
      .object({
        clusterId: z.string().max(64),
        nodes: z.array(z.string().max(255)).min(1).max(10_000),
        change: loginChangeSchema.strict(),
      })
      .strict(),
    z.array(nodeSchema),
  ),
  "logins:stopped": request(nothing, z.array(stoppedPasswordSchema)),
  /** The person's act after which passwords and passphrases are asked for again. */
  "logins:ask-again": request(nothing, nothing),
  "secrets:read": request(nothing, keptSecretsSchema),
  /** Null: all of them. */
  "secrets:forget": request(z.object({ name: secretNameSchema.nullable() }).strict(), keptSecretsSchema),
  "question:list": request(nothing, z.array(questionSchema)),
  "question:answer": request(z.object({ questionId: z.string().max(64), answer: answerSchema }).strict(), nothing),

  /** Plans every recovery, also for simulated outages, and runs none. */
  "preflight:run": request(clusterId, preflightSchema),
  "recovery:plan": request(
    z
      .object({
        clusterId: z.string().max(64),
        action: z.string().max(120),
        target: z.string().max(255),
        /** A command of the person's own, run as root on each host while its server is stopped. */
        command: z.string().max(4_000).optional(),
      })
      .strict(),
    planAnswerSchema,
  ),
  /** Of rolling work that ended early: the same for the members that have not had their turn. */
  "recovery:plan-rest": request(runId, planAnswerSchema),
  "recovery:plan-undo": request(runId, planAnswerSchema),
  /** The plan is named by id and fingerprint only: the core runs what it planned, never what a view sends. */
  "recovery:approve": request(
    z
      .object({
        planId: z.string().max(64),
        fingerprint: z.string().max(128),
        typed: z.string().max(400),
        reason: z.string().max(2000),
      })
      .strict(),
    runRecordSchema,
  ),
  "recovery:stop": request(runId, runRecordSchema),
  "recovery:resolve": request(runId, runRecordSchema),
  "recovery:acknowledge": request(
    z.object({ runId: z.string().max(64), note: z.string().min(1).max(2000) }).strict(),
    runRecordSchema,
  ),
  "recovery:runs": request(clusterId, z.array(runRecordSchema)),
  /** Why no recovery may be started here, and why the journal may not tell all runs; null where neither is so. */
  "recovery:journal": request(
    nothing,
    z.object({ barred: sentenceSchema.nullable(), problem: sentenceSchema.nullable() }),
  ),
  "maintenance:list": request(nothing, z.array(maintenanceSchema)),
  /** Of a host that is in maintenance already the end and the reason are set anew. */
  "maintenance:begin": request(maintenanceWish, z.array(maintenanceSchema)),
  "maintenance:end": request(z.object({ node: z.string().max(255) }).strict(), z.array(maintenanceSchema)),
  /** `away`: hands the leading roles of a host over. `back`: what can be done now to make its servers what they were. */
  "maintenance:plan": request(
    z.object({ node: z.string().max(255), way: z.enum(["away", "back"]) }).strict(),
    hostPlanSchema,
  ),
  /** Answers when it has ended, with why it did not come to its end, or null. After `away` the maintenance begins, for `forMs`. */
  "maintenance:approve": request(
    maintenanceWish.extend({ hostPlanId: z.string().max(64), typed: z.string().max(400) }),
    sentenceSchema.nullable(),
  ),
  /** What may start by itself, what is about to, and what did. */
  "automatic:read": request(clusterId, automaticSchema),
  /** What is about to start, by cluster. */
  "automatic:upcoming": request(nothing, z.record(z.string(), upcomingSchema)),
  /** `mode` null: only a person does it. */
  "automatic:allow": request(
    z
      .object({ clusterId: z.string().max(64), kind: automaticKindSchema, mode: automaticModeSchema.nullable() })
      .strict(),
    automaticSchema,
  ),
  /** What is about to start does not, until what it answers is over and comes back. */
  "automatic:stop": request(clusterId, automaticSchema),

  "report:export": request(
    z
      .object({
        /** Null: every cluster, with its first page alone. */
        clusterId: z.string().max(64).nullable(),
        format: reportFormatSchema,
        language: languageSchema,
        /** How far back it tells; `last`: from where the last one ended. Left out: a day. */
        periodMs: z
          .number()
          .min(60_000)
          .max(400 * 86_400_000)
          .or(z.literal("last"))
          .optional(),
        /** Names of the cluster, its hosts, addresses and people are replaced, to show it to strangers. */
        isAnonymous: z.boolean().optional(),
        /** Of a PDF: adds commands, raw responses and all tables to the summary. The other formats are not affected. */
        hasEvidence: z.boolean().optional(),
        /** Of a JSON report. Default: 2. */
        schemaVersion: z.literal([1, 2]).optional(),
      })
      .strict(),
    /** Null when the person closed the save dialog. */
    z.object({ path: z.string() }).nullable(),
  ),
  /** What a person attaches to a report of a fault; null when they closed the save dialog. */
  "diagnostics:save": request(nothing, z.object({ path: z.string() }).nullable()),
} as const satisfies Record<RequestName, { takes: z.ZodType; gives: z.ZodType }>;

/** Every thing the core tells the view unasked. */
export const events = {
  /** Every row, when clusters came, went or were changed by a person. */
  "fleet:changed": z.array(clusterSummarySchema),
  /** The row of one cluster that was read; who shows more of it asks for that. */
  /** A channel started or stopped failing, or gave alerts up. */
  "alerts:changed": channelStatusSchema,
  "cluster:changed": clusterSummarySchema,
  "run:changed": runRecordSchema,
  /** What is about to start by itself on this cluster; null: nothing any more. */
  "maintenance:changed": z.array(maintenanceSchema),
  "automatic:changed": z.object({ clusterId: z.string(), upcoming: upcomingSchema.nullable() }),
  "question:raised": questionSchema,
  "question:settled": z.object({ questionId: z.string() }),
  /** What a person chose to keep was right and is not kept: why. */
  "secret:not-kept": sentenceSchema,
  "discovery:progress": discoveryProgressSchema,
  "preferences:changed": preferencesSchema,
  "damage:changed": z.array(damageSchema),
  /** What a person is called for; the shell has the desktop show it. */
  "alarm:raised": z.object({
    clusterId: z.string(),
    kind: z.enum(["critical", "over", "by-itself"]),
    /** What was to be done by itself failed, or cannot be put on record. */
    isUrgent: z.boolean().optional(),
    title: z.string(),
    body: z.string(),
  }),
  /** How many clusters need a person, with the words of the icon beside the desktop's clock. */
  "attention:changed": z.object({
    level: levelSchema,
    count: z.number(),
    title: z.string(),
    open: z.string(),
    quit: z.string(),
  }),
  /** The person clicked on a notification of this cluster. */
  "cluster:wanted": z.object({ clusterId: z.string() }),
  "menu:chosen": z.object({ item: z.enum(["back", "forward", "fleet", "find", "settings", "keys"]) }),
  "core:state": z.object({ state: z.enum(["running", "stopped"]) }),
} as const satisfies Record<EventName, z.ZodType>;

export type { EventName, RequestName };
export type Takes<N extends RequestName> = z.input<(typeof requests)[N]["takes"]>;
export type Gives<N extends RequestName> = z.output<(typeof requests)[N]["gives"]>;
export type EventPayload<N extends EventName> = z.output<(typeof events)[N]>;

/** Electron carries only an error's message, so an answer says itself whether it is one. `sentence` is for people. */
export const failureSchema = z.object({
  ok: z.literal(false),
  kind: z.enum(["argument-refused", "not-found", "refused", "unavailable", "internal"]),
  sentence: sentenceSchema,
});
export type Failure = z.infer<typeof failureSchema>;
export type Reply<N extends RequestName> = { readonly ok: true; readonly value: Gives<N> } | Failure;
