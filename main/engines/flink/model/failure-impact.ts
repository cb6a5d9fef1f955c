import { createMessage, type Message } from "../../../../contract/i18n/message";
import type { FailureImpact } from "../../../../contract/model/tolerance";
import { listMembersInUnknownState } from "../../shared/process/member-process";
import { computeCheckpointAgeMs, listActiveJobsWithMemory } from "./jobs";
import type { FlinkSnapshot, TaskManager } from "./types";
import { listWorkingTaskManagers } from "./tolerance";
import { listReadyStandbys } from "../recovery/safety/candidates";
import { assessFailoverImpact } from "../../shared/safety/failover-impact";

export function assessFlinkFailureImpact(
  snapshot: FlinkSnapshot,
  failed: ReadonlySet<string>,
): readonly FailureImpact[] {
  const { leadership, observers } = snapshot;
  if (leadership.kind !== "known") return [];
  return [
    ...observers
      .filter(({ memberState }) => memberState.kind !== "unseen")
      .map(({ member }): FailureImpact => ({ member, level: "ok", outcome: createMessage("flink/gone.observer") })),
    ...assessJobManagerLoss(snapshot, leadership.member, failed),
    ...assessTaskManagerLoss(snapshot, failed),
  ];
}

function describeRepeatedWork(snapshot: FlinkSnapshot): readonly Message[] {
  const ages = listActiveJobsWithMemory(snapshot).flatMap((job) => computeCheckpointAgeMs(job) ?? []);
  return ages.length === 0 ? [] : [createMessage("flink/gone.repeats", { ageMs: Math.max(...ages) })];
}

function assessJobManagerLoss(
  snapshot: FlinkSnapshot,
  leader: string,
  failed: ReadonlySet<string>,
): readonly FailureImpact[] {
  const { jobManagers, configuration, highAvailability } = snapshot;
  // On YARN, the leader is a member that only reads the JobManager.
  if (!jobManagers.some(({ member }) => member === leader)) return [];
  const candidates = listReadyStandbys(snapshot).filter((member) => !failed.has(member));
  const copies = jobManagers.filter(({ memberState }) => memberState.kind === "standby").map(({ member }) => member);
  const mayMiss = listMembersInUnknownState(jobManagers).length > 0;
  const wait =
    configuration === null ? [] : [createMessage("flink/gone.after", { waitedMs: configuration.sessionTimeoutMs })];
  const outcome = createMessage("flink/gone.standby", { heirs: candidates.join(", ") });
  const notes = [...wait, ...describeRepeatedWork(snapshot)];
  const impacts = assessFailoverImpact(
    "flink",
    { leader, copies, candidates, mayMiss },
    { level: "ok", outcome, notes },
  );
  if (highAvailability !== "none") return impacts;
  const jobsLost = createMessage("flink/gone.jobs-lost");
  return impacts.map((one) => (one.level === "critical" ? { ...one, outcome: jobsLost } : one));
}

/** The tasks of a lost TaskManager restart only if the others have enough slots for everything that runs now. */
function assessTaskManagerLoss(snapshot: FlinkSnapshot, failed: ReadonlySet<string>): readonly FailureImpact[] {
  const working = listWorkingTaskManagers(snapshot);
  if (working === null || snapshot.slots === null) return [];
  const usedSlots = snapshot.slots.total - snapshot.slots.free;
  const registered = snapshot.taskManagers.filter(({ memberState }) => memberState.kind === "registered");
  const countSlots = ({ registrations }: TaskManager): number =>
    Math.max(0, ...registrations.map(({ slots }) => slots));
  const remainingSlots =
    working.reduce((sum, { slots }) => sum + slots, 0) -
    registered.reduce((sum, one) => sum + (failed.has(one.member) ? countSlots(one) : 0), 0);
  const notes = [...describeRepeatedWork(snapshot)];
  return registered.map((one): FailureImpact => {
    const { member, registrations } = one;
    const leftSlots = remainingSlots - (failed.has(member) ? 0 : countSlots(one));
    if (leftSlots <= 0 && usedSlots === 0)
      return {
        member,
        level: "critical",
        outcome: createMessage("flink/gone.last-slots"),
        fixedAs: "flink/gone.no-slots",
      };
    if (leftSlots < usedSlots)
      return { member, level: "critical", outcome: createMessage("flink/gone.no-slots", { leftSlots, usedSlots }) };
    return registrations.every(({ slots, freeSlots }) => slots === freeSlots)
      ? { member, level: "ok", outcome: createMessage("flink/gone.idle") }
      : { member, level: "ok", outcome: createMessage("flink/gone.tasks-restart"), notes };
  });
}
