import { createMessage } from "../../../../contract/i18n/message";
import { stateProofLimit } from "../../shared/safety/proof-limits";

/** A former leader truncates what it had acknowledged alone, and no broker reports which `acks` its producers use. */
export const { effects: leaderChangeLimits } = stateProofLimit(createMessage("safety/limit.unawaited-writes"));
