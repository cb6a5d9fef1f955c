import type { AffectedResource } from "../../../../../contract/model/health";
import type { DetectedProblem, ConfirmedOrSuspectedProblem, FindingRule } from "../../../api/rules";
import { createMemberHealthRuleFactory } from "../../../shared/health/member-rule";
import type { PatroniMember, PatroniSnapshot } from "../snapshot";

export type PatroniHealthRule = FindingRule<PatroniSnapshot>;
type MemberReadings = Pick<
  PatroniMember,
  "status" | "cluster" | "settings" | "history" | "server" | "postmaster" | "liveness" | "store"
>;

const cluster: AffectedResource = { kind: "cluster" };
export const joinMemberNames = (members: readonly PatroniMember[]): string =>
  members.map(({ member }) => member).join(", ");
export const listProbeResponseIds = (
  members: readonly PatroniMember[],
  ...of: readonly (keyof MemberReadings)[]
): readonly string[] => members.flatMap((member) => of.map((name) => member[name].evidence.id));

/** Creates a health rule that is evaluated for each member. */
export const createMemberRule = createMemberHealthRuleFactory<keyof MemberReadings, PatroniMember, PatroniSnapshot>(
  ({ members }) => members,
  "status",
);

type ClusterDetection<D> = Omit<D, "subject" | "evidence"> & { readonly evidence?: readonly string[] };

function toClusterDetector<D extends ConfirmedOrSuspectedProblem>(
  detect: (snapshot: PatroniSnapshot) => ClusterDetection<D> | null,
): (snapshot: PatroniSnapshot) => readonly (ClusterDetection<D> & Pick<D, "subject" | "evidence">)[] {
  return (snapshot) => {
    const detection = detect(snapshot);
    if (detection === null) return [];
    const evidence = detection.evidence ?? listProbeResponseIds(snapshot.members, "status", "cluster");
    return [{ ...detection, subject: cluster, evidence }];
  };
}

/** Creates a health rule that is evaluated once for the cluster. */
export function createClusterRule(
  detect: (snapshot: PatroniSnapshot) => ClusterDetection<DetectedProblem> | null,
): PatroniHealthRule {
  return toClusterDetector<DetectedProblem>(detect);
}

/**
 * Creates a cluster-wide health rule that can mark its result as unconfirmed, for a problem that is suspected but not
 * proven.
 */
export function createSuspectedProblemRule(
  detect: (snapshot: PatroniSnapshot) => ClusterDetection<ConfirmedOrSuspectedProblem> | null,
): FindingRule<PatroniSnapshot, ConfirmedOrSuspectedProblem> {
  return toClusterDetector<ConfirmedOrSuspectedProblem>(detect);
}
