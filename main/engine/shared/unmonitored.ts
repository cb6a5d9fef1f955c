import type { EvidenceId } from "../../../contract/model/metric";
import type { HealthRule } from "../api/rules";

/** A member that the engine reports and that is not in the inventory. */
export interface UnmonitoredMember {
  /** The engine's name for the member, unique in the cluster, or its address if it has no name. */
  readonly name: string;
  /** The member's address as the engine reports it: a host or `host:port`. */
  readonly address: string;
  readonly evidence: readonly EvidenceId[];
}

/**
 * Creates the rule that detects members that the engine reports but Evenkeel does not monitor. Every engine has one
 * such rule.
 */
export function createUnmonitoredMemberRule<S>(find: (snapshot: S) => readonly UnmonitoredMember[]): HealthRule<S> {
  return markAsUnmonitoredMemberRule<S>({
    code: "discover/MemberNotMonitored",
    level: "watch",
    find: (snapshot: S) =>
      find(snapshot).map(({ name, address, evidence }) => ({
        subject: { kind: "object", object: name, member: name } as const,
        facts: { name, address },
        evidence,
      })),
  });
}

/**
 * Marks an engine's own rule as detecting unmonitored members. The UI offers "Discover again" and "Add a server" next
 * to its findings.
 */
export function markAsUnmonitoredMemberRule<S>(rule: HealthRule<S>): HealthRule<S> {
  return { ...rule, findsUnmonitored: true };
}
