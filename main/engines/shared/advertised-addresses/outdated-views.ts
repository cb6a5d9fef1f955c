import type { Reading } from "../../../remote/probe/probe";
import type { DetectedProblem } from "../../api/rules";

/** One member's list of members in this poll and in the previous one. */
export interface MemberListView<T> {
  readonly member: string;
  /** The ID under which the lists name this member. */
  readonly id: string;
  readonly now: Reading<T>;
  readonly before: Reading<T> | undefined;
}

/** A new address reaches all members within this time. */
const maxPropagationMs = 3_000;

/**
 * Detects the members that, in two consecutive polls, list a peer at another address than the peer itself does.
 * `mapAddresses` returns a list's addresses by member ID.
 */
export function detectOutdatedPeerAddresses<T>(
  views: readonly MemberListView<T>[],
  mapAddresses: (list: T) => ReadonlyMap<string, string>,
): readonly DetectedProblem[] {
  const comparable = views.flatMap(({ member, id, now, before }) =>
    now.kind === "value" &&
    before?.kind === "value" &&
    now.evidence.takenAt - before.evidence.takenAt >= maxPropagationMs
      ? [{ member, id, evidence: now.evidence.id, polls: [mapAddresses(now.value), mapAddresses(before.value)] }]
      : [],
  );
  type View = (typeof comparable)[number];
  const getSteadyAddress = ({ polls: [now, before] }: View, id: string): string => {
    const address = now?.get(id) ?? "";
    return address === before?.get(id) ? address : "";
  };
  return comparable.flatMap((viewer) =>
    comparable.flatMap((peer): readonly DetectedProblem[] => {
      const [address, current] = [getSteadyAddress(viewer, peer.id), getSteadyAddress(peer, peer.id)];
      if (address === current || address === "" || current === "") return [];
      // Lists that differ in both members' addresses were read through different listeners.
      if (getSteadyAddress(viewer, viewer.id) !== getSteadyAddress(peer, viewer.id)) return [];
      return [
        {
          subject: { kind: "object", object: peer.member, member: viewer.member },
          facts: { member: viewer.member, peer: peer.member, address, current },
          evidence: [viewer.evidence, peer.evidence],
        },
      ];
    }),
  );
}
