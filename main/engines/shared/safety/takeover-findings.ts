import { readSubject } from "../../../../contract/i18n/facts";
import type { ShortfallFacts } from "../../../../contract/model/finding-facts";
import type { CommonFindingGroup } from "../../api/findings";
import type { DetectedProblem } from "../../api/rules";
import type { Shortfall, ShortfallKind, TakeoverGroup } from "../../api/safety";
import { harmByShortfall, listTakeoverObstacles } from "./takeover";

/** The shortfalls that last until someone changes the set-up. The others are intended, or are faults with findings of their own. */
const setupFaults: readonly ShortfallKind[] = [
  "other-cluster",
  "cannot-lead",
  "cannot-feed",
  "diverged",
  "missing-data",
  "refuses-writes",
  "needs-old-leader",
  "refuses-clients",
  "refuses-replicas",
  "differs",
];

/** Declares the findings that show, while the leader still serves, what would go wrong in a failover. */
export function declareTakeoverFindings<S>(listGroups: (snapshot: S) => readonly TakeoverGroup[]) {
  const find = (select: (shortfall: Shortfall, blocksFailover: boolean) => boolean) => (snapshot: S) =>
    listGroups(snapshot).flatMap((group) => detectShortfalls(group, select));
  return {
    "safety/FailoverBlocked": {
      level: "degraded",
      traits: ["absence-effect"],
      consequences: ["clients-refused on-failure"],
      checks: "states-its-cause",
      find: find(
        ({ kind }, blocksFailover) =>
          blocksFailover && kind !== "missing-data" && (setupFaults.includes(kind) || kind === "excluded"),
      ),
    },
    "safety/SuccessorLacksData": {
      level: "watch",
      kind: "data",
      consequences: ["data-lost on-leader-change"],
      find: find(({ kind }) => kind === "missing-data"),
    },
    "safety/WritesMayBeSkipped": {
      level: "watch",
      consequences: ["data-lost on-leader-change"],
      find: find(({ kind }) => kind === "may-miss-writes"),
    },
    "safety/SuccessorDiffers": {
      level: "watch",
      consequences: [],
      find: find(
        ({ kind }, blocksFailover) => !blocksFailover && kind !== "missing-data" && setupFaults.includes(kind),
      ),
    },
  } satisfies CommonFindingGroup<S>;
}

function detectShortfalls(
  group: TakeoverGroup,
  select: (shortfall: Shortfall, blocksFailover: boolean) => boolean,
): readonly DetectedProblem[] {
  const { leader, candidates, evidence } = group;
  if (leader === null || candidates.length === 0) return [];
  const obstacles = listTakeoverObstacles(group);
  return [{ member: leader, shortfalls: group.shortfalls ?? [] }, ...candidates].flatMap(({ member, shortfalls }) => {
    // A member that is not meant to lead may differ from the leader as it likes.
    const intended = shortfalls.filter(({ kind }) => kind === "excluded" || kind === "delayed");
    return (intended.length > 0 ? intended : shortfalls)
      .filter((one) => one.reportedAs === undefined && select(one, obstacles.includes(one)))
      .map(({ kind, message: { code, facts } }): DetectedProblem => ({
        subject: {
          kind: "object",
          object: String(readSubject(facts).setting ?? code.slice(code.indexOf("/") + 1)),
          member,
        },
        facts: { ...facts, currentLeader: leader, shortfall: code } satisfies ShortfallFacts,
        evidence,
        ...(harmByShortfall[kind] !== null && { consequences: [`${harmByShortfall[kind]} on-leader-change`] }),
      }));
  });
}
