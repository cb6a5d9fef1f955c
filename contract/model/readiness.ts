import { z } from "zod";
import { messageSchema } from "../i18n/message";
import { acceptedWarningSchema } from "./accepted-warnings";
import { hostLabelKinds, readinessQuestions } from "./choices";
import { environmentSchema } from "./inventory";
import { evidenceIdSchema } from "./metric";
import { guideSchema } from "./verification";
import { failureImpactSchema } from "./tolerance";
import { riskSchema as recoveryRiskSchema } from "./recovery";
import { healthLevelSchema } from "./health";

export const readinessQuestionSchema = z.enum(readinessQuestions);
export type ReadinessQuestion = z.infer<typeof readinessQuestionSchema>;

const answerSchema = z.object({
  question: readinessQuestionSchema,
  answer: z.enum(["yes", "no", "unknown", "not-applicable"]),
  /** Two or three words for a table cell. Null if the cell shows the age of `atMs`. Read it with `summarizeAnswer`. */
  summary: messageSchema.nullable(),
  /** What the answer rests on, apart from the cluster's risks for this question. */
  details: z.array(messageSchema),
  /** When that was read or took place. Null if nothing was. */
  atMs: z.number().nullable(),
  evidence: z.array(evidenceIdSchema),
});
export type ReadinessAnswer = z.infer<typeof answerSchema>;

/** The guide holds what to do on the hosts. `command` and `opens` lead to what Evenkeel can do. */
const fixSchema = guideSchema.extend({
  /** Equal for the risks that one piece of work removes, also in different clusters. */
  key: z.string(),
  title: messageSchema,
  command: z.string().nullable(),
  opens: z
    .discriminatedUnion("kind", [
      z.object({ kind: z.literal("plan"), action: z.string(), target: z.string() }),
      z.object({ kind: z.literal("tab"), tab: z.enum(["overview", "consistency", "servers", "backups"]) }),
      z.object({ kind: z.literal("rehearsal") }),
    ])
    .nullable(),
});
export type ReadinessFix = z.infer<typeof fixSchema>;

const riskSchema = z.object({
  /** Unique within the cluster. It changes with what the risk is about, so that an acceptance lapses. */
  code: z.string(),
  question: readinessQuestionSchema,
  /** `critical`: one failure would stop the cluster or keep it down. `unknown`: something could not be read. */
  level: z.enum(["critical", "unknown", "watch"]),
  /** A short statement without a full stop. */
  problem: messageSchema,
  reasons: z.array(messageSchema),
  fix: fixSchema,
  /** The findings and differences that it rests on, as `AcceptanceSubject` names them. Absent in earlier versions' results. */
  restsOn: z.array(z.array(z.string())).optional(),
  acceptance: acceptedWarningSchema.omit({ key: true, code: true }).nullable(),
});
export type ReadinessRisk = z.infer<typeof riskSchema>;

export const hostLabelKindSchema = z.enum(hostLabelKinds);
export type HostLabelKind = z.infer<typeof hostLabelKindSchema>;

export const hostLabelSchema = z.object({ node: z.string(), kind: hostLabelKindSchema, name: z.string() });
export type HostLabel = z.infer<typeof hostLabelSchema>;

/** Hosts that can fail together. */
const failureDomainSchema = z.object({
  kind: z.enum(["host", ...hostLabelKinds]),
  name: z.string(),
  nodes: z.array(z.string()),
});
export type FailureDomain = z.infer<typeof failureDomainSchema>;

/**
 * What a loss does to a cluster, worst first. With `needs-operator` it does not recover as it is meant to. With `failover`
 * it stops until an operator fails over, as is normal for its engine.
 */
export const lossEffectSchema = z.enum(["stops", "unknown", "needs-operator", "failover", "none"]);
export type LossEffect = z.infer<typeof lossEffectSchema>;

export const clusterLossSchema = z.object({
  clusterId: z.string(),
  name: z.string(),
  effect: lossEffectSchema,
  reasons: z.array(messageSchema),
  /** Set if the cluster does not serve in full even with these hosts. */
  isImpaired: z.literal(true).optional(),
});
export type ClusterLoss = z.infer<typeof clusterLossSchema>;

/** The predicted loss of one host, arranged for someone who wants to stop it. */
export const hostShutdownImpactSchema = clusterLossSchema.pick({ clusterId: true, name: true, effect: true }).extend({
  /** The cluster's servers on the host, worst first. */
  members: z.array(failureImpactSchema.pick({ member: true, level: true, outcome: true, notes: true })),
  /** What concerns the cluster as a whole, such as the loss of a service that it relies on. */
  reasons: z.array(z.object({ level: healthLevelSchema, reason: messageSchema })),
  /** The recoveries that move each leader role to another host. */
  first: z.array(z.object({ action: z.string(), target: z.string(), risk: recoveryRiskSchema })),
  /** True if the handovers, in this cluster and in those that it relies on, leave nothing that clients would notice. */
  isClearedByHandover: z.boolean(),
});
export type HostShutdownImpact = z.infer<typeof hostShutdownImpactSchema>;

export const clusterReadinessSchema = z.object({
  clusterId: z.string(),
  name: z.string(),
  engine: z.string(),
  environment: environmentSchema.nullable(),
  checkedAt: z.number(),
  /** One for each question, in their order. */
  answers: z.array(answerSchema),
  /** Worst first. */
  risks: z.array(riskSchema),
  /** One for each failure domain of the cluster and of those that it relies on. */
  losses: z.array(clusterLossSchema.pick({ effect: true, reasons: true }).extend({ domain: failureDomainSchema })),
});
export type ClusterReadiness = z.infer<typeof clusterReadinessSchema>;

export const readinessSchema = z.object({
  /** The last result of each cluster that has one. */
  clusters: z.array(clusterReadinessSchema),
  unchecked: z.array(z.object({ clusterId: z.string(), name: z.string() })),
  labels: z.array(hostLabelSchema),
});
export type Readiness = z.infer<typeof readinessSchema>;

export const readinessProgressSchema = z.object({ doneCount: z.number(), totalCount: z.number() });
export type ReadinessProgress = z.infer<typeof readinessProgressSchema>;
