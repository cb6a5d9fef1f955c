import { setTimeout as pause } from "node:timers/promises";
import { dataLostCode } from "../../../contract/logic/findings";
import type { RunRecord } from "../../../contract/model/recovery";
import type { LabConsole } from "../../lab/console";
import type { DrillTarget } from "../drill-target";
import { describeRun } from "../evidence";
import { followAdviceFor, healCluster } from "../heal";
import { listFailures, type RoundOutcome } from "../kind";
import { addCluster, allowAutomaticRecoveries, installCanary, installStartCheck, listProblems } from "../operator";
import type { RoundOptions } from "../options";
import { readStoredIds, waitForLeader } from "../reader";
import type { Stage } from "../stage";
import { requireWrite } from "../writer";
import { analyzeWrites, type WriteAnalysis } from "../writes";
import { drillFaults, type FaultContext } from "./faults";
import type { PowerController } from "./power-controller";
import { describeTimeline } from "./timeline";

export interface DrawnFault {
  readonly name: string;
  /** A number from 0 to 1. */
  readonly chance: number;
}

interface Scene {
  readonly stage: Stage;
  readonly target: DrillTarget;
  readonly options: RoundOptions;
  readonly power: PowerController | null;
}

interface Measurement extends WriteAnalysis {
  readonly fault: string;
  readonly hasStartCheck: boolean;
  /** False if another server took over than the overview page had predicted. */
  readonly wasForetold: boolean;
  /** The time from the fault to the first notification that the cluster is or may be critical. */
  readonly alarmMs: number | null;
  readonly runs: readonly RunRecord[];
  readonly timeline: string;
  /** The problems that the suggested actions did not end. */
  readonly left: readonly string[];
}

const patienceMs = 90_000;
const pollIntervalMs = 5_000;

/** Each round has a new Evenkeel, because one would reach its daily limit of automatic recoveries. */
export async function playFault(scene: Scene, { name, chance }: DrawnFault): Promise<RoundOutcome> {
  const { stage, target, options } = scene;
  const { lab } = stage;
  const evenkeel = stage.openConsole();
  const hasStartCheck = await setUpEvenkeel(scene, evenkeel);
  const { clusterId, ifGone } = await evenkeel.until((seen) => listProblems(seen).length === 0);
  const writer = stage.startWriter(target);
  await requireWrite(writer, patienceMs);
  const leader = await waitForLeader(lab, target);
  const [other, ...more] = (target.unitHosts ?? target.hosts).filter((host) => host !== leader);
  const context: FaultContext = { ...options, lab, unit: target.unit, leader, others: [other, ...more], chance };

  // A fault that always came just after a poll would show only the longest wait for the next one.
  await pause(1_000 + chance * pollIntervalMs);
  const { begin, end, lastsMs = options.lastsMs } = drillFaults[name];
  const faultAtMs = performance.now();
  await begin(context);
  await (options.automatic === "off" ? followAdviceFor(stage, evenkeel, lastsMs) : pause(lastsMs));
  await end?.(context);
  const left = await healCluster(stage, evenkeel, writer);
  await writer.stop();

  const storedIds = await readStoredIds(lab, target, writer.writes[writer.writes.length - 1].host);
  // Where every server takes writes, a write on another host says nothing about the leader.
  const writes = target.forwardsWrites ? writer.writes.map((one) => ({ ...one, host: leader })) : writer.writes;
  const seen = analyzeWrites(writes, storedIds);
  const prediction = JSON.stringify(ifGone.filter(({ member }) => member.startsWith(leader)));
  const alarm = evenkeel.alarms.find(({ kind, atMs }) => kind === "critical" && atMs > faultAtMs);
  const runs = await evenkeel.ask("recovery:runs", { clusterId });
  const { records } = await evenkeel.ask("automatic:read", { clusterId });
  return judgeMeasurement({
    ...{ ...seen, fault: name, hasStartCheck, runs, left },
    wasForetold: seen.successor === null || prediction.includes(seen.successor),
    alarmMs: alarm === undefined ? null : alarm.atMs - faultAtMs,
    timeline: describeTimeline(records, runs, performance.timeOrigin + faultAtMs),
  });
}

/** Returns whether the start check is installed. */
async function setUpEvenkeel({ stage, target, options, power }: Scene, evenkeel: LabConsole): Promise<boolean> {
  // Discovery finds only the servers that run, and the last round may have left a unit stopped or failed.
  for (const host of target.unitHosts ?? target.hosts) await stage.lab.faults.revive(host, target.unit);
  const clusterId = await addCluster(evenkeel, target);
  await power?.configureFencing(evenkeel, clusterId);
  const hasStartCheck = options.wantsStartCheck && (await installStartCheck(evenkeel));
  if (options.hasCanary) await installCanary(evenkeel, clusterId);
  await allowAutomaticRecoveries(evenkeel, clusterId, options.automatic, options.noticeSeconds);
  return hasStartCheck;
}

function judgeMeasurement(measured: Measurement): RoundOutcome {
  const { fault, hasStartCheck, hadTwoLeaders, lostAtEnd, lostOtherwise, outageMs, alarmMs, runs, left } = measured;
  // Without the start check, a replaced leader takes writes from its next boot until it is fenced, as the plan warns.
  const wasWarned = !hasStartCheck && runs.some(({ deferredFences }) => deferredFences !== undefined);
  const alarm = alarmMs === null ? "no alarm" : `alarm after ${Math.round(alarmMs)} ms`;
  // An engine's own failover can lose the leader's last writes, and Evenkeel is right to keep reporting that loss.
  // After a failover by Evenkeel, the reported loss must match the run's count, which `healCluster` checks.
  const hasEngineLostWrites = lostAtEnd > 0 && runs.every(({ handover }) => handover === undefined);
  const unhealed = left.filter((problem) => !(hasEngineLostWrites && problem.endsWith(dataLostCode)));
  return {
    failures: [
      ...listFailures({
        "two servers acknowledged writes": hadTwoLeaders && !wasWarned,
        "writes were lost that no failover explains": lostOtherwise > 0,
      }),
      ...unhealed.map((problem) => `not healed: ${problem}`),
    ],
    counts: {
      "rounds with two leaders": Number(hadTwoLeaders),
      "successors not predicted": Number(!measured.wasForetold),
      "writes lost at the end of a leader": lostAtEnd,
      "writes lost otherwise": lostOtherwise,
    },
    timesMs: {
      [`${fault}: without writes`]: outageMs,
      ...(alarmMs !== null && { [`${fault}: to the alarm`]: alarmMs }),
    },
    remarks: [
      `${Math.round(outageMs)} ms without writes, ${alarm}`,
      measured.timeline,
      ...runs.map(describeRun),
    ].filter(Boolean),
    isClusterBroken: left.length > 0,
  };
}
