import { sentence, type Fact } from "../../../../contract/i18n/message";
import type { Detection, DoubtfulDetection } from "../../engine";
import { wherePartlyRead } from "../../shared/member-rule";
import { memberSubject } from "../../shared/redis-server/health";
import { evidenceOf, infoOf, isGone, isUndetermined, namesOf, replicationOf } from "../../shared/redis-server/server";
import {
  dataAt,
  hasVotes,
  isBlind,
  nameAt,
  sentinelCount,
  watchingSentinels,
  type Sentinel,
  type SentinelSnapshot,
} from "../snapshot";
import { cluster, type Rule, type Level, isActing } from "./master";

/** Reports sentinels that disagree on the master's address or configuration epoch. */
export const sentinelsDisagree: Rule = {
  code: "redis-sentinel/SentinelsDisagree",
  level: "critical",
  find: (snapshot) => {
    const told = snapshot.sentinels.flatMap((one) =>
      one.master.kind === "value"
        ? [{ one, says: `${nameAt(snapshot, one.master.value.address)} (${one.master.value.configEpoch})` }]
        : [],
    );
    if (new Set(told.map(({ says }) => says)).size < 2) return [];
    const leading = told.find(({ one }) => one === snapshot.told?.by);
    return [
      {
        subject: cluster,
        facts: {
          odd: namesOf(told.filter(({ says }) => says !== leading?.says).map(({ one }) => one)),
          leading: leading?.one.member ?? "?",
          says: told.map(({ one, says }) => `${one.member}: ${says}`).join(", "),
        },
        evidence: told.map(({ one }) => one.master.evidence.id),
        // Disagreement is expected during a failover, because the sentinels learn of the new master one after another.
        ...(told.some(({ one }) => isActing(one)) && { level: "watch" }),
      },
    ];
  },
};

/** A sentinel discovers its peers within seconds of starting, from the messages that they publish on the master. */
const settledSeconds = 30;

/**
 * Reports a sentinel that does not know all its peers. Such sentinels cannot vote together, and nothing else reports
 * the problem. One cause is a duplicate ID, which makes each ignore the other's messages as its own.
 */
export const sentinelsUnknown: Rule = {
  code: "redis-sentinel/SentinelsUnknown",
  level: "degraded",
  find: (snapshot) => {
    const settled = watchingSentinels(snapshot).filter((one) => (infoOf(one)?.uptimeSeconds ?? 0) > settledSeconds);
    const others = settled.length - 1;
    return settled.flatMap((one): readonly Detection[] => {
      const known = one.master.kind === "value" ? one.master.value.otherSentinelCount : others;
      if (known >= others) return [];
      return [
        {
          subject: memberSubject(one),
          facts: { member: one.member, known, others },
          evidence: [one.master.evidence.id],
        },
      ];
    });
  },
};

export function flagged(
  name: "ObjectivelyDown" | "SubjectivelyDown",
  level: "critical" | "watch",
  isSo: (flags: readonly string[]) => boolean,
): Rule {
  return {
    code: `redis-sentinel/${name}`,
    level,
    find: (snapshot) => {
      const seen = snapshot.sentinels.filter(({ master }) => master.kind === "value" && isSo(master.value.flags));
      const first = seen[0];
      if (first?.master.kind !== "value") return [];
      const master = dataAt(snapshot, first.master.value.address);
      // If the master responds to Evenkeel, the sentinels most likely cannot authenticate, because its password was
      // changed without updating them.
      const isServing = master !== null && replicationOf(master)?.role === "master";
      const facts = {
        master: nameAt(snapshot, first.master.value.address),
        by: namesOf(seen),
        count: seen.length,
        next: `redis-sentinel/down.${isServing ? "serves" : "silent"}`,
      };
      return [{ subject: cluster, facts, evidence: seen.map(({ master }) => master.evidence.id) }];
    },
  };
}

function bySentinel(
  code: Rule["code"],
  level: Level,
  see: (one: Sentinel) => Readonly<Record<string, Fact>> | null,
  evidence: (one: Sentinel) => string,
): Rule {
  return {
    code,
    level,
    find: ({ sentinels }) =>
      sentinels.flatMap((one): readonly Detection[] => {
        const facts = see(one);
        return facts === null
          ? []
          : [{ subject: memberSubject(one), facts: { member: one.member, ...facts }, evidence: [evidence(one)] }];
      }),
  };
}

/**
 * Reports a sentinel that cannot reach enough peers to fail over. This is critical only if no other sentinel has enough
 * votes either.
 */
