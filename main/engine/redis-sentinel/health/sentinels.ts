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

/** Sentinels that name different masters, or know of different failovers. */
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
        // Each takes the new master over in turn while a failover goes on.
        ...(told.some(({ one }) => isActing(one)) && { level: "watch" }),
      },
    ];
  },
};

/** Each hears of the others within seconds of its start, by what they publish on the master. */
const settledSeconds = 30;

/** Sentinels that do not know each other cannot vote together, and nobody else tells: two with one id take each other for themselves. */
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
      // One that answers here as the master is most often one that they may not ask: a password was changed, and not told to them.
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

/** What one sentinel cannot reach others may: it is critical only where none of all has the votes. */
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
 * Where all sentinels there are can be reached and are too few, none can be started: the quorum itself asks for more than there are. One that was
 * just started or reset knows nobody, so those that are kept here and those that any other one knows count as well; and one alone is told to
 * have company, never to decide alone.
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

/** Who is still counted by the sentinels and answers nobody. */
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

/** The member at an address a sentinel tells, of either kind. */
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

/** Nobody watches: a dead master stays dead. */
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
