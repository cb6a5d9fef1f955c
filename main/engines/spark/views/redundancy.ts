import { type MessageCode, createMessage } from "../../../../contract/i18n/message";
import type { FailureImpact, FaultTolerance } from "../../../../contract/model/tolerance";
import { isMemberStateUnknown } from "../../shared/process/member-process";
import { assessFailoverImpact } from "../../shared/safety/failover-impact";
import { listSuccessors, mayMissSuccessor } from "../../shared/safety/takeover";
import { formatLabels } from "../application-state";
import { getMasterGroup } from "../safety";
import { type RegisteredWorker, type SparkSnapshot, isDown, listDriversOn } from "../snapshot";

/** Applications take every core that they are offered and run with fewer, so one worker is enough. */
export function assessSparkTolerance(snapshot: SparkSnapshot): readonly FaultTolerance[] {
  const { masters, leader, workers } = snapshot;
  if (masters.length === 0) return [];
  const group = getMasterGroup(snapshot);
  const count = (code: MessageCode, has: number | null): FaultTolerance => ({
    object: createMessage(code),
    needs: 1,
    has,
    tolerates: has === null ? null : has - 1,
    limitingDomain: null,
    evidence: [...group.evidence],
  });
  return [
    count(
      "spark/tolerance.masters",
      mayMissSuccessor(group) ? null : leader === null ? 0 : 1 + listSuccessors(group).length,
    ),
    count("spark/tolerance.workers", workers?.filter(({ isServing }) => isServing).length ?? null),
  ];
}

export function assessSparkFailureImpact(
  snapshot: SparkSnapshot,
  ended: ReadonlySet<string>,
): readonly FailureImpact[] {
  const { members, masters, leader, workers } = snapshot;
  const group = getMasterGroup(snapshot);
  const ofMasters =
    group.leader === null
      ? []
      : assessFailoverImpact("spark", {
          leader: group.leader,
          copies: masters.filter(({ memberState }) => memberState.kind === "standby").map(({ member }) => member),
          candidates: listSuccessors(group).filter((member) => !ended.has(member)),
          mayMiss: mayMissSuccessor(group),
        });
  const ofOthers = members
    .filter((one) => one.kind !== "master" && !isDown(one) && !isMemberStateUnknown(one.memberState))
    .flatMap(({ member, kind }): readonly FailureImpact[] => {
      const isLastReader =
        kind === "yarn" &&
        !members.some((one) => one.kind === "yarn" && one.member !== member && !isDown(one) && !ended.has(one.member));
      if (kind !== "worker")
        return [
          {
            member,
            level: isLastReader ? "critical" : "ok",
            outcome: createMessage(kind === "yarn" ? "spark/gone.reader" : "spark/gone.history"),
          },
        ];
      return leader === null || workers === null
        ? []
        : [
            {
              member,
              ...assessWorkerLoss(
                snapshot,
                member,
                workers.filter((one) => one.isServing && one.member !== member && !ended.has(one.member)),
              ),
            },
          ];
    });
  return [...ofMasters, ...ofOthers];
}

function assessWorkerLoss(
  snapshot: SparkSnapshot,
  member: string,
  others: readonly RegisteredWorker[],
): Omit<FailureImpact, "member"> {
  if (others.length === 0) return { level: "critical", outcome: createMessage("spark/gone.last-worker") };
  const drivers = listDriversOn(snapshot, member);
  if (drivers.length > 0)
    return { level: "critical", outcome: createMessage("spark/gone.drivers", { drivers: formatLabels(drivers) }) };
  const largestBytes = Math.max(...others.map(({ memoryBytes }) => memoryBytes));
  const stranded = snapshot.applications.filter(
    ({ cores, neededBytes = 0 }) => cores !== 0 && neededBytes > largestBytes,
  );
  return stranded.length > 0
    ? { level: "critical", outcome: createMessage("spark/gone.no-fit", { applications: formatLabels(stranded) }) }
    : { level: "ok", outcome: createMessage("spark/gone.worker") };
}
