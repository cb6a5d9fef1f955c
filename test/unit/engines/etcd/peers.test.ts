import { expect, it } from "vitest";
import type { Engine } from "../../../../main/engines/api/engine";
import { listRules } from "../../../../main/engines/api/findings";
import type { MemberProbeResults } from "../../../../main/engines/api/member";
import { etcd } from "../../../../main/engines/etcd";
import { findings as etcdFindings } from "../../../../main/engines/etcd/health/findings";
import { createEtcdProbes, type EtcdProbes } from "../../../../main/engines/etcd/reading/probes";
import { checks } from "../../../../main/engines/etcd/recovery/conditions";
import { etcdSettings } from "../../../../main/engines/etcd/settings";
import { findEtcdLeader, buildEtcdSnapshot } from "../../../../main/engines/etcd/snapshot";
import type { HistogramBucket } from "../../../../main/remote/probe/parse/metrics";
import { replayCase } from "../../../../tools/record/case";

type Members = readonly MemberProbeResults<typeof etcdSettings, EtcdProbes>[];
const parts = { id: "etcd", settings: etcdSettings, reading: { probes: createEtcdProbes } };
const recorded: Members = replayCase(
  parts as unknown as Engine<typeof etcdSettings, EtcdProbes, unknown>,
  "leader-changing",
);

/** Adds `count` peer messages to the recording, each with a round trip of up to `seconds`. */
function withMessages(count: number, seconds: number): Members {
  const slower = (buckets: readonly HistogramBucket[]): readonly HistogramBucket[] =>
    buckets.map((one) => (one.upTo >= seconds ? { ...one, count: one.count + count } : one));
  return recorded.map((one) => {
    const { metrics } = one.readings;
    if (metrics.kind !== "value") return one;
    const value = { ...metrics.value, roundTrip: slower(metrics.value.roundTrip) };
    return { ...one, readings: { ...one.readings, metrics: { ...metrics, value } } };
  });
}

const slow = (members: Members): readonly string[] =>
  listRules(etcdFindings)
    .find(({ code }) => code === "etcd/PeersSlow")!
    .find(buildEtcdSnapshot(members))
    .map(({ facts }) => String(facts["member"]));

it("reports members with slow peer round trips, but not for one slow message among many", () => {
  expect(slow(withMessages(30, 0.001))).toEqual([]);
  expect(slow(withMessages(30, 0.3))).toEqual(["e1", "e2", "e3"]);
});

it("does not transfer leadership to a member that is not connected to a majority", () => {
  const cut = recorded.map((one) => {
    const { metrics } = one.readings;
    if (metrics.kind !== "value" || one.memberConfig.member !== "e2") return one;
    return {
      ...one,
      readings: { ...one.readings, metrics: { ...metrics, value: { ...metrics.value, links: new Map() } } },
    };
  });
  const snapshot = buildEtcdSnapshot(cut);
  expect(findEtcdLeader(snapshot)?.member).not.toBe("e2");
  expect(checks.reachesMajority(snapshot, { member: "e2" })?.code).toBe("etcd/reaches-too-few");
  const moveLeader = etcd.open(({ recovery }) => recovery.actions.find(({ action }) => action === "etcd/move-leader"));
  const offered = moveLeader.targets(snapshot).filter(({ blockers }) => blockers.length === 0);
  expect(offered.map(({ target }) => target)).not.toContain("e2");
});
