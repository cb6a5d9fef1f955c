import type { FindingGroup } from "../../api/findings";
import type { DetectedProblem } from "../../api/rules";
import { detectOutdatedPeerAddresses } from "../../shared/advertised-addresses/outdated-views";
import { serverFindings } from "../../shared/findings";
import { detectDuplicateAddresses } from "../../shared/health/duplicate-addresses";
import { isLocalOnlyAddress } from "../../shared/network/loopback";
import { createDisagreementRule } from "../../shared/health/member-rule";
import { peerChecks } from "./diagnostics";
import type { MemberStatus } from "../reading/probes";
import { isMemberRemoved, listRespondingMembers, type EtcdSnapshot } from "../snapshot";
import { joinMemberNames, createMemberRule } from "./common";

export const membershipFindings = {
  "etcd/ClusterIdDiffers": {
    level: "critical",
    kind: "data",
    consequences: ["data-lost eventually", "replication-stops now"],
    checks: "states-its-cause",
    find: createMemberRule(({ memberState }, snapshot) =>
      memberState.kind === "elsewhere"
        ? { facts: { clusterId: memberState.clusterId, others: joinMemberNames(listRespondingMembers(snapshot)) } }
        : null,
    ),
  },
  "etcd/MemberRemoved": {
    level: "degraded",
    consequences: ["replication-stops now"],
    checks: "states-its-cause",
    find: createMemberRule((member, snapshot) => (isMemberRemoved(snapshot, member) ? { of: "members" } : null)),
  },
  "etcd/MemberNeverStarted": {
    level: "degraded",
    consequences: ["replication-stops now"],
    checks: "states-its-cause",
    find: (snapshot) => detectUnmonitoredMembers(snapshot, ({ name }) => name === ""),
  },
  "etcd/MemberUnknownHere": {
    level: "watch",
    consequences: [],
    findsUnmonitored: true,
    find: (snapshot: EtcdSnapshot) => detectUnmonitoredMembers(snapshot, ({ name }) => name !== ""),
  },
  "etcd/MemberListsDiffer": {
    level: "degraded",
    kind: "data",
    consequences: [],
    checks: peerChecks,
    find: createDisagreementRule(({ members }) =>
      members.flatMap(({ member, memberState, members: { evidence, ...list } }) =>
        list.kind === "value" && memberState.kind !== "elsewhere"
          ? [
              {
                member,
                says: JSON.stringify(list.value.map(({ id }) => id)),
                shown: list.value.length,
                evidence: evidence.id,
              },
            ]
          : [],
      ),
    ),
  },
  "etcd/PeerAddressOutdated": {
    level: "watch",
    consequences: [],
    checks: [],
    find: ({ members: all }) =>
      detectOutdatedPeerAddresses(
        all.map(({ member, id, members, membersBefore }) => ({
          member,
          id: id ?? "",
          now: members,
          before: membersBefore,
        })),
        (list) =>
          new Map(list.map(({ id, clientUrls, peerUrls }) => [id, [...clientUrls, ...peerUrls].toSorted().join(", ")])),
      ),
  },
  "etcd/AdvertisesLoopback": {
    level: "degraded",
    consequences: ["some-clients-refused on-failure"],
    checks: "states-its-cause",
    find: createMemberRule(({ id, node }, { listed, members }) => {
      const urls = listed?.find((one) => one.id === id)?.clientUrls ?? [];
      return areAllLocal(urls) && members.some((other) => other.node !== node)
        ? { facts: { address: urls.join(", ") }, of: "members" }
        : null;
    }),
  },
  "etcd/PeerUrlIsLoopback": {
    level: "degraded",
    consequences: ["replication-stops on-leader-change"],
    checks: "states-its-cause",
    find: createMemberRule(({ id, node }, { listed, members }) => {
      const urls = listed?.find((one) => one.id === id)?.peerUrls ?? [];
      // If all peer URLs are local, the members share one machine or talk through local proxies.
      const isOdd = areAllLocal(urls) && listed?.some(({ peerUrls }) => !areAllLocal(peerUrls)) === true;
      return isOdd && members.some((other) => other.node !== node)
        ? { facts: { address: urls.join(", ") }, of: "members" }
        : null;
    }),
  },
  // The level is low, because all members may advertise a load balancer on purpose.
  "etcd/MembersShareAddress": {
    level: "watch",
    consequences: [],
    find: ({ listed, members }) =>
      detectDuplicateAddresses(
        (listed ?? []).flatMap(({ id, clientUrls }) => {
          const found = members.find((one) => one.id === id);
          if (found === undefined || clientUrls.length === 0 || areAllLocal(clientUrls)) return [];
          return [{ member: found.member, address: clientUrls.join(", "), evidence: found.members.evidence.id }];
        }),
      ),
  },
  "etcd/VersionsDiffer": {
    ...serverFindings.VersionsDiffer,
    find: createDisagreementRule((snapshot) => listStatusValues(snapshot, ({ version }) => version)),
  },
} satisfies FindingGroup<"etcd", EtcdSnapshot>;

/** Extracts one value from each responding member's status. */
function listStatusValues(snapshot: EtcdSnapshot, getValue: (status: MemberStatus) => string) {
  return listRespondingMembers(snapshot).map(({ member, memberState, status }) => ({
    member,
    says: getValue(memberState.status),
    evidence: status.evidence.id,
  }));
}

/** Detects members that the cluster lists but Evenkeel does not monitor. */
function detectUnmonitoredMembers(
  snapshot: EtcdSnapshot,
  which: (listed: { readonly name: string }) => boolean,
): readonly DetectedProblem[] {
  const known = new Set(snapshot.members.flatMap(({ countedId }) => countedId ?? []));
  return (snapshot.listed ?? [])
    .filter((listed) => !known.has(listed.id) && which(listed))
    .map(({ id, name, peerUrls }) => ({
      subject: { kind: "object", object: id, member: name === "" ? id : name },
      facts: { id, name, peerUrls: peerUrls.join(", ") },
      evidence: snapshot.members.map(({ members }) => members.evidence.id),
    }));
}

function areAllLocal(urls: readonly string[]): boolean {
  return urls.length > 0 && urls.every((url) => isLocalOnlyAddress(/^https?:\/\/(.*):\d+\/?$/.exec(url)?.[1] ?? ""));
}
