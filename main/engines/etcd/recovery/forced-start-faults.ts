import { createWarning, type Warning } from "../../../../contract/model/warning";
import { compareVersionToBound } from "../../shared/versions";

/** The first release of each line in which `--force-new-cluster` removes all other voters, and all learners. */
const fixedReleases = { voters: ["3.5.22", "3.6.1"], learners: ["3.5.25", "3.6.6"] } as const;

/** Warns if this version's forced start may leave lost members in the list. A stopped member's version is null. */
export function listForcedStartFaults(
  member: string,
  version: string | null,
  hasLearners: boolean,
): readonly Warning[] {
  const [older, newer] = hasLearners ? fixedReleases.learners : fixedReleases.voters;
  if (version === null)
    return [
      createWarning("etcd/warning.forced-version-unknown", ["clients-refused unchecked"], { member, older, newer }),
    ];
  const isBefore = (release: string): boolean => compareVersionToBound(version, release) === -1;
  const fixed = isBefore("3.6") ? older : newer;
  return isBefore(fixed)
    ? [createWarning("etcd/warning.forced-keeps-members", ["clients-refused unchecked"], { member, version, fixed })]
    : [];
}
