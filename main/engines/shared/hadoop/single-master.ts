import { listRules, mergeFindings, type FindingEntry, type FindingTable } from "../../api/findings";

/**
 * A message parameter that selects the wording for a cluster with a single NameNode or ResourceManager, that is,
 * without high availability.
 */
const singleMasterParams = { topology: "single" } as const;

/** Wraps the rules, so that their findings use the non-HA wording if the cluster has a single NameNode or ResourceManager. */
export function rewordForSingleMaster<S>(
  findings: FindingTable<S>,
  isSingle: (snapshot: S) => boolean,
): FindingTable<S> {
  const reworded = listRules(findings).map(({ code, find }): [string, FindingEntry<S>] => [
    code,
    {
      find: (snapshot) =>
        find(snapshot).map((seen) =>
          isSingle(snapshot) ? { ...seen, facts: { ...seen.facts, ...singleMasterParams } } : seen,
        ),
    },
  ]);
  return mergeFindings(findings, Object.fromEntries(reworded));
}
