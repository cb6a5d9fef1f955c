import type { FindingGroup } from "../../api/findings";
import type { FindingRule, SuspectedProblem } from "../../api/rules";
import { serverFindings } from "../../shared/findings";
import { formatAddress } from "../../shared/hadoop/configuration";
import { hasReadingFailed } from "../../shared/health/failed-readings";
import { checkLinks } from "../../shared/investigate/check-link";
import { isMemberStateUnknown } from "../../shared/process/member-process";
import {
  createDisagreementRule,
  createMemberHealthRuleFactory,
  createProbeFailureRule,
} from "../../shared/health/member-rule";
import { type UnmonitoredMember, declareUnmonitoredMembers } from "../../shared/health/unmonitored";
import { getDetailValue } from "../../shared/rest/details";
import { checkLeaderAddress, checkTaskManagerLog, listLeaderLinks } from "./diagnostics";
import type { FlinkSnapshot, JobManager, TaskManager } from "../model/types";
import { findLastingState, jobManagerJvmName } from "../model/ongoing";
import { listRegistrations, nameRegistration } from "../snapshot";

const listProcesses = ({ jobManagers, taskManagers }: FlinkSnapshot): readonly (JobManager | TaskManager)[] => [
  ...jobManagers,
  ...taskManagers,
];
const forEachProcess = createMemberHealthRuleFactory<"liveness", JobManager | TaskManager, FlinkSnapshot>(
  listProcesses,
  "liveness",
);

/** The time that a TaskManager may take to register after its start. */
const registrationGraceMs = 60_000;

const jvmLastingMs = 5 * 60_000;
const jvmRatios = { heap: "heapRatio", metaspace: "metaspaceRatio", collecting: "garbageCollectionRatio" } as const;

function createJvmRule(kind: keyof typeof jvmRatios): FindingRule<FlinkSnapshot> {
  return (snapshot: FlinkSnapshot) => {
    const report = getDetailValue(snapshot.report);
    if (report === null) return [];
    const leader = snapshot.deployment.on === "standalone" ? snapshot.endpoint?.member : undefined;
    const jvms = [
      { id: jobManagerJvmName, jvm: report.jvm, getName: () => leader ?? jobManagerJvmName },
      ...(listRegistrations(snapshot) ?? []).map((one) => ({
        ...one,
        getName: () => nameRegistration(snapshot, one),
      })),
    ];
    return jvms.flatMap(({ id, jvm, getName }) => {
      // Unlike the heap, the metaspace does not fill up between collections.
      const state = findLastingState(snapshot.memory, kind, id, kind === "metaspace" ? 0 : jvmLastingMs);
      const ratio = getDetailValue(jvm)?.[jvmRatios[kind]] ?? null;
      if (state === null || ratio === null) return [];
      const member = getName();
      const facts = { member, ratio, durationMs: state.durationMs };
      return [{ subject: { kind: "object", object: id, member } as const, facts, evidence: [snapshot.reportEvidence] }];
    });
  };
}

/** The entry of a killed TaskManager stays until its heartbeat times out, even if the process has been started again. */
function hasJustStarted({ liveness }: TaskManager): boolean {
  return (
    liveness.kind === "value" &&
    liveness.value.kind === "running" &&
    (liveness.value.ageMs ?? Infinity) < registrationGraceMs
  );
}

