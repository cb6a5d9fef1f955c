import type { Member } from "../../../contract/model/inventory";
import type { EvidenceId } from "../../../contract/model/metric";
import { createProcessDirectoryProbe, moveToProcessDirectory } from "../../engines/api/engine";
import type { Probe, ProbeResultWithRawResponse, Probes } from "../../remote/probe/probe";

interface FollowedMember {
  readonly probe: Probe<string> | null;
  number?: unknown;
  current: Member;
}

const followedMembers = new WeakMap<Member, FollowedMember>();

/**
 * Returns the member with the paths that its running process uses, or null if its paths do not change at a restart. A stopped
 * server keeps the paths that were seen last. The reading is added to `taken`, so that the next poll can reuse it.
 */
export function followProcessDirectory(
  saved: Member,
  take: (probes: Probes) => Promise<Readonly<Record<string, ProbeResultWithRawResponse>>>,
  taken: Map<EvidenceId, ProbeResultWithRawResponse>,
): Promise<Member> | null {
  const followed = followedMembers.get(saved) ?? { probe: createProcessDirectoryProbe(saved), current: saved };
  followedMembers.set(saved, followed);
  if (followed.probe === null) return null;
  return take({ processDirectory: followed.probe }).then(({ processDirectory: result }) => {
    if (result !== undefined) taken.set(result.reading.evidence.id, result);
    if (result?.reading.kind === "value" && result.reading.value !== followed.number) {
      followed.number = result.reading.value;
      followed.current = moveToProcessDirectory(saved, String(followed.number));
    }
    return followed.current;
  });
}
