import { z } from "zod";
import type { Assessment } from "./assessment";
import { planSchema } from "./recovery";
import { sentenceSchema } from "../i18n/message";

/** A host that somebody works on: what is found of it and its servers calls nobody until then. */
export const maintenanceSchema = z.object({
  node: z.string().max(255),
  sinceMs: z.number(),
  untilMs: z.number(),
  reason: z.string().max(2_000),
  operator: z.string(),
  /** What its servers were when it began, as message codes. */
  roles: z.array(z.object({ clusterId: z.string(), member: z.string(), role: z.string() })),
});
export type Maintenance = z.infer<typeof maintenanceSchema>;

/** What is done on all clusters of a host before it is stopped, or after it is back: their plans in the order in which they run. */
export const hostPlanSchema = z.object({
  hostPlanId: z.string(),
  parts: z.array(z.object({ name: z.string(), plan: planSchema })),
  /** With any of these none of it can be approved. */
  objections: z.array(z.object({ name: z.string(), reason: sentenceSchema })),
});
export type HostPlan = z.infer<typeof hostPlanSchema>;

/** A server that is not what it was before the maintenance, and what would make it so. */
export interface Changed {
  readonly clusterId: string;
  readonly name: string;
  readonly member: string;
  /** Message codes; null: not known now. */
  readonly before: string;
  readonly now: string | null;
  readonly act: { readonly action: string; readonly target: string } | null;
}

/** Pure. What is left to do before all is as it was; null where nobody knows what it was, or what it is. */
export function changedSince({ roles }: Maintenance, assessments: readonly Assessment[]): readonly Changed[] | null {
  const isRead = roles.every(({ clusterId }) => assessments.some((one) => one.clusterId === clusterId));
  if (roles.length === 0 || !isRead) return null;
  return roles.flatMap(({ clusterId, member, role: before }): readonly Changed[] => {
    const assessment = assessments.find((one) => one.clusterId === clusterId);
    const own = assessment?.members.find((one) => one.member === member);
    if (assessment === undefined || own === undefined) return [];
    const now = own.role.state === "known" ? String(own.role.value) : null;
    return now === before
      ? []
      : [{ clusterId, name: assessment.name, member, before, now, act: actBack(assessment, member, isDown(now)) }];
  });
}

/** By the message code of its role. */
export function isDown(role: string | null): boolean {
  return role?.endsWith("/role.stopped") === true;
}

/** What starts a server, or brings it back as a replica; for one that works, what hands it the role that another took. */
function actBack({ recoveries }: Assessment, member: string, isToStart: boolean): Changed["act"] {
  const possible = recoveries
    .filter(({ objections }) => objections.length === 0)
    .flatMap(({ action, byItself, targets }) =>
      targets
        .filter(({ target, objections }) => target === member && objections.length === 0)
        .map(({ target, relieves }) => ({ act: { action, target }, relieves, byItself })),
    );
  // What starts a stopped server restarts one that runs.
  const found = isToStart
    ? possible.find(({ byItself }) => byItself?.kind === "start" || byItself?.kind === "rejoin")
    : possible.find(({ relieves }) => relieves !== undefined && relieves !== member);
  return found?.act ?? null;
}
