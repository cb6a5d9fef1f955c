// Brings the stored results of comparisons into an engine's findings and the shared safety rules.
import { readFacts } from "../../../../contract/i18n/facts";
import { createMessage } from "../../../../contract/i18n/message";
import type { DataDifferenceFacts, ShortfallFacts } from "../../../../contract/model/finding-facts";
import { createWarning } from "../../../../contract/model/warning";
import { formatNameList } from "../../../../contract/logic/verdicts";
import { dataDiffersCode } from "../../../../contract/logic/verification";
import type { DataDifference } from "../../../../contract/model/verification";
import type { CommonFindingGroup } from "../../api/findings";
import type { RecoveryAction } from "../../api/recovery";
import type { DetectedProblem } from "../../api/rules";
import type { EngineSafetyFacts, Shortfall, TakeoverGroup } from "../../api/safety";

export interface KnownDifferences {
  readonly data: readonly DataDifference[];
}

/** A blocked failover is not among them, because no one can intend it. */
export const acceptableFindingCodes: readonly string[] = [
  "safety/SuccessorDiffers",
  "safety/SuccessorLacksData",
  "safety/WritesMayBeSkipped",
];

export function attachKnownDifferences<S>(snapshot: S, knownDifferences: KnownDifferences): S {
  return Object.assign(snapshot as S & object, { knownDifferences });
}

function findKnownDifferences(snapshot: unknown): KnownDifferences | undefined {
  return (snapshot as { readonly knownDifferences?: KnownDifferences } | null)?.knownDifferences;
}

function listDataDifferences(snapshot: unknown): readonly DataDifference[] {
  return findKnownDifferences(snapshot)?.data ?? [];
}

/** Returns true if the member's copy is the odd one, or differs from that of an odd leader. */
export function hasDifferentData(snapshot: unknown, member: string, leader: string | undefined): boolean {
  return listDataDifferences(snapshot).some(
    (one) => one.member === member || (one.member === leader && one.peers.includes(member)),
  );
}

function describeByMember(differences: readonly DataDifference[]): readonly DataDifferenceFacts[] {
  return [...new Set(differences.map(({ member }) => member))].map((member) => {
    const own = differences.filter((one) => one.member === member);
    return {
      member,
      units: formatNameList(own.map(({ unit }) => unit)),
      peers: formatNameList([...new Set(own.flatMap(({ peers }) => peers))]),
      foundAt: own.reduce((latest, { foundAt }) => Math.max(latest, foundAt), 0),
      odd: own.some((one) => one.wasLeader) ? "leader" : own.some((one) => one.lacksMajority) ? "unknown" : "replica",
    };
  });
}

export const dataDifferenceFindings = {
  [dataDiffersCode]: {
    level: "degraded",
    kind: "data",
    consequences: ["data-lost now"],
    checks: "states-its-cause",
    find: (snapshot) =>
      describeByMember(listDataDifferences(snapshot)).map((facts) => ({
        subject: { kind: "member", member: facts.member },
        facts,
        evidence: [],
      })),
  },
} satisfies CommonFindingGroup<unknown>;

export function addDataShortfalls(snapshot: unknown, group: TakeoverGroup): TakeoverGroup {
  const candidates = group.candidates.map((candidate) => {
    // Clients have worked with the leader's copy, so leaving it changes their data even if it is the odd one.
    const relevant = listDataDifferences(snapshot).filter(
      ({ member, peers, wasLeader }) =>
        member === candidate.member ||
        (peers.includes(candidate.member) && (group.leader === null ? wasLeader : group.leader === member)),
    );
    const added = describeByMember(relevant).map((params): Shortfall => ({
      kind: params.member === candidate.member ? "data-differs" : "leader-data-differs",
      message: createMessage("verify/shortfall", params),
      reportedAs: dataDiffersCode,
    }));
    return { ...candidate, shortfalls: [...candidate.shortfalls, ...added] };
  });
  return { ...group, candidates };
}

/** Warns before a rebuild replaces a copy that may be the right one. */
export function heedDataDifferences<S>(safety: EngineSafetyFacts<S>, recovery: RecoveryAction<S>): RecoveryAction<S> {
  return {
    ...recovery,
    plan: (snapshot, target, options, lookUp) => {
      const plan = recovery.plan(snapshot, target, options, lookUp);
      if (!recovery.answers.includes(dataDiffersCode)) return plan;
      const doubtful = listDataDifferences(snapshot).filter((one) =>
        one.member === target
          ? one.lacksMajority
          : safety.listTakeoverGroups(snapshot).some(({ leader }) => leader === one.member),
      );
      const warnings = describeByMember(doubtful).map((facts) =>
        createWarning("verify/warning.rebuild", ["data-lost unchecked"], { ...facts, target }),
      );
      return { ...plan, warnings: [...plan.warnings, ...warnings] };
    },
  };
}

/** Includes the values, so that an acceptance lapses when one changes, but not the leader's name. */
export function identifySuccessorDifference({ subject, facts }: Pick<DetectedProblem, "subject" | "facts">): string {
  const values = Object.entries(facts).filter(([, value]) => value !== readFacts<ShortfallFacts>(facts).currentLeader);
  return JSON.stringify(["member" in subject ? subject.member : "", ...values.map((pair) => pair.join("=")).sort()]);
}
