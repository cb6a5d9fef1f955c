import { formatAddress } from "../../shared/redis-server/address";
import { isGone, replicationOf } from "../../shared/redis-server/server";
import { createUnmonitoredRule, type UnmonitoredMember } from "../../shared/unmonitored";
import { dataAt, sourceOf, type DataServer, type Sentinel, type SentinelSnapshot } from "../snapshot";

export const memberNotMonitored = createUnmonitoredRule<SentinelSnapshot>((snapshot) => {
  const members = [
    ...snapshot.sentinels.flatMap((sentinel) => listUnknownServers(snapshot, sentinel)),
    ...snapshot.sentinels.flatMap((sentinel) => listUnknownSentinels(snapshot, sentinel)),
    ...snapshot.data.flatMap((server) => listUnknownReplicas(snapshot, server)),
  ];
  return [...new Map(members.map((member) => [member.address, member])).values()];
});

function describe(address: string, evidence: string): UnmonitoredMember {
  return { name: address, address, evidence: [evidence] };
}

/** Members that are down are skipped here, because the GhostCounted finding reports them. */
function isUp({ flags }: { readonly flags: readonly string[] }): boolean {
  return !flags.includes("s_down");
}

function listUnknownServers(snapshot: SentinelSnapshot, { master, replicas }: Sentinel): readonly UnmonitoredMember[] {
  return [
    ...(master.kind === "value" ? [describe(master.value.address, master.evidence.id)] : []),
    ...(replicas.kind === "value" ? replicas.value : [])
      .filter(isUp)
      .map((one) => describe(one.address, replicas.evidence.id)),
  ].filter(({ address }) => dataAt(snapshot, address) === null);
}

/**
 * A sentinel may announce an address other than the stored one, so report only if more sentinels are listed than are
 * monitored.
 */
function listUnknownSentinels(snapshot: SentinelSnapshot, { sentinels }: Sentinel): readonly UnmonitoredMember[] {
  const listed = sentinels.kind === "value" ? sentinels.value.filter(isUp) : [];
  if (listed.length < snapshot.sentinels.length) return [];
  return listed
    .filter(({ address }) => !snapshot.sentinels.some(({ site }) => site.settings.announced === address))
    .map(({ address }) => describe(address, sentinels.evidence.id));
}

/**
 * Reads replicas from the server's INFO, because Sentinel takes up to ten seconds to list a new replica and never lists
 * a chained one.
 */
function listUnknownReplicas(snapshot: SentinelSnapshot, server: DataServer): readonly UnmonitoredMember[] {
  const listed = (replicationOf(server)?.replicas ?? []).map(formatAddress);
  const possibleFollowers = snapshot.data.filter(
    (one) => one !== server && !isGone(one) && [server, null].includes(dataAt(snapshot, sourceOf(one) ?? "")),
  );
  if (listed.length <= possibleFollowers.length) return [];
  return listed
    .filter((address) => dataAt(snapshot, address) === null)
    .map((address) => describe(address, server.info.evidence.id));
}
