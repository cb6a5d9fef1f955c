import { createMessage, type MessageParam } from "../../../../../contract/i18n/message";
import type { DetectedProblem, ConfirmedOrSuspectedProblem } from "../../../api/rules";
import { createProbeFailureRule } from "../../../shared/health/member-rule";
import { toAffectedMember } from "../../server/health";
import {
  listServerProbeResultIds,
  getServerInfo,
  isServerDown,
  isServerStateUnknown,
  joinMemberNames,
  getReplicationInfo,
} from "../../server/server";
import {
  findDataServerByAddress,
  hasFailoverQuorum,
  isQuorumUnknown,
  getServerNameByAddress,
  countKnownSentinels,
  listSentinelsMonitoringMaster,
  type Sentinel,
  type SentinelSnapshot,
} from "../snapshot";
import { wholeClusterResource, type SentinelRule, isFailoverInProgress } from "./master";

/** Reports sentinels that disagree on the master's address or configuration epoch. */
export const sentinelsDisagreeRule: SentinelRule = {
  code: "redis-sentinel/SentinelsDisagree",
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
};

/**
 * How long a newly started sentinel is given to discover its peers before missing peers are reported. Discovery
 * normally takes a few seconds.
 */
const peerDiscoverySeconds = 30;

/**
 * Reports a sentinel that has not discovered all other sentinels and therefore cannot vote with them. One cause is two
 * sentinels with the same ID, which ignore each other's messages.
 */
export const missingSentinelPeersRule: SentinelRule = {
  code: "redis-sentinel/SentinelsUnknown",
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
};

export function createMasterDownRule(
  name: "ObjectivelyDown" | "SubjectivelyDown",
  matchesFlags: (flags: readonly string[]) => boolean,
): SentinelRule {
  return {
    code: `redis-sentinel/${name}`,
    find: (snapshot) => {
      const seen = snapshot.sentinels.filter(
        ({ master }) => master.kind === "value" && matchesFlags(master.value.flags),
      );
      const first = seen[0];
      if (first?.master.kind !== "value") return [];
      const master = findDataServerByAddress(snapshot, first.master.value.address);
      // If the master still responds to Evenkeel, the sentinels that consider it down most likely have an outdated
      // password. The finding then suggests a different remedy.
      const isServing = master !== null && getReplicationInfo(master)?.role === "master";
      const params = {
        master: getServerNameByAddress(snapshot, first.master.value.address),
        by: joinMemberNames(seen),
        count: seen.length,
        next: `redis-sentinel/down.${isServing ? "serves" : "silent"}`,
      };
      return [{ subject: wholeClusterResource, facts: params, evidence: seen.map(({ master }) => master.evidence.id) }];
    },
  };
}

function createPerSentinelRule(
  code: SentinelRule["code"],
  detect: (one: Sentinel) => Readonly<Record<string, MessageParam>> | null,
  evidence: (one: Sentinel) => string,
): SentinelRule {
  return {
    code,
    find: ({ sentinels }) =>
      sentinels.flatMap((one): readonly DetectedProblem[] => {
        const params = detect(one);
        return params === null
          ? []
          : [
              {
                subject: toAffectedMember(one),
                facts: { member: one.member, ...params },
                evidence: [evidence(one)],
              },
            ];
      }),
  };
}

/**
 * Reports a sentinel that cannot reach enough peers to fail over. This is critical only if all sentinels were read, and no
 * other has enough votes either.
 */
