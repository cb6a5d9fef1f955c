import { type Message, createMessage } from "../../i18n/message";
import type { Assessment } from "../../model/assessment";
import type { FaultTolerance } from "../../model/tolerance";
import { listTakeoverCandidates } from "../build-topology";
import { findSplitBrain } from "./agreement";
import { hasTrait, isSharedMessage } from "../traits";

/** Describes a tolerance that is already exceeded: what is missing, and whether a failover can supply it. */
export function describeExceededTolerance(
  { object, needs, has }: FaultTolerance,
  assessment: Pick<Assessment, "findings" | "members" | "recoveries" | "traits">,
): Message {
  const count = listTakeoverCandidates(assessment).length;
  const isOfLeader =
    hasTrait(assessment.traits, object.code, "leadership") ||
    (isSharedMessage(object, "tolerance.hosts") && needs === 1 && count > 0);
  if (!isOfLeader) return createMessage("report/tolerance.short", { needs, has: has ?? 0 });
  if (findSplitBrain(assessment.findings) !== undefined) return createMessage("report/tolerance.split");
  return count === 0
    ? createMessage("report/tolerance.no-leader")
    : createMessage("report/tolerance.candidates", { count });
}