export const noQuorum: Rule = {
  code: "redis-sentinel/NoQuorum",
  level: "critical",
  find: (snapshot) => {
    const unseen = snapshot.sentinels.filter(isUndetermined);
    const isElsewhere = watchingSentinels(snapshot).some(hasVotes);
    return snapshot.sentinels.flatMap((one): readonly DoubtfulDetection[] => {
      if (one.quorum.kind !== "value" || hasVotes(one)) return [];
      const { lacksQuorum, lacksMajority, usableCount } = one.quorum.value;
      const what = lacksQuorum && lacksMajority ? "both" : lacksQuorum ? "quorum" : "majority";
      return [
        {
          subject: memberSubject(one),
          facts: {
            member: one.member,
            usable: usableCount,
            missing: `redis-sentinel/missing.${what}`,
            ...wayOutOf(snapshot, one, usableCount),
          },
          evidence: [one.quorum.evidence.id],
          ...(isElsewhere && { level: "degraded" }),
          ...(isBlind(snapshot) && {
            cannotTell: sentence("redis-sentinel/not-all-seen", { members: namesOf(unseen) }),
          }),
        },
      ];
    });
  },
};

/**
 * Chooses the remedy. If all sentinels are reachable and still too few, the quorum is higher than the number of
 * sentinels and must be lowered. The total also counts sentinels in the inventory and those known to peers, because a
 * newly started or reset sentinel knows none. For a single sentinel, the advice is always to add more and never to
 * lower the quorum.
 */
function wayOutOf(
  snapshot: SentinelSnapshot,
  { master, site }: Sentinel,
  usable: number,
): Readonly<Record<string, Fact>> {
  const all = Math.max(snapshot.sentinels.length, sentinelCount(snapshot) ?? 0);
  if (master.kind !== "value" || all < 2 || usable < all || master.value.quorum <= all)
    return { next: "redis-sentinel/quorum.few" };
  const needs = Math.floor(all / 2) + 1;
  return {
    next: "redis-sentinel/quorum.too-high",
    quorum: master.value.quorum,
    command: `SENTINEL SET ${site.settings.masterName} quorum ${needs}`,
  };
}

export const tilt = bySentinel(
  "redis-sentinel/Tilt",
  "degraded",
  (one) => {
    const told = infoOf(one)?.sentinel ?? null;
    return told?.isTilted === true ? { sinceMs: (told.tiltSeconds ?? 0) * 1000 } : null;
  },
  ({ info }) => info.evidence.id,
);

/** A sentinel or replica that the sentinels still list although it is down. */
interface Ghost {
  readonly kind: "sentinel" | "replica";
  readonly address: string;
  readonly by: readonly Sentinel[];
}

export function ghostsOf(snapshot: SentinelSnapshot): readonly Ghost[] {
  const staleEntries = new Map<string, { kind: Ghost["kind"]; by: Sentinel[] }>();
  const add = (kind: Ghost["kind"], address: string, by: Sentinel): void => {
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
export function memberAt(snapshot: SentinelSnapshot, address: string): string {
  const sentinel = snapshot.sentinels.find(({ site }) => site.settings.announced === address);
  return sentinel?.member ?? nameAt(snapshot, address);
}

export const ghostCounted: Rule = {
  code: "redis-sentinel/GhostCounted",
  level: "watch",
  find: (snapshot) =>
    ghostsOf(snapshot).map(({ kind, address, by }) => ({
      subject: { kind: "object", object: address, member: memberAt(snapshot, address) },
      facts: { name: memberAt(snapshot, address), kind: `redis-sentinel/role.${kind}`, by: namesOf(by) },
      evidence: by.map((one) => (kind === "sentinel" ? one.sentinels : one.replicas).evidence.id),
    })),
};

export const nodePartlyRead = wherePartlyRead<SentinelSnapshot>("redis-sentinel/NodePartlyRead", ({ sentinels }) =>
  sentinels
    .filter(({ info }) => info.kind === "value")
    .map(({ member, master, replicas, sentinels: others, quorum }) => ({
      member,
      readings: [master, replicas, others, quorum],
    })),
);

/** Reports that no sentinel is monitoring the master, so a failed master would not be replaced. */
export const nobodyWatches: Rule = {
  code: "redis-sentinel/NobodyWatches",
  level: "critical",
  find: (snapshot) => {
    if (watchingSentinels(snapshot).length > 0) return [];
    const unseen = snapshot.sentinels.filter(isUndetermined);
    return [
      {
        subject: cluster,
        facts: { gone: namesOf(snapshot.sentinels.filter(isGone)) },
        evidence: snapshot.sentinels.flatMap(evidenceOf),
        ...(unseen.length > 0 && { cannotTell: sentence("redis-sentinel/not-all-seen", { members: namesOf(unseen) }) }),
      },
    ];
  },
};
