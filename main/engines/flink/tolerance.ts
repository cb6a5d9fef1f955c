import { createMessage } from "../../../contract/i18n/message";
import type { FaultTolerance } from "../../../contract/model/tolerance";
import { listMembersInUnknownState } from "../shared/process/member-process";
import { countSpareServers } from "../shared/views/spare-capacity";
import type { FlinkSnapshot, TaskManager, TaskManagerRegistration } from "./model";
import { listRegistrations } from "./snapshot";
import { listReadyStandbys } from "./safety/candidates";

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
  const isUnknown =
    leadership.kind === "unknown" ||
    leadership.kind === "unmonitored" ||
    listMembersInUnknownState(jobManagers).length > 0;
  const has = leadership.kind === "known" ? 1 + listReadyStandbys(snapshot).length : 0;
  return {
    object: createMessage("flink/tolerance.jobManagers"),
    needs: 1,
    has: isUnknown ? null : has,
    tolerates: isUnknown ? null : has - 1,
    limitingDomain: null,
    evidence: jobManagers.map(({ answer }) => answer.evidence.id),
  };
}

function assessTaskManagers(snapshot: FlinkSnapshot): FaultTolerance {
  const { slots, taskManagers } = snapshot;
  const working = listMembersInUnknownState(taskManagers).length > 0 ? null : listWorkingTaskManagers(snapshot);
  const spare =
    working === null || slots === null
      ? null
      : countSpareServers(
          working.map((one) => one.slots),
          slots.total - slots.free,
        );
  return {
    object: createMessage("flink/tolerance.taskManagers"),
    needs: working === null || spare === null ? 1 : working.length - spare,
    has: working?.length ?? null,
    tolerates: spare,
    limitingDomain: null,
    evidence: [snapshot.reportEvidence],
  };
}

/** Without high availability, a second attempt would start without the jobs' state, so it does not count. */
function assessAttempts({ configuration, leadership, reportEvidence }: FlinkSnapshot): FaultTolerance {
  const attempts =
    configuration &&
    (configuration.highAvailability === "none" ? 1 : (configuration.yarnAttempts ?? defaultYarnAttempts));
  const has = leadership.kind === "none" ? 0 : attempts;
  return {
    object: createMessage("flink/tolerance.attempts"),
    needs: 1,
    has,
    tolerates: has === null ? null : has - 1,
    limitingDomain: null,
    evidence: [reportEvidence],
  };
}
