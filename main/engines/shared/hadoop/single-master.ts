import type { FindingRule } from "../../api/rules";

/**
 * A message parameter that selects the wording for a cluster with a single NameNode or ResourceManager, that is,
 * without high availability.
 */
const singleMasterParams = { topology: "single" } as const;

/** Wraps a rule so that its findings use the non-HA wording if the cluster has a single NameNode or ResourceManager. */
export function rewordRuleForSingleMaster<S>(rule: FindingRule<S>, isSingle: (snapshot: S) => boolean): FindingRule<S> {
  const find = (snapshot: S) =>
    rule
      .find(snapshot)
      .map((seen) => (isSingle(snapshot) ? { ...seen, facts: { ...seen.facts, ...singleMasterParams } } : seen));
  // The type assertion is safe because the wrapper changes only the message parameters of each finding.
  return { ...rule, find } as FindingRule<S>;
}
