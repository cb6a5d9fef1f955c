import { createMessage } from "../../../../contract/i18n/message";
import type { FaultTolerance } from "../../../../contract/model/tolerance";
import { listMembersInUnknownState } from "../../shared/process/member-process";
import type { FlinkSnapshot, TaskManager, TaskManagerRegistration } from "./types";
import { listRegistrations } from "../snapshot";
import { listReadyStandbys } from "../recovery/safety/candidates";
import { buildCapacityTolerance, buildTolerance, countPossibleLeaders } from "../../shared/prediction/tolerance";

/** With high availability and no value of its own, Flink asks YARN for two attempts. */
const defaultYarnAttempts = 2;

export function assessFlinkFaultTolerance(snapshot: FlinkSnapshot): readonly FaultTolerance[] {
  return snapshot.deployment.on === "yarn"
    ? [assessAttempts(snapshot)]
    : [assessJobManagers(snapshot), assessTaskManagers(snapshot)];
}

/** Lists the registered TaskManagers without those whose process is known to be stopped or suspended. */
export function listWorkingTaskManagers(snapshot: FlinkSnapshot): readonly TaskManagerRegistration[] | null {
  const registered = listRegistrations(snapshot);
  if (registered === null) return null;
  const working = new Set(registered);
  const isDown = ({ memberState: { kind } }: TaskManager): boolean => kind === "stopped" || kind === "hung";
  const alive = snapshot.taskManagers.filter((one) => !isDown(one));
  for (const { registrations } of snapshot.taskManagers.filter(isDown)) {
    const aliveCount = alive.filter((one) => one.registrations.some((entry) => registrations.includes(entry))).length;
    for (const entry of registrations.slice(aliveCount)) working.delete(entry);
  }
  return [...working];
}

function assessJobManagers(snapshot: FlinkSnapshot): FaultTolerance {
  const { jobManagers, leadership } = snapshot;
  const hasUnread = listMembersInUnknownState(jobManagers).length > 0;
  const has = countPossibleLeaders({
    leaderCount: leadership.kind === "known" ? 1 : 0,
    mayMissLeader: leadership.kind !== "none" || hasUnread,
    successorCount: listReadyStandbys(snapshot).length,
    mayMissSuccessor: hasUnread,
  });
  const evidence = jobManagers.map(({ answer }) => answer.evidence.id);
  return buildTolerance(createMessage("flink/tolerance.jobManagers"), { has, evidence });
}

function assessTaskManagers(snapshot: FlinkSnapshot): FaultTolerance {
  const { slots, taskManagers, reportEvidence } = snapshot;
  const working = listMembersInUnknownState(taskManagers).length > 0 ? null : listWorkingTaskManagers(snapshot);
  const usage = working && slots && { capacities: working.map((one) => one.slots), used: slots.total - slots.free };
  return buildCapacityTolerance(createMessage("flink/tolerance.taskManagers"), usage, [reportEvidence]);
}

/** Without high availability, a second attempt would start without the jobs' state, so it does not count. */
function assessAttempts({ configuration, leadership, reportEvidence }: FlinkSnapshot): FaultTolerance {
  const attempts =
    configuration &&
    (configuration.highAvailability === "none" ? 1 : (configuration.yarnAttempts ?? defaultYarnAttempts));
  const has = leadership.kind === "none" ? 0 : attempts;
  return buildTolerance(createMessage("flink/tolerance.attempts"), { has, evidence: [reportEvidence] });
}
