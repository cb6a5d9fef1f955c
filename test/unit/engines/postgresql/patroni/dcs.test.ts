import { describe, expect, it } from "vitest";
import { createMessage } from "../../../../../contract/i18n/message";
import { listRules } from "../../../../../main/engines/api/findings";
import { findings as patroniFindings } from "../../../../../main/engines/postgresql/patroni/health/findings";
import { buildPatroniSnapshot } from "../../../../../main/engines/postgresql/patroni/snapshot";
import { failoverAction } from "../../../../../main/engines/postgresql/patroni/recovery/failover";
import { pausePatroniAction } from "../../../../../main/engines/postgresql/patroni/recovery/pause";
import { reinitializeReplica } from "../../../../../main/engines/postgresql/patroni/recovery/reinitialize";
import { switchoverAction } from "../../../../../main/engines/postgresql/patroni/recovery/switchover";
import { createPatroniProbes } from "../../../../../main/engines/postgresql/patroni/reading/probes";
import { patroniSettings } from "../../../../../main/engines/postgresql/patroni/settings";
import type { Engine } from "../../../../../main/engines/api/engine";
import type { MemberProbeResults } from "../../../../../main/engines/api/member";
import { replayCase } from "../../../../../tools/record/case";

type Members = readonly MemberProbeResults<typeof patroniSettings, ReturnType<typeof createPatroniProbes>>[];

const parts = { id: "patroni", settings: patroniSettings, reading: { probes: createPatroniProbes } };
/**
 * The recording of the healthy cluster. The tests modify it to simulate states that the lab cannot produce on demand.
 */
const healthy = replayCase(
  parts as unknown as Engine<typeof patroniSettings, ReturnType<typeof createPatroniProbes>, unknown>,
  "healthy",
);

function withStore(members: Members, host: (index: number) => string): Members {
  return members.map((one, index) => ({
    ...one,
    memberConfig: { ...one.memberConfig, settings: { ...one.memberConfig.settings, storeHost: host(index) } },
    readings: {
      ...one.readings,
      store: {
        kind: "failed",
        reason: createMessage("ssh/dial-refused", {}),
        evidence: one.readings.store.evidence,
      },
    },
  }));
}

function codesOf(members: Members): readonly string[] {
  const snapshot = buildPatroniSnapshot(members);
  return listRules(patroniFindings)
    .filter(({ find }) => find(snapshot).length > 0)
    .map(({ code }) => code);
}

describe("the DCS", () => {
  it("is not reported as down if its single shared address does not respond but a leader exists", () => {
    const codes = codesOf(withStore(healthy, () => "10.0.0.9"));
    expect(codes).toContain("patroni/StoreUnwell");
    expect(codes).not.toContain("patroni/StoreLost");
  });

  it.each([
    [false, []],
    [true, ["patroni/StoreUnwell"]],
  ])(
    "is not blamed for hosts that were just cut off from this computer (third host's DCS is slow: %s)",
    (isSlow, expected) => {
      const timeOut = ({ evidence }) =>
        ({ kind: "failed", reason: createMessage("ssh/deadline", {}), evidence }) as const;
      const members = healthy.map((one, index) => {
        const failed = Object.entries(one.readings).filter(([probe]) => index > 0 || (isSlow && probe === "store"));
        const readings = Object.fromEntries(failed.map(([probe, reading]) => [probe, timeOut(reading)]));
        return { ...one, readings: { ...one.readings, ...readings } };
      });
      expect(codesOf(members).filter((code) => /Store(Lost|Unwell)/.test(code))).toEqual(expected);
    },
  );

  it("is reported as down when no member's local DCS node responds", () => {
    expect(codesOf(withStore(healthy, () => "127.0.0.1"))).toContain("patroni/StoreLost");
    expect(codesOf(withStore(healthy, (index) => `10.0.0.${index}`))).toContain("patroni/StoreLost");
  });

  it("blocks every action that needs it when no member's local DCS node responds", () => {
    const lost = buildPatroniSnapshot(withStore(healthy, () => "127.0.0.1"));
    for (const { blockers } of [switchoverAction, pausePatroniAction, failoverAction, reinitializeReplica])
      expect(blockers(lost).map(({ code }) => code)).toContain("patroni/store-has-no-majority");
  });
});

describe("a planned switchover", () => {
  it("is not offered while an unreachable member may be accepting writes without the leader key", () => {
    const unread = healthy.map((one, index): Members[number] => {
      const lost = (evidence: (typeof one.readings.status)["evidence"]) =>
        ({ kind: "failed", reason: createMessage("ssh/unreachable", {}), evidence }) as const;
      if (index !== 2) return one;
      const { status, cluster, server, postmaster } = one.readings;
      return {
        ...one,
        readings: {
          ...one.readings,
          status: lost(status.evidence),
          cluster: lost(cluster.evidence),
          server: lost(server.evidence),
          postmaster: lost(postmaster.evidence),
        },
      };
    });
    expect(switchoverAction.blockers(buildPatroniSnapshot(healthy))).toEqual([]);
    expect(switchoverAction.blockers(buildPatroniSnapshot(unread)).map(({ code }) => code)).toEqual([
      "patroni/not-all-told",
    ]);
  });
});
