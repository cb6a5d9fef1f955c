import type { FindingGroup } from "../../../api/findings";
import { formatAddress } from "../../server/model/address";
import { isServerDown, getReplicationInfo } from "../../server/model/server";
import { type UnmonitoredMember, declareUnmonitoredMembers } from "../../../shared/health/unmonitored";
import {
  findDataServerByAddress,
  getReplicationSource,
  type RedisDataServer,
  type Sentinel,
  type SentinelSnapshot,
} from "../snapshot";

export const memberNotMonitoredFindings = {
  "discover/MemberNotMonitored": declareUnmonitoredMembers<SentinelSnapshot>((snapshot) => {
    const members = [
      ...snapshot.sentinels.flatMap((sentinel) => listUnknownServers(snapshot, sentinel)),
      ...snapshot.sentinels.flatMap((sentinel) => listUnknownSentinels(snapshot, sentinel)),
      ...snapshot.data.flatMap((server) => listUnknownReplicas(snapshot, server)),
    ];
    return [...new Map(members.map((member) => [member.address, member])).values()];
  }),
} satisfies FindingGroup<"redis-sentinel", SentinelSnapshot>;

function toUnmonitoredMember(address: string, evidence: string): UnmonitoredMember {
  return { name: address, address, evidence: [evidence] };
}

/**
 * Returns true unless a sentinel flags the member as down. Members that are down are reported by `deadMemberStillListedFindings`
 * instead.
 */
function isUp({ flags }: { readonly flags: readonly string[] }): boolean {
  return !flags.includes("s_down");
}

function listUnknownServers(snapshot: SentinelSnapshot, { master, replicas }: Sentinel): readonly UnmonitoredMember[] {
  return [
    ...(master.kind === "value" ? [toUnmonitoredMember(master.value.address, master.evidence.id)] : []),
    ...(replicas.kind === "value" ? replicas.value : [])
      .filter(isUp)
      .map((one) => toUnmonitoredMember(one.address, replicas.evidence.id)),
  ].filter(({ address }) => findDataServerByAddress(snapshot, address) === null);
}

/**
 * Lists the peers of a sentinel that Evenkeel does not monitor. Nothing is listed unless the sentinel knows more
 * sentinels than Evenkeel does, because an unfamiliar address may just be a second address of a monitored sentinel.
 */
function listUnknownSentinels(snapshot: SentinelSnapshot, { sentinels }: Sentinel): readonly UnmonitoredMember[] {
  const listed = sentinels.kind === "value" ? sentinels.value.filter(isUp) : [];
  if (listed.length < snapshot.sentinels.length) return [];
  return listed
    .filter(
      ({ address }) => !snapshot.sentinels.some(({ memberConfig }) => memberConfig.settings.announced === address),
    )
    .map(({ address }) => toUnmonitoredMember(address, sentinels.evidence.id));
}

/**
 * Lists a server's replicas that Evenkeel does not monitor. It uses the server's INFO output, because Sentinel takes up
 * to ten seconds to list a new replica and never lists a chained one.
 */
export function listUnknownReplicas(snapshot: SentinelSnapshot, server: RedisDataServer): readonly UnmonitoredMember[] {
  const listed = (getReplicationInfo(server)?.replicas ?? []).map(formatAddress);
  const possibleFollowers = snapshot.data.filter(
    (one) =>
      one !== server &&
      !isServerDown(one) &&
      [server, null].includes(findDataServerByAddress(snapshot, getReplicationSource(one) ?? "")),
  );
  if (listed.length <= possibleFollowers.length) return [];
  return listed
    .filter((address) => findDataServerByAddress(snapshot, address) === null)
    .map((address) => toUnmonitoredMember(address, server.info.evidence.id));
}
