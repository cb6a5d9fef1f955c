import { expect, it } from "vitest";
import type { Cluster } from "../../../../contract/model/inventory";
import type { Mute } from "../../../../contract/model/mutes";
import { defaultPreferences } from "../../../../contract/model/preferences";
import { createMessage } from "../../../../contract/i18n/message";
import {
  buildAlarmNotification,
  createClusterAlarmEvaluator,
  areNotificationsSilenced,
} from "../../../../main/reporting/alerts/alarms";
import { buildTrayStatusSummary } from "../../../../main/reporting/alerts/attention";
import { catalogues } from "../../../../main/catalogue";
import { findActiveMute, replaceMute } from "../../../../main/reporting/alerts/mutes";
import { buildClusterSummary } from "../../../../main/fleet/inventory/summary";
import { buildCaseAssessment } from "../../../../tools/gallery/recorded-fleet";
import { buildFindingAssessment } from "../../base/store/sample-assessments";

const cluster: Cluster = { clusterId: "one", name: "db", engine: "postgresql", nodes: [], members: [], addedAt: 0 };

const never = (): boolean => false;

it("notifies once when a cluster becomes critical and once when it recovers, but never for an unconfirmed finding", () => {
  const alarms = createClusterAlarmEvaluator(never, never);
  const levels = [
    null,
    "unknown",
    "critical",
    "critical",
    "unknown",
    "degraded",
    "critical",
    null,
    null,
    null,
  ] as const;
  const given = levels.map((level, at) => alarms(buildFindingAssessment(at * 5_000, level))?.kind ?? null);
  expect(given).toEqual([null, null, "critical", null, null, null, null, null, "critical-over", null]);
});

it("does not notify for a single poll, or for readings taken before the computer slept", () => {
  const alarms = createClusterAlarmEvaluator(never, never);
  const seen = buildFindingAssessment(0, "critical");
  const once = seen.findings.map((one) => ({ ...one, reason: createMessage("assess/seen-once.reason") }));
  expect(alarms({ ...seen, findings: once })).toBeNull();
  expect(alarms({ ...seen, staleAfterMs: 0 })).toBeNull();
  expect(alarms(seen)?.kind).toBe("critical");
});

it("notifies of each new kind of critical finding once, however soon after the last notification", () => {
  const alarms = createClusterAlarmEvaluator(never, never);
  const bodies = ["primary-killed", "two-primaries", "primary-killed", "two-primaries"].flatMap((name, at) => {
    const alarm = alarms({ ...buildCaseAssessment(`postgresql/${name}`, 0), clusterId: "one", takenAt: at * 5_000 });
    return alarm === null ? [] : [alarm.newCodes];
  });
  expect(bodies).toEqual([["postgresql/NoPrimary"], ["postgresql/TwoPrimaries"]]);
});

/** Returns the notifications sent while the recorded cases are replayed in order, each for one minute. */
function callsOver(...cases: readonly string[]): readonly string[] {
  const alarms = createClusterAlarmEvaluator(never, never);
  return cases.flatMap((name, at) => {
    const seen = buildCaseAssessment(`postgresql/${name}`, 0);
    const findings = seen.findings.map((one) => ({ ...one, firstSeenAt: at * 60_000 }));
    return [0, 20_000, 40_000, 59_000].flatMap((afterMs) => {
      const alarm = alarms({ ...seen, clusterId: "one", name: "db", findings, takenAt: at * 60_000 + afterMs });
      return alarm === null ? [] : [buildAlarmNotification(alarm, catalogues.en, "en").title];
    });
  });
}

it.each([
  [
    ["healthy", "primary-host-gone", "healthy"],
    ["Cluster db may be critical", "Cluster db is not critical"],
  ],
  [
    ["primary-host-gone", "primary-killed"],
    ["Cluster db may be critical", "Cluster db is critical"],
  ],
  [["primary-killed", "primary-host-gone", "primary-host-gone", "primary-killed"], ["Cluster db is critical"]],
  [["healthy", "one-node-unreachable", "standby-stopped"], []],
])("when a primary's host is lost, the cases %j produce the notifications %j", (cases, calls) => {
  expect(callsOver(...cases)).toEqual(calls);
});

