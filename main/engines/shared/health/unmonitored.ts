import type { EvidenceId } from "../../../../contract/model/metric";
import type { FindingDeclaration } from "../../api/findings";

/** A server that the cluster reports as one of its members but that is not in Evenkeel's inventory. */
export interface UnmonitoredMember {
  /** The cluster software's own unique name for the member, or the member's address if it has no name. */
  readonly name: string;
  /** The member's address as the cluster reports it: a host or `host:port`. */
  readonly address: string;
  readonly evidence: readonly EvidenceId[];
}

/** Declares `discover/MemberNotMonitored`, for an engine that has no finding of its own with `findsUnmonitored`. */
export function declareUnmonitoredMembers<S>(
  listMembers: (snapshot: S) => readonly UnmonitoredMember[],
): FindingDeclaration<S> {
  return {
    level: "watch",
    consequences: [],
    findsUnmonitored: true,
    find: (snapshot) =>
      listMembers(snapshot).map(({ name, address, evidence }) => ({
        subject: { kind: "object", object: name, member: name },
        facts: { name, address },
        evidence,
      })),
  };
}
