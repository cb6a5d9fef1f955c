import type { DetectedProblem } from "../../api/rules";
import { detectOutdatedPeerAddresses } from "../../shared/advertised-addresses/outdated-views";
import { detectDuplicateAddresses } from "../../shared/health/duplicate-addresses";
import { isLocalOnlyAddress } from "../../shared/network/loopback";
import { createDisagreementRule } from "../../shared/health/member-rule";
import { markAsUnmonitoredMemberRule } from "../../shared/health/unmonitored";
import type { MemberStatus } from "../probes";
import { isMemberRemoved, listRespondingMembers, type EtcdSnapshot } from "../snapshot";
import { type Rule, joinMemberNames, createMemberRule } from "./common";

export const membershipRules: readonly Rule[] = [
  createMemberRule("etcd/ClusterIdDiffers", ({ memberState }, snapshot) =>
    memberState.kind === "elsewhere"
      ? { facts: { clusterId: memberState.clusterId, others: joinMemberNames(listRespondingMembers(snapshot)) } }
      : null,
  ),
  createMemberRule("etcd/MemberRemoved", (member, snapshot) =>
    isMemberRemoved(snapshot, member) ? { of: "members" } : null,
  ),
  {
    code: "etcd/MemberNeverStarted",
    find: (snapshot) => detectUnmonitoredMembers(snapshot, ({ name }) => name === ""),
  },
  markAsUnmonitoredMemberRule({
    code: "etcd/MemberUnknownHere",
    find: (snapshot: EtcdSnapshot) => detectUnmonitoredMembers(snapshot, ({ name }) => name !== ""),
  }),
  createDisagreementRule("etcd/MemberListsDiffer", ({ members }) =>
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
  {
    code: "etcd/PeerAddressOutdated",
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
  createMemberRule("etcd/AdvertisesLoopback", ({ id, node }, { listed, members }) => {
    const urls = listed?.find((one) => one.id === id)?.clientUrls ?? [];
    return areAllLocal(urls) && members.some((other) => other.node !== node)
      ? { facts: { address: urls.join(", ") }, of: "members" }
      : null;
  }),
  createMemberRule("etcd/PeerUrlIsLoopback", ({ id, node }, { listed, members }) => {
    const urls = listed?.find((one) => one.id === id)?.peerUrls ?? [];
    // If all peer URLs are local, the members share one machine or talk through local proxies.
    const isOdd = areAllLocal(urls) && listed?.some(({ peerUrls }) => !areAllLocal(peerUrls)) === true;
    return isOdd && members.some((other) => other.node !== node)
      ? { facts: { address: urls.join(", ") }, of: "members" }
      : null;
  }),
  {
    code: "etcd/MembersShareAddress",
    find: ({ listed, members }) =>
      detectDuplicateAddresses(
        (listed ?? []).flatMap(({ id, clientUrls }) => {
          const found = members.find((one) => one.id === id);
          if (found === undefined || clientUrls.length === 0 || areAllLocal(clientUrls)) return [];
          return [{ member: found.member, address: clientUrls.join(", "), evidence: found.members.evidence.id }];
        }),
      ),
  },
  createDisagreementRule("etcd/VersionsDiffer", (snapshot) => listStatusValues(snapshot, ({ version }) => version)),
];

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