it("notifies of a second outage even if a host stayed unreachable after the first", () => {
  const calls = callsOver("primary-killed", "one-node-unreachable", "one-node-unreachable", "primary-killed");
  expect(calls).toEqual(["Cluster db is critical", "Cluster db is critical"]);
});

it("does not report a problem as resolved just because the affected host became unreachable", () => {
  const alarms = createClusterAlarmEvaluator(never, never);
  alarms(buildFindingAssessment(0, "critical"));
  expect([5_000, 10_000].map((atMs) => alarms(buildFindingAssessment(atMs, "degraded", { nodes: [] })))).toEqual([
    null,
    null,
  ]);
});

it("notifies after quiet hours of a problem that started during them and persists", () => {
  let isQuiet = true;
  const alarms = createClusterAlarmEvaluator(() => isQuiet, never);
  expect(alarms(buildFindingAssessment(0, "critical"))).toBeNull();
  isQuiet = false;
  const alarm = alarms(buildFindingAssessment(5_000, "critical"));
  expect(alarm && buildAlarmNotification(alarm, catalogues.en, "en")).toMatchObject({
    clusterId: "one",
    title: "Cluster db is critical",
  });
});

it("notifies again when a mute ends and the problem persists", () => {
  let isMuted = false;
  const alarms = createClusterAlarmEvaluator(never, () => isMuted);
  expect(alarms(buildFindingAssessment(0, "critical"))?.kind).toBe("critical");
  isMuted = true;
  expect(alarms(buildFindingAssessment(5_000, "critical"))).toBeNull();
  isMuted = false;
  expect(alarms(buildFindingAssessment(10_000, "critical"))?.kind).toBe("critical");
});

it("a mute ends when it expires, is cancelled or is replaced, and is saved for the report", () => {
  const mute = (fromMs: number, untilMs: number): Mute => ({
    clusterId: "one",
    fromMs,
    untilMs,
    operator: "ops",
    reason: "INC-1",
  });
  const first = replaceMute([], "one", mute(0, 1_000), 0);
  expect([
    findActiveMute(first, "one", 999),
    findActiveMute(first, "one", 1_000),
    findActiveMute(first, "two", 0),
  ]).toEqual([mute(0, 1_000), null, null]);
  const second = replaceMute(first, "one", mute(500, 2_000), 500);
  expect(second).toEqual([mute(500, 2_000), mute(0, 500)]);
  expect(replaceMute(second, "one", null, 600)).toEqual([mute(500, 600), mute(0, 500)]);
});

it.each([
  ["without quiet hours", {}, 0, false],
  ["switched off", { notifies: false }, 0, true],
  ["before midnight", { quietHours: { fromMinute: 1_320, untilMinute: 420 } }, 1_400, true],
  ["after midnight", { quietHours: { fromMinute: 1_320, untilMinute: 420 } }, 419, true],
  ["in the morning", { quietHours: { fromMinute: 1_320, untilMinute: 420 } }, 420, false],
])("quiet hours %s: %j at minute %i is quiet: %s", (_when, given, minute, isQuiet) => {
  expect(areNotificationsSilenced({ ...defaultPreferences, ...given }, minute)).toBe(isQuiet);
});

it.each([
  ["nothing", [], ["unknown", 0, "Evenkeel: no clusters yet"]],
  ["healthy clusters", [null, null], ["ok", 0, "Evenkeel: all clusters healthy"]],
  [
    "only the critical clusters if there are any",
    ["critical", "unknown", "watch", null],
    ["critical", 1, "Clusters: 1 critical, 2 needing attention"],
  ],
  [
    "the clusters that need attention",
    ["watch", "unknown", null],
    ["unknown", 2, "Clusters: 0 critical, 2 needing attention"],
  ],
] as const)("the tray icon counts %s", (_what, levels, expected) => {
  const fleet = levels.map((level) => buildClusterSummary(cluster, buildFindingAssessment(0, level), null));
  const { level, count, title } = buildTrayStatusSummary(fleet, 1_000, catalogues.en, "en");
  expect([level, count, title]).toEqual(expected);
});

it("a healthy cluster with stale readings is counted as needing attention", () => {
  const fleet = [buildClusterSummary(cluster, buildFindingAssessment(0, null), null)];
  expect(buildTrayStatusSummary(fleet, 3_600_000, catalogues.en, "en")).toMatchObject({ level: "unknown", count: 1 });
});
