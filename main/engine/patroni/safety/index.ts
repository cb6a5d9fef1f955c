import { cacheTakeoverGroups } from "../../shared/safety/enforce";
import { listSuccessors } from "../../shared/safety/takeover";
import type { PatroniMember, PatroniSnapshot } from "../snapshot";
import { describeStart, listStartChecks } from "./start";
import { describeTakeoverGroup } from "./takeover";

export const patroniSafety = cacheTakeoverGroups<PatroniSnapshot>({
  listTakeoverGroups: (snapshot) => [describeTakeoverGroup(snapshot)],
  describeStart,
  listStartChecks,
});

/** Lists the members that could take over if the leader were lost now. */
export function listFailoverCandidates(snapshot: PatroniSnapshot): readonly PatroniMember[] {
  const names = patroniSafety
    .listTakeoverGroups(snapshot)
    .filter(({ leader }) => leader !== null)
    .flatMap(listSuccessors);
  return snapshot.members.filter(({ member }) => names.includes(member));
}
