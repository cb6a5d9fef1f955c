// What the plans and routes of all canaries share.
import { createMessage, type Message } from "../../../../contract/i18n/message";
import { createWarning, type Warning } from "../../../../contract/model/warning";
import type { CanaryRoute } from "../../api/clients";
import type { RecoveryStepCommand, Step } from "../../api/recovery";

/** The step has no conditions, because no poll reads the canary's object. The run is verified by trying the canary. */
export function createCanaryStep(title: Message, node: string, effect: RecoveryStepCommand): Step {
  return {
    title,
    node,
    effect,
    changes: true,
    deadlineMs: 30_000,
    preconditions: [],
    postconditions: [],
    undo: { kind: "none", reason: createMessage("access/canary.no-undo"), isReversible: true },
  };
}

/** Says what the approval covers. `what` describes one write, as in "sets the key evenkeel_canary". */
export function describeCanaryWrites(what: Message): Warning {
  return createWarning("access/canary.warning.writes", [], { ...what.facts, what: what.code });
}

export const suspendedForTwoLeaders: CanaryRoute = {
  kind: "suspended",
  reason: createMessage("access/canary.two-leaders"),
};

/** The cluster accepts no writes on purpose, as one that follows another does. */
export const suspendedForReadOnly: CanaryRoute = {
  kind: "suspended",
  reason: createMessage("access/canary.read-only-cluster"),
};
