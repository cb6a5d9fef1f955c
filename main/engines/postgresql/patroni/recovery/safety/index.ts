import type { EngineSafetyFacts } from "../../../../api/safety";
import { rankTakeoverGroups } from "../../../../shared/safety/candidate-ranking";
import { listSuccessors } from "../../../../shared/safety/takeover";
import type { PatroniMember, PatroniSnapshot } from "../../snapshot";
import { listConnections } from "./connections";
import { describeStart, listStartChecks } from "./start";
import { describeTakeoverGroup } from "./takeover";
import { describeOutage, describeRivalry } from "./leader-key";
import { describeDiscardedWrites, describeOverwrittenWrites, describeStrandedWrites } from "./own-commits";
import { readWorkInFlight } from "./work-in-flight";

export const patroniSafety: EngineSafetyFacts<PatroniSnapshot> = {
  listTakeoverGroups: rankTakeoverGroups((snapshot) => [describeTakeoverGroup(snapshot)]),
  listConnections,
  readWorkInFlight,
  describeOutage,
  describeRivalry,
  describeStart,
  describeStrandedWrites,
  describeDiscardedWrites,
  describeOverwrittenWrites,
  listStartChecks,
};

/** Lists the members that could take over if the leader were lost now. */
export function listFailoverCandidates(snapshot: PatroniSnapshot): readonly PatroniMember[] {
  const names = patroniSafety
    .listTakeoverGroups(snapshot)
    .filter(({ leader }) => leader !== null)
    .flatMap(listSuccessors);
  return names.flatMap((name) => snapshot.members.filter(({ member }) => member === name));
}
