import type { FindingGroup } from "../../../api/findings";
import type { DetectedProblem } from "../../../api/rules";
import { createProbeFailureRule } from "../../../shared/health/member-rule";
import { describeMemberFindings } from "../../server/health/findings";
import { toAffectedMember } from "../../server/health/servers";
import { getServerInfo, joinMemberNames } from "../../server/model/server";
import { sentinelChecks, checkSentinelLogin, topology } from "./diagnostics";
import {
  getServerNameByAddress,
  listSentinelsMonitoringMaster,
  type Sentinel,
  type SentinelSnapshot,
} from "../snapshot";
import { wholeClusterResource, isFailoverInProgress } from "./master";

/**
 * How long a newly started sentinel is given to discover its peers before missing peers are reported. Discovery
 * normally takes a few seconds.
 */
const peerDiscoverySeconds = 30;

/** A sentinel or replica that the sentinels still list although it is down. */
interface StaleSentinelEntry {
  readonly kind: "sentinel" | "replica";
  readonly address: string;
  readonly by: readonly Sentinel[];
}

export function listStaleSentinelEntries(snapshot: SentinelSnapshot): readonly StaleSentinelEntry[] {
  const staleEntries = new Map<string, { kind: StaleSentinelEntry["kind"]; by: Sentinel[] }>();
  const add = (kind: StaleSentinelEntry["kind"], address: string, by: Sentinel): void => {
    const entry = staleEntries.get(address) ?? { kind, by: [] };
    entry.by.push(by);
    staleEntries.set(address, entry);
  };
  for (const by of snapshot.sentinels) {
    if (by.sentinels.kind === "value")
      for (const { address, flags } of by.sentinels.value) if (isDown(flags)) add("sentinel", address, by);
    if (by.replicas.kind === "value")
      for (const { address, flags } of by.replicas.value) if (isDown(flags)) add("replica", address, by);
  }
  return [...staleEntries].map(([address, { kind, by }]) => ({ kind, address, by }));
}

function isDown(flags: readonly string[]): boolean {
  return flags.includes("s_down") || flags.includes("o_down");
}

/** Returns the name of the sentinel or data server at an address that a sentinel reports. */
export function getMemberNameByAddress(snapshot: SentinelSnapshot, address: string): string {
  const sentinel = snapshot.sentinels.find(({ memberConfig }) => memberConfig.settings.announced === address);
  return sentinel?.member ?? getServerNameByAddress(snapshot, address);
}

export const deadMemberStillListedFindings = {
  "redis-sentinel/GhostCounted": {
    level: "watch",
    consequences: [],
    checks: [checkSentinelLogin],
    find: (snapshot) =>
      listStaleSentinelEntries(snapshot).map(({ kind, address, by }) => ({
        subject: { kind: "object", object: address, member: getMemberNameByAddress(snapshot, address) },
        facts: {
          name: getMemberNameByAddress(snapshot, address),
          kind: `redis-sentinel/role.${kind}`,
          by: joinMemberNames(by),
        },
        evidence: by.map((one) => (kind === "sentinel" ? one.sentinels : one.replicas).evidence.id),
      })),
  },
} satisfies FindingGroup<"redis-sentinel", SentinelSnapshot>;

export const sentinelQueryFailedFindings = {
  "redis-sentinel/NodePartlyRead": {
    ...describeMemberFindings(topology).NodePartlyRead,
    find: createProbeFailureRule<SentinelSnapshot>(({ sentinels }) =>
      sentinels
        .filter(({ info }) => info.kind === "value")
        .map(({ member, master, replicas, sentinels: others, quorum }) => ({
          member,
          readings: [master, replicas, others, quorum],
        })),
    ),
  },
} satisfies FindingGroup<"redis-sentinel", SentinelSnapshot>;

export const agreementFindings = {
  // Reports sentinels that disagree on the master's address or configuration epoch.
  "redis-sentinel/SentinelsDisagree": {
    level: "critical",
    kind: "data",
    traits: ["handover"],
    consequences: ["data-lost eventually"],
    checks: sentinelChecks,
    find: (snapshot) => {
      const reported = snapshot.sentinels.flatMap((one) =>
        one.master.kind === "value"
          ? [
              {
                one,
                says: `${getServerNameByAddress(snapshot, one.master.value.address)} (${one.master.value.configEpoch})`,
              },
            ]
          : [],
      );
      if (new Set(reported.map(({ says }) => says)).size < 2) return [];
      const leading = reported.find(({ one }) => one === snapshot.advertisedMaster?.by);
      return [
        {
          subject: wholeClusterResource,
          facts: {
            odd: joinMemberNames(reported.filter(({ says }) => says !== leading?.says).map(({ one }) => one)),
            leading: leading?.one.member ?? "?",
            says: reported.map(({ one, says }) => `${one.member}: ${says}`).join(", "),
          },
          evidence: reported.map(({ one }) => one.master.evidence.id),
          // Lower the severity during a failover, when the sentinels briefly disagree because they learn of the new
          // master one at a time.
          ...(reported.some(({ one }) => isFailoverInProgress(one)) && { level: "watch" }),
        },
      ];
    },
  },
  // Reports a sentinel that has not discovered all other sentinels and therefore cannot vote with them. One cause is two
  // sentinels with the same ID, which ignore each other's messages.
  "redis-sentinel/SentinelsUnknown": {
    level: "degraded",
    consequences: ["clients-refused on-leader-change"],
    checks: sentinelChecks,
    find: (snapshot) => {
      const establishedSentinels = listSentinelsMonitoringMaster(snapshot).filter(
        (one) => (getServerInfo(one)?.uptimeSeconds ?? 0) > peerDiscoverySeconds,
      );
      const others = establishedSentinels.length - 1;
      return establishedSentinels.flatMap((one): readonly DetectedProblem[] => {
        const known = one.master.kind === "value" ? one.master.value.otherSentinelCount : others;
        if (known >= others) return [];
        return [
          {
            subject: toAffectedMember(one),
            facts: { member: one.member, known, others },
            evidence: [one.master.evidence.id],
          },
        ];
      });
    },
  },
} satisfies FindingGroup<"redis-sentinel", SentinelSnapshot>;
