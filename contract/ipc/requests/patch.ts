import { z } from "zod";
import { patchPlanSchema, patchRunSchema, patchWorkSchema } from "../../model/patch";
import { defineRequest } from "./define";
import { createApprovalSchema, maintenanceRequestSchema } from "./recovery";

const node = z.string().min(1).max(255);
const patchId = z.string().max(64);

export const patchRequests = {
  /** `includes` names the hosts whose outage the operator accepts. */
  "patch:plan": defineRequest(() => [
    patchWorkSchema
      .omit({ outForMs: true })
      .extend({ nodes: z.array(node).min(1), includes: z.array(node), maxParallel: z.number().int().min(1).max(100) })
      .strict(),
    patchPlanSchema,
  ]),
  /** Plans to move a host's leaders and stop its servers. They stay stopped until `patch:return`. */
  "patch:plan-take-out": defineRequest(() => [
    maintenanceRequestSchema.omit({ reason: true }).extend({ acceptsOutage: z.boolean() }),
    patchPlanSchema,
  ]),
  /** Returns once the work has begun. `patch:list` gives its progress. */
  "patch:approve": defineRequest(() => [createApprovalSchema(), patchRunSchema]),
  /** Oldest first. */
  "patch:list": defineRequest(() => [z.object({ patchId: patchId.optional() }).strict(), z.array(patchRunSchema)]),
  /** Without `lastStartAt`, the approved time holds unless it has passed. `forMs` renews a take-out's window. */
  "patch:continue": defineRequest(() => [
    z
      .object({ patchId, lastStartAt: z.number().optional(), forMs: maintenanceRequestSchema.shape.forMs.optional() })
      .strict(),
    patchRunSchema,
  ]),
  /** For a host that was not taken out, it only waits until the host's clusters are in sync. */
  "patch:return": defineRequest(() => [z.object({ node, returnsRoles: z.boolean() }).strict(), patchRunSchema]),
} as const;
