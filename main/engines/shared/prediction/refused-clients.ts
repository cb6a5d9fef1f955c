import { createMessage } from "../../../../contract/i18n/message";
import type { FailureImpact } from "../../../../contract/model/tolerance";
import type { TakeoverGroup } from "../../api/safety";
import { listShortfalls, listSuccessors } from "../safety/takeover";

/** A failover does not help the clients that every remaining successor would refuse. */
export function heedRefusedClients(
  groups: readonly TakeoverGroup[],
  impact: FailureImpact,
  ended: ReadonlySet<string>,
): FailureImpact {
  const group = groups.find(({ leader }) => leader === impact.member);
  if (group === undefined || impact.level === "critical") return impact;
  const refusals = listSuccessors(group)
    .filter((member) => !ended.has(member))
    .map((member) => listShortfalls(group, member).filter(({ kind }) => kind === "refuses-clients"));
  if (refusals.length === 0 || refusals.some(({ length }) => length === 0)) return impact;
  const notes = refusals.flat().map(({ message }) => message);
  return {
    ...impact,
    level: "critical",
    outcome: createMessage("prediction/clients-refused"),
    outlastsHandover: true,
    notes,
  };
}