export const noQuorumRule: SentinelRule = {
  code: "redis-sentinel/NoQuorum",
  find: (snapshot) => {
    const unreachable = snapshot.sentinels.filter(isServerStateUnknown);
    const otherSentinelHasQuorum = listSentinelsMonitoringMaster(snapshot).some(hasFailoverQuorum);
    return snapshot.sentinels.flatMap((one): readonly ConfirmedOrSuspectedProblem[] => {
      if (one.quorum.kind !== "value" || hasFailoverQuorum(one)) return [];
      const { lacksQuorum, lacksMajority, usableCount } = one.quorum.value;
      const what = lacksQuorum && lacksMajority ? "both" : lacksQuorum ? "quorum" : "majority";
      return [
        {
          subject: toAffectedMember(one),
          facts: {
            member: one.member,
            usable: usableCount,
            missing: `redis-sentinel/missing.${what}`,
            ...buildQuorumRemedy(snapshot, one, usableCount),
          },
          evidence: [one.quorum.evidence.id],
          ...((otherSentinelHasQuorum || unreachable.length > 0) && { level: "degraded" }),
          ...(mayUnreadHaveQuorum(snapshot) && {
            unconfirmedReason: createMessage("redis-sentinel/not-all-seen", { members: joinMemberNames(unreachable) }),
          }),
        },
      ];
    });
  },
};

/** A failover needs the votes of a majority, and a sentinel that is stopped or reaches no other gives none. */
function mayUnreadHaveQuorum(snapshot: SentinelSnapshot): boolean {
  const voters = snapshot.sentinels.filter(
    (one) => isServerStateUnknown(one) || (one.quorum.kind === "value" && one.quorum.value.usableCount > 1),
  );
  const unmonitoredCount = Math.max(0, (countKnownSentinels(snapshot) ?? 0) - snapshot.sentinels.length);
  return isQuorumUnknown(snapshot) && 2 * voters.length + unmonitoredCount > snapshot.sentinels.length;
}

/**
 * Chooses the advice for a missing quorum. The usual advice is to start the stopped sentinels. If there are at least
 * two sentinels and all are reachable but too few for the quorum, the advice is to lower the quorum. The sentinels are
 * also counted in Evenkeel's inventory, because a newly started or reset sentinel knows no peers.
 */
function buildQuorumRemedy(
  snapshot: SentinelSnapshot,
  { master, memberConfig }: Sentinel,
  usable: number,
): Readonly<Record<string, MessageParam>> {
  const all = Math.max(snapshot.sentinels.length, countKnownSentinels(snapshot) ?? 0);
  if (master.kind !== "value" || all < 2 || usable < all || master.value.quorum <= all)
    return { next: "redis-sentinel/quorum.few" };
  const needs = Math.floor(all / 2) + 1;
  return {
    next: "redis-sentinel/quorum.too-high",
    quorum: master.value.quorum,
    command: `SENTINEL SET ${memberConfig.settings.masterName} quorum ${needs}`,
  };
}

export const tiltModeRule = createPerSentinelRule(
  "redis-sentinel/Tilt",
  (one) => {
    const reported = getServerInfo(one)?.sentinel ?? null;
    return reported?.isTilted === true ? { sinceMs: (reported.tiltSeconds ?? 0) * 1000 } : null;
  },
  ({ info }) => info.evidence.id,
);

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

export const deadMemberStillListedRule: SentinelRule = {
  code: "redis-sentinel/GhostCounted",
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
};

export const sentinelQueryFailedRule = createProbeFailureRule<SentinelSnapshot>(
  "redis-sentinel/NodePartlyRead",
  ({ sentinels }) =>
    sentinels
      .filter(({ info }) => info.kind === "value")
      .map(({ member, master, replicas, sentinels: others, quorum }) => ({
        member,
        readings: [master, replicas, others, quorum],
      })),
);

/** Reports that no sentinel is monitoring the master, so a failed master would not be replaced. */
export const noActiveSentinelRule: SentinelRule = {
  code: "redis-sentinel/NobodyWatches",
  find: (snapshot) => {
    if (listSentinelsMonitoringMaster(snapshot).length > 0) return [];
    const unreachable = snapshot.sentinels.filter(isServerStateUnknown);
    return [
      {
        subject: wholeClusterResource,
        facts: { gone: joinMemberNames(snapshot.sentinels.filter(isServerDown)) },
        evidence: snapshot.sentinels.flatMap(listServerProbeResultIds),
        ...(unreachable.length > 0 && {
          unconfirmedReason: createMessage("redis-sentinel/not-all-seen", { members: joinMemberNames(unreachable) }),
        }),
      },
    ];
  },
};
