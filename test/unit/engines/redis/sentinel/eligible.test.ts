import { describe, expect, it } from "vitest";
import { listRules } from "../../../../../main/engines/api/findings";
import { findings as sentinelFindings } from "../../../../../main/engines/redis/sentinel/health/findings";
import {
  hasPromotableReplica,
  isSelectableReplica,
} from "../../../../../main/engines/redis/sentinel/recovery/safety/selection";
import type { Engine } from "../../../../../main/engines/api/engine";
import type { MemberProbeResults } from "../../../../../main/engines/api/member";
import {
  createSentinelProbes,
  type RedisSentinelProbes,
} from "../../../../../main/engines/redis/sentinel/reading/probes";
import { redisSentinelSettings } from "../../../../../main/engines/redis/sentinel/settings";
import { buildSentinelSnapshot } from "../../../../../main/engines/redis/sentinel/snapshot";
import type {
  SentinelMasterEntry,
  SentinelReplicaEntry,
} from "../../../../../main/engines/redis/sentinel/reading/parsers";
import type { RedisInfo } from "../../../../../main/remote/probe/parse/redis-info";
import type { Reading } from "../../../../../main/remote/probe/probe";
import { replayCase } from "../../../../../tools/record/case";

type Member = MemberProbeResults<typeof redisSentinelSettings, RedisSentinelProbes>;

const parts = { id: "redis-sentinel", settings: redisSentinelSettings, reading: { probes: createSentinelProbes } };
/** The master was just killed. The replication links are down, and the sentinels have not yet marked it as down. */
const killed: readonly Member[] = replayCase(
  parts as unknown as Engine<typeof redisSentinelSettings, RedisSentinelProbes, unknown>,
  "master-killed",
);

const isSentinel = ({ memberConfig }: Member): boolean => memberConfig.settings.kind === "sentinel";
const isGone = (one: Member): boolean => !isSentinel(one) && one.readings.info.kind !== "value";

function makeUnreachable(one: Member): Member {
  const lost = <T>({ evidence }: Reading<T>): Reading<T> => ({
    kind: "failed",
    reason: { code: "ssh/unreachable", facts: {} },
    evidence,
  });
  const { info, liveness, master, replicas, sentinels, quorum } = one.readings;
  return {
    ...one,
    readings: {
      ...one.readings,
      info: lost(info),
      liveness: lost(liveness),
      ...(master && { master: lost(master) }),
      ...(replicas && { replicas: lost(replicas) }),
      ...(sentinels && { sentinels: lost(sentinels) }),
      ...(quorum && { quorum: lost(quorum) }),
    },
  };
}

function over<T>(reading: Reading<T> | undefined, change: (value: T) => T): { readonly [name: string]: Reading<T> } {
  return reading?.kind === "value" ? { changed: { ...reading, value: change(reading.value) } } : {};
}

/** Makes the master's host unreachable and changes what the sentinels and replicas report. */
function withUnreachableMaster(changes: {
  readonly master?: Partial<SentinelMasterEntry>;
  readonly replica?: Partial<SentinelReplicaEntry>;
  readonly linkDownSeconds?: number | null;
}): readonly Member[] {
  return killed.map((one): Member => {
    if (isGone(one)) return makeUnreachable(one);
    const { info, master, replicas } = one.readings;
    const { changed: told } = over<RedisInfo>(info, (value) =>
      value.replication?.role !== "replica" || changes.linkDownSeconds === undefined
        ? value
        : { ...value, replication: { ...value.replication, linkDownSeconds: changes.linkDownSeconds } },
    );
    const { changed: watched } = over(master, (value) => ({ ...value, ...changes.master }));
    const { changed: listed } = over(replicas, (value) => value.map((each) => ({ ...each, ...changes.replica })));
    return {
      ...one,
      readings: {
        ...one.readings,
        ...(told && { info: told }),
        ...(watched && { master: watched }),
        ...(listed && { replicas: listed }),
      },
    };
  });
}

function eligible(members: readonly Member[]): readonly string[] {
  const snapshot = buildSentinelSnapshot(members);
  return snapshot.data.filter((one) => isSelectableReplica(snapshot, one)).map(({ member }) => member);
}

const replicas = killed
  .filter((one) => !isSentinel(one) && !isGone(one))
  .map(({ memberConfig }) => memberConfig.member);

describe("a replica whose link is down", () => {
  it("is eligible for promotion while its master is down or unreachable, as in Sentinel", () => {
    expect(replicas).toHaveLength(2);
    expect(eligible(killed)).toEqual(replicas);
    expect(eligible(withUnreachableMaster({}))).toEqual(replicas);
  });

  it("is ineligible if the link downtime exceeds the master's downtime plus ten times down-after-milliseconds", () => {
    expect(eligible(withUnreachableMaster({ linkDownSeconds: 30 }))).toEqual(replicas);
    expect(eligible(withUnreachableMaster({ linkDownSeconds: 31 }))).toEqual([]);
    const master = { flags: ["s_down", "master"], downForMs: 60_000 };
    expect(eligible(withUnreachableMaster({ master, linkDownSeconds: 90 }))).toEqual(replicas);
    expect(eligible(withUnreachableMaster({ master, linkDownSeconds: 91 }))).toEqual([]);
  });

  it("is ineligible if the link has never been up", () => {
    expect(eligible(withUnreachableMaster({ linkDownSeconds: null }))).toEqual([]);
  });

  it("is ineligible if the sentinels have no recent contact with it", () => {
    for (const flag of ["s_down", "o_down", "disconnected"])
      expect(eligible(withUnreachableMaster({ replica: { flags: ["slave", flag] } }))).toEqual([]);
    expect(eligible(withUnreachableMaster({ replica: { lastPingAgeMs: 5_001 } }))).toEqual([]);
    expect(eligible(withUnreachableMaster({ replica: { lastInfoAgeMs: 30_001 } }))).toEqual([]);
    expect(eligible(withUnreachableMaster({ replica: { lastInfoAgeMs: null } }))).toEqual([]);
    const master = { flags: ["s_down", "master"], downForMs: 1_000 };
    expect(eligible(withUnreachableMaster({ master, replica: { lastInfoAgeMs: 5_001 } }))).toEqual([]);
  });

  it.each([
    [1_200, true],
    [4_900, false],
  ])(
    "with an INFO reply of %d ms ago, will still be eligible when the command arrives: %s",
    (lastInfoAgeMs, result) => {
      const master = { flags: ["s_down", "master"], downForMs: 1_000 };
      const snapshot = buildSentinelSnapshot(withUnreachableMaster({ master, replica: { lastInfoAgeMs } }));
      expect(snapshot.sentinels.some((one) => hasPromotableReplica(snapshot, one))).toBe(result);
    },
  );

  it("has unknown eligibility while no sentinel is reachable", () => {
    const members = killed.map((one) => (isGone(one) || isSentinel(one) ? makeUnreachable(one) : one));
    expect(eligible(members)).toEqual([]);
    const rule = listRules(sentinelFindings).find(({ code }) => code === "redis-sentinel/NoGoodReplica");
    expect(rule?.find(buildSentinelSnapshot(members))).toMatchObject([
      { unconfirmedReason: { code: "redis-sentinel/not-all-seen" } },
    ]);
  });
});
