import { createMessage } from "../../../../contract/i18n/message";
import type { FailureImpact, FaultTolerance } from "../../../../contract/model/tolerance";
import { isMemberStateUnknown } from "../../shared/process/member-process";
import { formatLabels } from "./application-state";
import { getMasterGroup } from "../recovery/safety";
import { type RegisteredWorker, type SparkSnapshot, isDown, listDriversOn, listUnmonitoredMasters } from "../snapshot";
import { buildTolerance } from "../../shared/prediction/tolerance";
import { assessMasterLosses, countPossibleMasters } from "../../shared/prediction/masters";

/** Applications take every core that they are offered and run with fewer, so one worker is enough. */
export function assessSparkTolerance(snapshot: SparkSnapshot): readonly FaultTolerance[] {
  const { masters, workers } = snapshot;
  if (masters.length === 0) return [];
  const group = getMasterGroup(snapshot);
  const evidence = [...group.evidence];
  const masterCount = countPossibleMasters(masters, group, listUnmonitoredMasters(snapshot));
  const workerCount = workers?.filter(({ isServing }) => isServing).length ?? null;
  return [
    buildTolerance(createMessage("spark/tolerance.masters"), { has: masterCount, evidence }),
    buildTolerance(createMessage("spark/tolerance.workers"), { has: workerCount, evidence }),
  ];
}

export function assessSparkFailureImpact(
  snapshot: SparkSnapshot,
  ended: ReadonlySet<string>,
): readonly FailureImpact[] {
  const { members, masters, leader, workers } = snapshot;
  const ofMasters = assessMasterLosses("spark", masters, getMasterGroup(snapshot), { ended });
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
