import type { EvidenceId } from "../../../../contract/model/metric";
import type { FindingRule } from "../../api/rules";

/** A server that the cluster reports as one of its members but that is not in Evenkeel's inventory. */
export interface UnmonitoredMember {
  /** The cluster software's own unique name for the member, or the member's address if it has no name. */
  readonly name: string;
  /** The member's address as the cluster reports it: a host or `host:port`. */
  readonly address: string;
  readonly evidence: readonly EvidenceId[];
}

/**
 * Creates the health rule that detects servers that belong to the cluster but are not monitored by Evenkeel. Every
 * engine has one such rule.
 */
export function createUnmonitoredMemberRule<S>(find: (snapshot: S) => readonly UnmonitoredMember[]): FindingRule<S> {
  return markAsUnmonitoredMemberRule<S>({
    code: "discover/MemberNotMonitored",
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
export function markAsUnmonitoredMemberRule<S>(rule: FindingRule<S>): FindingRule<S> {
  return { ...rule, findsUnmonitored: true };
}
