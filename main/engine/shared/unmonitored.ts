import type { EvidenceId } from "../../../contract/model/figure";
import type { HealthRule } from "../engine";

/** A member that the engine reports and that is not in the inventory. */
export interface UnmonitoredMember {
  /** The engine's name for it, unique in the cluster; its address if it has none. */
  readonly name: string;
  /** Host or `host:port`, as reported. */
  readonly address: string;
  readonly evidence: readonly EvidenceId[];
}

/** The finding "the engine reports a member that Evenkeel does not monitor". Every engine has one such rule. */
export function createUnmonitoredRule<S>(find: (snapshot: S) => readonly UnmonitoredMember[]): HealthRule<S> {
  return markUnmonitoredRule<S>({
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

/** For an engine with its own code for that finding. The window offers "Discover again" and "Add a server" beside a marked finding. */
export function markUnmonitoredRule<S>(rule: HealthRule<S>): HealthRule<S> {
  return { ...rule, findsUnmonitored: true };
}
