import { z } from "zod";
import { operationSchema } from "../../model/operation";
import { defineRequest, voidSchema } from "./define";

const operationId = z.string().max(64);

export const operationRequests = {
  /** Oldest first. Of the rehearsals and rolling restarts, it has each cluster's last. */
  "operation:list": defineRequest(() => [z.object({}).strict(), z.array(operationSchema)]),
  /** Begins no further part. */
  "operation:pause": defineRequest(() => [z.object({ operationId }).strict(), voidSchema]),
  /** Returns once the work has begun. */
  "operation:continue": defineRequest(() => [z.object({ operationId }).strict(), voidSchema]),
  /** Gives up the work that is left, and pays what the operation owes as far as its approval allows. */
  "operation:abandon": defineRequest(() => [z.object({ operationId, returnsRoles: z.boolean() }).strict(), voidSchema]),
} as const;
