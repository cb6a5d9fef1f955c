// The findings about the workers.
import { formatNameList } from "../../../../contract/logic/verdicts";
import type { FindingGroup } from "../../api/findings";
import { joinMemberNames } from "../../shared/daemons/masters";
import { startupMs } from "../model/application-state";
import { checkLeaderAddress, checkWorkersRun, workerChecks } from "./diagnostics";
import { getValue } from "../reading/probes";
import { findRegistration, isDown, getUptimeMs, listUnknownMasters, type SparkSnapshot } from "../snapshot";
import { each } from "./common";

/** A worker waits ten seconds for an executor to exit, and the list of processes can be a minute old. */
const executorExitMs = 120_000;

export const workerFindings = {
  "spark/NoWorker": {
    level: "critical",
    traits: ["interruption"],
    consequences: ["clients-refused now"],
    explains: ["spark/ApplicationWaits", "spark/WorkerNotRegistered", "spark/WorkerHeartbeatOld"],
    checks: [checkLeaderAddress, checkWorkersRun],
    find: each((one, { leader, workers }) =>
      one === leader && workers?.every(({ isServing }) => !isServing) ? {} : null,
    ),
  },
  "spark/WorkerHeartbeatOld": {
    level: "degraded",
    traits: ["run-effect"],
    consequences: [],
    checks: workerChecks,
    find: each((one, snapshot) => {
      const listed = findRegistration(snapshot, one.member);
      return listed?.isLate && listed.state === "ALIVE" && !isDown(one)
        ? { facts: { silentMs: listed.silentMs } }
        : null;
    }),
  },
  "spark/WorkerNotRegistered": {
    level: "degraded",
    kind: "data",
    traits: ["run-effect"],
    consequences: [],
    checks: workerChecks,
    find: each((one, snapshot) => {
      const { leader, workers } = snapshot;
      if (one.kind !== "worker" || leader === null || workers === null || isDown(one)) return null;
      const state = findRegistration(snapshot, one.member)?.state;
      if (state === undefined ? one.answer.kind !== "value" : state !== "DEAD") return null;
      return { facts: { leader: leader.member }, level: getUptimeMs(one) < startupMs ? "watch" : "degraded" };
    }),
  },
  "spark/WorkerMiscounted": {
    level: "watch",
    kind: "data",
    consequences: [],
    find: each(({ member }, snapshot) => {
      const { usedCores = 0, cores = 0, usedBytes = 0, isServing = false } = findRegistration(snapshot, member) ?? {};
      return isServing && (usedCores < 0 || usedCores > cores || usedBytes < 0)
        ? { facts: { usedCores, cores } }
        : null;
    }),
  },
  // An application that the master does not list at all may belong to another cluster on the same host.
  "spark/ExecutorsOrphaned": {
    level: "watch",
    consequences: [],
    find: each(({ readings }, { leader }) => {
      const status = getValue(leader?.readings.master);
      const pids = (getValue(readings.executors) ?? [])
        .filter(
          ({ applicationId }) =>
            status && status.clockMs - (status.endedAtMs.get(applicationId) ?? Infinity) > executorExitMs,
        )
        .map(({ pid }) => pid);
      return pids.length === 0 ? null : { facts: { count: pids.length, pids: formatNameList(pids) } };
    }),
  },
  "spark/WorkerDecommissioned": {
    level: "watch",
    traits: ["run-effect"],
    consequences: [],
    find: each(({ member }, snapshot) => (findRegistration(snapshot, member)?.state === "DECOMMISSIONED" ? {} : null)),
  },
  "spark/WorkerLacksMaster": {
    level: "watch",
    kind: "data",
    consequences: ["start-fails on-leader-change"],
    find: each((one, snapshot) => {
      const masters = one.kind === "worker" ? joinMemberNames(listUnknownMasters(snapshot, one)) : "";
      return masters === "" ? null : { facts: { masters } };
    }),
  },
} satisfies FindingGroup<"spark", SparkSnapshot>;
