import { createMessage, type Message } from "../../../contract/i18n/message";
import type { FailureImpact } from "../../../contract/model/tolerance";
import { listMembersInUnknownState } from "../shared/process/member-process";
import { computeCheckpointAgeMs, listActiveJobsWithMemory } from "./jobs";
import type { FlinkSnapshot, TaskManager } from "./model";
import { listWorkingTaskManagers } from "./tolerance";
import { listReadyStandbys } from "./safety/candidates";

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
  const heirs = listReadyStandbys(snapshot).filter((member) => !failed.has(member));
  const mayMissHeir = listMembersInUnknownState(jobManagers).length > 0;
  return jobManagers.flatMap(({ member, memberState }): readonly FailureImpact[] => {
    if (memberState.kind === "standby") {
      if (heirs.some((heir) => heir !== member))
        return [{ member, level: "ok", outcome: createMessage("flink/gone.others") }];
      return mayMissHeir
        ? []
        : [{ member, level: "ok", outcome: createMessage("flink/gone.no-successor", { leader }) }];
    }
    if (member !== leader) return [];
    if (heirs.length === 0) {
      const outcome = createMessage(highAvailability === "none" ? "flink/gone.jobs-lost" : "flink/gone.nobody");
      return mayMissHeir ? [] : [{ member, level: "critical", outcome }];
    }
    const wait =
      configuration === null ? [] : [createMessage("flink/gone.after", { waitedMs: configuration.sessionTimeoutMs })];
    const outcome = createMessage("flink/gone.standby", { heirs: heirs.join(", ") });
    return [{ member, level: "ok", outcome, notes: [...wait, ...describeRepeatedWork(snapshot)] }];
  });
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
