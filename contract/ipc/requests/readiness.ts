import { z } from "zod";
import { escapeInvisibleChars } from "../../logic/escape-invisible";
import {
  clusterLossSchema,
  hostLabelKindSchema,
  readinessSchema,
  hostShutdownImpactSchema,
} from "../../model/readiness";
import { defineRequest, voidSchema } from "./define";

const listNodes = () => z.array(z.string().max(255)).min(1).max(10_000);

export const readinessRequests = {
  "readiness:read": defineRequest(() => [voidSchema, readinessSchema]),
  /** Checks the clusters, by default all, unless they have a result that is younger than `maxAgeMs` and still holds. */
  "readiness:check": defineRequest(() => [
    z.object({ clusterIds: z.array(z.string().max(64)).max(10_000).optional(), maxAgeMs: z.number().min(0) }).strict(),
    readinessSchema,
  ]),
  /** Predicts what the loss of all these hosts would do to each cluster that uses one of them, directly or not. */
  "readiness:predict": defineRequest(() => [z.object({ nodes: listNodes() }).strict(), z.array(clusterLossSchema)]),
  /** The same prediction for one host, with the handovers to run before stopping it. */
  "host:predict": defineRequest(() => [
    z.object({ node: z.string().max(255), poll: z.enum(["last", "sample"]) }).strict(),
    z.array(hostShutdownImpactSchema),
  ]),
  /** Records the machine, rack or zone of hosts. A null name removes the label. */
  "readiness:label": defineRequest(() => [
    z
      .object({
        nodes: listNodes(),
        kind: hostLabelKindSchema,
        name: z.string().trim().overwrite(escapeInvisibleChars).min(1).max(80).nullable(),
      })
      .strict(),
    readinessSchema,
  ]),
} as const;
