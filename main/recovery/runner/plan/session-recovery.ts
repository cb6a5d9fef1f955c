import { z } from "zod";
import { createMessage } from "../../../../contract/i18n/message";
import type { RecoveryOptionValues } from "../../../../contract/model/recovery";
import { sessionActs } from "../../../../contract/model/sessions";
import { mergePartialRecoveryPlans } from "../../../engines/api/plan-parts";
import { planSessionAct } from "../../../engines/shared/sessions/plan";
import type { ComposedRecovery } from "./composed";

const identitySchema = z.object({ origin: z.string().regex(/^\w{1,64}$/), since: z.coerce.number().int().optional() });

/** Takes what `buildSessionPlanRequest` has made. Returns null for the action of any other recovery. */
export function composeSessionRecovery(
  action: string,
  target: string,
  options: RecoveryOptionValues | undefined,
): ComposedRecovery | null {
  const act = sessionActs.find((one) => action === `sessions/${one}`);
  if (act === undefined) return null;
  const [, id, member] = /^(\d{1,15}) \((.+)\)$/.exec(target) ?? [];
  const identity = identitySchema.safeParse(options).data;
  return {
    action,
    baseEffect: "interruption",
    plan: ({ activity }, snapshot, lookUp) => {
      const sessions = activity?.sessions;
      if (sessions === undefined)
        return mergePartialRecoveryPlans({ blockers: [createMessage("sessions/unsupported")] });
      if (member === undefined || identity === undefined)
        return mergePartialRecoveryPlans({ blockers: [createMessage("sessions/invalid")] });
      const { origin, since } = identity;
      const reference = { act, member, id: String(id), origin, ...(since !== undefined && { sinceMs: since }) };
      return planSessionAct(sessions, snapshot, reference, lookUp);
    },
  };
}
