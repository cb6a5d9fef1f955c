import type { CopyResult, UnitResult } from "../../../contract/model/verification";
import type { CopyDifference, DataUnit } from "../../engines/shared/verify/api";
import { getFailureReason } from "../../engines/shared/verify/units";
import { mergeSteps } from "./correction";

function describeDifference({ leader, copies }: UnitResult, { member, lacksMajority }: CopyResult): CopyDifference {
  const others = copies.filter((one) => one.member !== member);
  const peer =
    others.find((one) => one.member === leader) ??
    others.find(({ verdict }) => verdict === "equal" || verdict === "changing") ??
    others[0];
  const isLeaderSound = peer?.member === leader && peer.verdict !== "different";
  return { member, peer: peer?.member ?? member, isDispensable: isLeaderSound && lacksMajority !== true };
}

/** Adds to each differing copy how to find what differs, or why that cannot be said. */
export async function addGuides(unit: DataUnit, result: UnitResult): Promise<void> {
  for (const copy of result.copies.filter(({ verdict }) => verdict === "different")) {
    const guide = await unit
      .buildGuide?.(describeDifference(result, copy))
      .catch((error: unknown) => ({ advice: [getFailureReason(error)], steps: [] }));
    if (guide !== undefined) copy.guide = { ...guide, steps: mergeSteps(guide.steps) };
  }
}
