// What a proof that nothing is lost cannot cover, such as writes that never reach the log that is compared.
import type { Message } from "../../../../contract/i18n/message";
import { stateEffect } from "../../api/plan-parts";

type StatedEffects = ReturnType<typeof stateEffect>;

/** For what no reading can show, and nothing points to. The answer stays "none", and is always given with this limit. */
export function stateProofLimit(limit: Message | null): StatedEffects {
  return markBeyondProof(stateEffect("change", limit));
}

/** For a setting under which confirmed writes can miss the log. The answer is "not known", whatever that log shows later. */
export function stateUnloggedWrites(doubt: Message | null): StatedEffects {
  return markBeyondProof(stateEffect("unreplicated-writes", doubt));
}

function markBeyondProof({ warnings, effects }: StatedEffects): StatedEffects {
  return { warnings, effects: effects.map((one) => ({ ...one, isBeyondProof: true })) };
}
