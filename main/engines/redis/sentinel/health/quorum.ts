// The findings about whether the sentinels could fail over, and whether they are about to.
import { type MessageParam, createMessage } from "../../../../../contract/i18n/message";
import type { FindingGroup } from "../../../api/findings";
import type { DetectedProblem, ConfirmedOrSuspectedProblem } from "../../../api/rules";
import { checkLogs } from "../../../shared/investigate/check-logs";
import { toAffectedMember } from "../../server/health/servers";
import {
  getReplicationInfo,
  joinMemberNames,
  isServerStateUnknown,
  getServerInfo,
  isServerDown,
  listServerProbeResultIds,
} from "../../server/model/server";
import { sentinelChecks } from "./diagnostics";
import {
  findDataServerByAddress,
  getServerNameByAddress,
  type Sentinel,
  listSentinelsMonitoringMaster,
  hasFailoverQuorum,
  type SentinelSnapshot,
  countKnownSentinels,
  isQuorumUnknown,
} from "../snapshot";
import { type SentinelRule, wholeClusterResource } from "./master";

function createMasterDownRule(matchesFlags: (flags: readonly string[]) => boolean): SentinelRule {
  return (snapshot) => {
    const seen = snapshot.sentinels.filter(({ master }) => master.kind === "value" && matchesFlags(master.value.flags));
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
  };
}

function createPerSentinelRule(
  detect: (one: Sentinel) => Readonly<Record<string, MessageParam>> | null,
  evidence: (one: Sentinel) => string,
): SentinelRule {
  return ({ sentinels }) =>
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
    });
}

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

export const quorumFindings = {
  // Reports a sentinel that cannot reach enough peers to fail over. This is critical only if all sentinels were read, and no
  // other has enough votes either.
  "redis-sentinel/NoQuorum": {
    level: "critical",
    traits: ["blocks-takeover"],
    consequences: ["clients-refused on-failure"],
    checks: sentinelChecks,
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
              unconfirmedReason: createMessage("redis-sentinel/not-all-seen", {
                members: joinMemberNames(unreachable),
              }),
            }),
          },
        ];
      });
    },
  },
  // Reports that no sentinel is monitoring the master, so a failed master would not be replaced.
  "redis-sentinel/NobodyWatches": {
    level: "critical",
    consequences: ["some-clients-refused now", "clients-refused on-failure"],
    checks: "states-its-cause",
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
  },
  "redis-sentinel/ObjectivelyDown": {
    level: "critical",
    traits: ["interruption"],
    consequences: ["clients-refused now"],
    checks: sentinelChecks,
    find: createMasterDownRule((flags) => flags.includes("o_down")),
  },
  "redis-sentinel/SubjectivelyDown": {
    level: "watch",
    consequences: [],
    checks: sentinelChecks,
    find: createMasterDownRule((flags) => flags.includes("s_down") && !flags.includes("o_down")),
  },
  "redis-sentinel/Tilt": {
    level: "degraded",
    consequences: [],
    checks: [checkLogs({ failure: /\+tilt/ })],
    find: createPerSentinelRule(
      (one) => {
        const reported = getServerInfo(one)?.sentinel ?? null;
        return reported?.isTilted === true ? { sinceMs: (reported.tiltSeconds ?? 0) * 1000 } : null;
      },
      ({ info }) => info.evidence.id,
    ),
  },
} satisfies FindingGroup<"redis-sentinel", SentinelSnapshot>;
