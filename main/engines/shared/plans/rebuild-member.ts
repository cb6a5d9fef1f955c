import { createWarning } from "../../../../contract/model/warning";
import type { PartialRecoveryPlan } from "../../api/plan-parts";
import type { RebuildOrder } from "../../api/rebuild";
import { createMessage, type Message } from "../../../../contract/i18n/message";
import { findContainer } from "../control/container";
import { parseServiceControl } from "../control/service-control";
import type { MemberWithProcess } from "../process/member-process";

/** A copy is restored with the host's programs, which a container does not use. */
export function listContainerBlockers({ member, memberConfig }: MemberWithProcess): readonly Message[] {
  const container = findContainer(parseServiceControl(memberConfig.settings.control));
  return container === null ? [] : [createMessage("safety/total-loss.container", { member })];
}

/** PostgreSQL leaves its slots out of every backup, so not even their names are known. */
export function warnOfLostSlots({ leader: member, restored }: RebuildOrder): PartialRecoveryPlan {
  const slots = restored.archiveSlots.join(", ");
  const code = slots === "" ? "safety/total-loss.slots" : "safety/total-loss.other-slots";
  return { warnings: [createWarning(code, [], { member, slots })] };
}
