import { createMessage, type Message, type MessageParam } from "../../../../contract/i18n/message";
import type { PlanStep } from "../../../../contract/model/recovery";
import type { Clock } from "../../../base/clock";
import type { Condition, RecoveryStepCommand } from "../../../engines/api/recovery";
import type { SnapshotConditionChecker } from "./observe";

/** How long a process must stay away. Entry scripts and service managers replace a process within a few seconds. */
const exitConfirmationMs = 5_000;

/** Notices the members that exit during a run, so that the run does not wait for them until its timeout. */
export interface ExitWatch {
  /**
   * Takes note of a poll, and returns the reason to stop waiting if an unmet condition is about a member that has exited.
   * A condition that names no member is taken to be about `subjects`.
   */
  findExit(
    observation: SnapshotConditionChecker,
    awaited: readonly Condition[],
    subjects?: readonly MessageParam[],
  ): Message | null;
  /** After a leader was stopped for another to take over, returns the reason to stop waiting if the last candidate has exited. */
  findLostSuccessor(observation: SnapshotConditionChecker, awaited: readonly Condition[]): Message | null;
  /** Takes note of a poll after a step was sent, and forgets the members that the step is meant to stop. */
  excuseIntendedStops(observation: SnapshotConditionChecker, step: PlanStep, effect: RecoveryStepCommand): void;
}

export function createExitWatch(clock: Clock): ExitWatch {
  /** The members that were seen running, each with the time since which it has been seen stopped. */
  const stoppedSinceMs = new Map<string, number | null>();
  const note = (observation: SnapshotConditionChecker): ReturnType<SnapshotConditionChecker["listProcesses"]> => {
    const processes = observation.listProcesses();
    for (const { member, state } of processes)
      if (state === "running" || stoppedSinceMs.has(member))
        stoppedSinceMs.set(member, state === "stopped" ? (stoppedSinceMs.get(member) ?? clock.monotonicMs()) : null);
    return processes;
  };
  const hasExited = (member: string): boolean =>
    clock.monotonicMs() - (stoppedSinceMs.get(member) ?? Infinity) >= exitConfirmationMs;
  return {
    findExit: (observation, awaited, subjects = []) => {
      const members = note(observation).map(({ member }) => member);
      const isAbout = (condition: Condition, member: string): boolean =>
        members.some((one) => mentions(condition, one))
          ? mentions(condition, member)
          : subjects.includes(member) ||
            listGroups(condition).some((group) => group.includes(member) && group.every(hasExited));
      const member = members
        .filter(hasExited)
        .find((one) => observation.missing(awaited.filter((condition) => isAbout(condition, one))) !== null);
      return member === undefined ? null : createMessage("recovery/member-exited", { member });
    },
    findLostSuccessor: (observation, awaited) => {
      const stopped = note(observation).flatMap(({ member, state }) => (state === "stopped" ? member : []));
      const member = observation
        .listElections()
        .filter((group) => group.some((one) => awaited.some((condition) => mentions(condition, one))))
        .find((group) => group.every((one) => stopped.includes(one)))
        ?.find(hasExited);
      return member === undefined ? null : createMessage("recovery/member-exited", { member });
    },
    excuseIntendedStops: (observation, step, effect) => {
      const isStop = effect.kind === "run" && effect.controls !== undefined && effect.controls.act !== "start";
      const processes = note(observation);
      // A server can exit before it opens its port, and is then never seen in a role.
      if (effect.kind === "run" && effect.controls?.act === "start")
        for (const { member, state } of processes)
          if (state !== "stopped" && step.postconditions.some((one) => mentions(one, member)))
            stoppedSinceMs.set(member, null);
      for (const { member, node } of processes.filter(({ state }) => state === "stopped")) {
        const isAsPlanned = step.postconditions.some(
          (one) => mentions(one, member) && observation.missing([one]) === null,
        );
        if (isAsPlanned || (isStop && node === step.node)) stoppedSinceMs.delete(member);
      }
    },
  };
}

function mentions({ facts }: Condition, member: string): boolean {
  return Object.values(facts).includes(member);
}

/** A condition about a list of members, such as that one of them leads, can still be met while any of them runs. */
function listGroups({ facts }: Condition): readonly (readonly string[])[] {
  return Object.values(facts).map((value) => String(value).split(", "));
}
