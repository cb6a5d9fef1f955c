import { describe, expect, it } from "vitest";
import type { Engine } from "../../../../../main/engines/api/engine";
import { listRules } from "../../../../../main/engines/api/findings";
import type { MemberProbeResults } from "../../../../../main/engines/api/member";
import type { ConfirmedOrSuspectedProblem } from "../../../../../main/engines/api/rules";
import { findings as sentinelFindings } from "../../../../../main/engines/redis/sentinel/health/findings";
import {
  createSentinelProbes,
  type RedisSentinelProbes,
} from "../../../../../main/engines/redis/sentinel/reading/probes";
import { redisSentinelSettings } from "../../../../../main/engines/redis/sentinel/settings";
import { buildSentinelSnapshot } from "../../../../../main/engines/redis/sentinel/snapshot";
import { replayCase } from "../../../../../tools/record/case";

type Members = readonly MemberProbeResults<typeof redisSentinelSettings, RedisSentinelProbes>[];

const parts = { id: "redis-sentinel", settings: redisSentinelSettings, reading: { probes: createSentinelProbes } };
const recorded = (name: string): Members =>
  replayCase(parts as unknown as Engine<typeof redisSentinelSettings, RedisSentinelProbes, unknown>, name);

/** Returns the recording with every sentinel reporting this master address. */
function withAdvertisedMaster(members: Members, address: string, flags: readonly string[] = ["master"]): Members {
  return members.map((one): Members[number] => {
    const { master } = one.readings;
    if (master?.kind !== "value") return one;
    const value = { ...master.value, address, flags, runId: "" };
    return { ...one, readings: { ...one.readings, master: { ...master, value } } };
  });
}

function undetermined(members: Members): readonly ConfirmedOrSuspectedProblem[] {
  const rule = listRules(sentinelFindings).find(({ code }) => code === "redis-sentinel/MasterUntold");
  return rule?.find(buildSentinelSnapshot(members)) ?? [];
}

describe("a server that claims to be the master while the sentinels report another", () => {
  const healthy = recorded("healthy");
  const { data, advertisedMaster } = buildSentinelSnapshot(healthy);
  const master = data.find(({ memberConfig }) => memberConfig.settings.announced === advertisedMaster?.address)?.member;
  const other = data.find(({ member }) => member !== master);
  const elsewhere = other?.memberConfig.settings.announced ?? "";

  it("is not reported if the sentinels name it, or if the other server is confirmed to be serving", () => {
    expect(undetermined(healthy)).toEqual([]);
    expect(undetermined(withAdvertisedMaster(healthy, elsewhere))).toEqual([]);
  });

  it("is critical if the other server is not a member", () => {
    const found = undetermined(withAdvertisedMaster(healthy, "192.0.2.9:6379"));
    expect(found).toMatchObject([
      { facts: { member: master, told: "192.0.2.9:6379", standing: "redis-sentinel/told.no-member" } },
    ]);
    expect(found[0]?.level).toBeUndefined();
    const acting = undetermined(withAdvertisedMaster(healthy, "192.0.2.9:6379", ["master", "failover_in_progress"]));
    expect(acting).toMatchObject([{ level: "watch" }]);
  });

  it("is critical if the other server is unreachable", () => {
    const unreachable = withAdvertisedMaster(healthy, elsewhere).map((one): Members[number] => {
      if (one.memberConfig.member !== other?.member) return one;
      const { info, liveness } = one.readings;
      const reason = { code: "ssh/unreachable", facts: {} };
      return {
        ...one,
        readings: {
          ...one.readings,
          info: { kind: "failed", reason, evidence: info.evidence },
          liveness: { kind: "failed", reason, evidence: liveness.evidence },
        },
      };
    });
    expect(undetermined(unreachable)).toMatchObject([
      { facts: { member: master, told: other?.member, standing: "redis-sentinel/told.unseen" } },
    ]);
  });
});

describe("sentinels that do not know each other", () => {
  const unknown = (members: Members): readonly ConfirmedOrSuspectedProblem[] =>
    listRules(sentinelFindings)
      .find(({ code }) => code === "redis-sentinel/SentinelsUnknown")
      ?.find(buildSentinelSnapshot(members)) ?? [];

  /** Returns the recording with each sentinel's uptime and number of known sentinels changed. */
  const knowing = (otherSentinelCount: number, uptimeSeconds: number): Members =>
    recorded("healthy").map((one): Members[number] => {
      const { master, info } = one.readings;
      if (master?.kind !== "value" || info.kind !== "value") return one;
      return {
        ...one,
        readings: {
          ...one.readings,
          master: { ...master, value: { ...master.value, otherSentinelCount } },
          info: { ...info, value: { ...info.value, uptimeSeconds } },
        },
      };
    });

  it("are reported with their peer counts once they have had time to discover each other", () => {
    expect(unknown(knowing(2, 600))).toEqual([]);
    expect(unknown(knowing(1, 5))).toEqual([]);
    expect(unknown(knowing(1, 600))).toMatchObject(
      ["s1", "s2", "s3"].map((member) => ({ facts: { member, known: 1, others: 2 } })),
    );
  });
});

describe("no master among the servers in the inventory", () => {
  const noMaster = (members: Members): readonly ConfirmedOrSuspectedProblem[] =>
    listRules(sentinelFindings)
      .find(({ code }) => code === "redis-sentinel/NoMaster")
      ?.find(buildSentinelSnapshot(members)) ?? [];

  it("is unconfirmed if the sentinels report a master that is not monitored", () => {
    const sentinels = recorded("healthy").filter(({ readings }) => readings.master?.kind === "value");
    expect(sentinels.length).toBeGreaterThan(0);
    expect(noMaster(sentinels)).toMatchObject([{ unconfirmedReason: { code: "redis-sentinel/not-all-seen" } }]);
  });
});

describe("a member that the sentinels report and that is not monitored", () => {
  const rule = listRules(sentinelFindings).find(({ code }) => code === "discover/MemberNotMonitored")!;

  it.each([
    ["s1:6379", /\.21:6379$/],
    ["s3:6379", /\.23:6379$/],
    ["s3", /\.23:26379$/],
  ])("is reported when %s is missing from the inventory", (member, address) => {
    const members = recorded("healthy").filter(({ memberConfig }) => memberConfig.member !== member);
    expect(rule.find(buildSentinelSnapshot(members))).toMatchObject([
      { facts: { address: expect.stringMatching(address) } },
    ]);
  });
});