export const processFindings = {
  "flink/JobManagerStopped": {
    level: "degraded",
    kind: "stopped",
    consequences: [],
    explains: ["flink/NoStandby"],
    find: forEachProcess(({ kind, memberState }) =>
      kind === "jobmanager" && memberState.kind === "stopped" ? {} : null,
    ),
  },
  "flink/TaskManagerStopped": {
    level: "degraded",
    kind: "stopped",
    consequences: [],
    explains: ["flink/NoFreeSlots"],
    find: forEachProcess(({ kind, memberState }) =>
      kind === "taskmanager" && memberState.kind === "stopped" ? {} : null,
    ),
  },
  "flink/MemberHung": {
    level: "degraded",
    kind: "unresponsive",
    consequences: [],
    explains: ["flink/NoStandby"],
    find: forEachProcess(({ memberState }) =>
      memberState.kind === "hung" ? { facts: { pid: memberState.pid } } : null,
    ),
  },
  "flink/KeepsRestarting": {
    level: "degraded",
    kind: "start-failure",
    consequences: ["start-fails now"],
    find: forEachProcess((one) => (one.keepsRestarting ? {} : null)),
  },
  // With the leader's list at hand, the state `running` means that a host has more TaskManagers than the list shows.
  "flink/TaskManagerNotRegistered": {
    level: "degraded",
    traits: ["run-effect"],
    consequences: [],
    checks: [checkLeaderAddress, checkTaskManagerLog, checkLinks(listLeaderLinks)],
    find: forEachProcess((one, snapshot) => {
      const { kind, memberState, liveness } = one;
      const isAmongOthers = memberState.kind === "running" && listRegistrations(snapshot) !== null;
      if (kind !== "taskmanager" || (memberState.kind !== "unregistered" && !isAmongOthers)) return null;
      const ageMs = liveness.kind === "value" && liveness.value.kind === "running" ? liveness.value.ageMs : null;
      const isStarting = ageMs !== null && ageMs < registrationGraceMs;
      return { facts: { certainty: isAmongOthers ? "shared" : "exact" }, ...(isStarting && { level: "watch" }) };
    }),
  },
  "flink/GarbageCollectionHigh": {
    level: "degraded",
    consequences: [],
    checks: "states-its-cause",
    find: createJvmRule("collecting"),
  },
  "flink/HeapHigh": { level: "watch", consequences: ["work-ended eventually"], find: createJvmRule("heap") },
  "flink/MetaspaceHigh": {
    level: "watch",
    consequences: ["work-ended eventually"],
    find: createJvmRule("metaspace"),
  },
  "flink/VersionsDiffer": {
    ...serverFindings.VersionsDiffer,
    find: createDisagreementRule<FlinkSnapshot>(({ jobManagers }) =>
      jobManagers.flatMap(({ member, answer }) =>
        answer.kind === "value" && answer.value !== null
          ? [{ member, says: answer.value, evidence: answer.evidence.id }]
          : [],
      ),
    ),
  },
  // Reports an unmonitored leader, and TaskManagers on hosts where none is monitored or where more are registered than
  // monitored. ZooKeeper does not show where a standby runs.
  "discover/MemberNotMonitored": declareUnmonitoredMembers<FlinkSnapshot>((snapshot) => {
    const { leadership, deployment, taskManagers, reportEvidence } = snapshot;
    if (deployment.on === "yarn") return [];
    const describe = (name: string, address: string): UnmonitoredMember => ({
      name,
      address,
      evidence: [reportEvidence],
    });
    if (leadership.kind === "unmonitored") return [describe("JobManager", formatAddress(leadership.address))];
    // A TaskManager whose process is not seen has no addresses to compare, so its entry would look like a stranger's.
    if (
      taskManagers.some(
        ({ memberState: { kind }, registrations }) =>
          (kind === "stopped" || kind === "unseen") && registrations.length === 0,
      )
    )
      return [];
    const unused = new Set(taskManagers);
    return (listRegistrations(snapshot) ?? []).flatMap((entry) => {
      const owner = [...unused].find(({ registrations }) => registrations.includes(entry));
      if (owner !== undefined) unused.delete(owner);
      const isLeftOver = taskManagers.some((one) => one.registrations.includes(entry) && hasJustStarted(one));
      return owner !== undefined || isLeftOver ? [] : [describe(entry.id, formatAddress(entry.address))];
    });
  }),
  "flink/MemberNotRead": {
    level: "unknown",
    consequences: [],
    find: (snapshot) =>
      listProcesses(snapshot).flatMap((one): readonly SuspectedProblem[] => {
        const { member, memberState } = one;
        if (!isMemberStateUnknown(memberState) || !("reason" in memberState)) return [];
        const { evidence } = one.kind === "jobmanager" ? one.answer : one.liveness;
        return [
          {
            subject: { kind: "member", member },
            facts: { member },
            evidence: [evidence.id],
            unconfirmedReason: memberState.reason,
          },
        ];
      }),
  },
  "flink/MemberPartlyRead": {
    level: "unknown",
    consequences: [],
    find: createProbeFailureRule<FlinkSnapshot>(({ jobManagers }) =>
      jobManagers
        .filter(({ memberState: { kind } }) => kind === "leader" || kind === "standby")
        .map(({ member, liveness, configuration, election }) => ({
          member,
          readings: [liveness, configuration, ...(election !== null && hasReadingFailed(election) ? [election] : [])],
        })),
    ),
  },
} satisfies FindingGroup<"flink", FlinkSnapshot>;
