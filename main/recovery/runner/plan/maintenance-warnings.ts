import { listDownMembers } from "../../../../contract/logic/findings";
import type { Assessment } from "../../../../contract/model/assessment";
import { createWarning, type Warning } from "../../../../contract/model/warning";

/** Someone may be working on the files of a server that is down for maintenance, so a plan that starts it says so. */
export function warnOfMaintainedStarts(assessment: Assessment | null, started: readonly string[]): readonly Warning[] {
  const members = listDownMembers(assessment?.setAside ?? []).filter((member) => started.includes(member));
  if (members.length === 0) return [];
  return [createWarning("recovery/warning.starts-maintained", [], { members: members.join(", ") })];
}
