import { createMessage } from "../../../../contract/i18n/message";
import { formatNameList } from "../../../../contract/logic/verdicts";
import type { ConfirmedOrSuspectedProblem, DetectedProblem, FindingRule } from "../../api/rules";
import {
  createDaemonHealthRules,
  createIncompleteStatusRule,
  createUnmonitoredDaemonRule,
} from "../../shared/daemons/health";
import {
  createTwoActiveRule,
  detectNoActiveMaster,
  joinMemberNames,
  listActiveMasters,
} from "../../shared/daemons/masters";
import { splitCommaList } from "../../shared/hadoop/configuration";
import { createDisagreementRule } from "../../shared/health/member-rule";
import { findSpaceOfPath } from "../../shared/storage/space";
import { formatLabels, startupMs } from "../application-state";
import { getValue } from "../probes";
import { toLocalDirectory } from "../readings/configuration";
import { listRejectedOptions } from "../safety";
import { serviceNames } from "../settings";
import {
  type SparkMember,
  type SparkSnapshot,
  findRegistration,
  getUptimeMs,
  getWorkerTimeoutMs,
  isDown,
  listUnknownMasters,
  listUnmonitoredMasters,
} from "../snapshot";

const { each, hung, keepsRestarting, notRead } = createDaemonHealthRules<SparkSnapshot, SparkMember>(
  "spark",
  ({ members }) => members,
  ({ kind }) => serviceNames[kind],
);

/** Only the workers know all masters, so without a worker a lone standby may have an active peer. */
function findNoActiveMaster(snapshot: SparkSnapshot): readonly ConfirmedOrSuspectedProblem[] {
  const { masters, daemons } = snapshot;
  const problems = detectNoActiveMaster("spark", masters, () => listUnmonitoredMasters(snapshot));
  const isAlone = masters.length === 1 && !daemons.some(({ kind }) => kind === "worker");
  if (!isAlone || masters[0]?.memberState.kind !== "standby") return problems;
  const unconfirmedReason = createMessage("spark/lone-standby", { member: masters[0].member });
  return problems.map((problem) => ({ ...problem, unconfirmedReason }));
}

const masterRules: readonly FindingRule<SparkSnapshot>[] = [
  {
    code: "spark/NoActiveMaster",
    find: findNoActiveMaster,
  },
  {
    code: "spark/NoResourceManager",
    find: ({ members }: SparkSnapshot) => {
      const readers = members.filter(({ kind }) => kind === "yarn");
      // A lone standby has a peer that is not monitored.
      return detectNoActiveMaster("spark", readers, () =>
        readers.length === 1 && readers[0]?.memberState.kind === "standby" ? [serviceNames.yarn] : [],
      );
    },
  },
  createTwoActiveRule("spark/TwoActiveMasters", ({ members }) => listActiveMasters(members)),
  each("spark/MasterStuckInRecovery", (daemon, { recovering }) => {
    const forMs = recovering.find(({ master }) => master === daemon)?.forMs ?? 0;
    const [, amount, unit] =
      /^(\d+)(m|min|s|)$/.exec(daemon.configuration?.current["spark.deploy.recoveryTimeout"] ?? "") ?? [];
    const timeoutMs = Number(amount) * (unit?.startsWith("m") ? 60_000 : 1_000) || getWorkerTimeoutMs(daemon);
    return forMs > timeoutMs + startupMs ? { facts: { forMs } } : null;
  }),
  each("spark/NoZooKeeper", ({ readings, store }, { masters }) =>
    getValue(readings.store)?.kind === "outage"
      ? {
          facts: { servers: store?.zooKeepers ?? "" },
          level: masters.every((one) => isDown(one) || one.memberState.kind === "standby") ? "critical" : "degraded",
        }
      : null,
  ),
  each("spark/RecoveryNotConfigured", (one) =>
    one.kind === "master" && !isDown(one) && one.store?.mode === "NONE" ? {} : null,
  ),
];

/** A worker waits ten seconds for an executor to exit, and the list of processes can be a minute old. */
const executorExitMs = 120_000;

const workerRules: readonly FindingRule<SparkSnapshot>[] = [
  each("spark/NoWorker", (one, { leader, workers }) =>
    one === leader && workers?.every(({ isServing }) => !isServing) ? {} : null,
  ),
  each("spark/WorkerHeartbeatOld", (one, snapshot) => {
    const listed = findRegistration(snapshot, one.member);
    return listed?.isLate && listed.state === "ALIVE" && !isDown(one) ? { facts: { silentMs: listed.silentMs } } : null;
  }),
  each("spark/WorkerNotRegistered", (one, snapshot) => {
    const { leader, workers } = snapshot;
    if (one.kind !== "worker" || leader === null || workers === null || isDown(one)) return null;
    const state = findRegistration(snapshot, one.member)?.state;
    if (state === undefined ? one.answer.kind !== "value" : state !== "DEAD") return null;
    return { facts: { leader: leader.member }, level: getUptimeMs(one) < startupMs ? "watch" : "degraded" };
  }),
  each("spark/WorkerMiscounted", ({ member }, snapshot) => {
    const { usedCores = 0, cores = 0, usedBytes = 0, isServing = false } = findRegistration(snapshot, member) ?? {};
    return isServing && (usedCores < 0 || usedCores > cores || usedBytes < 0) ? { facts: { usedCores, cores } } : null;
  }),
  // An application that the master does not list at all may belong to another cluster on the same host.
  each("spark/ExecutorsOrphaned", ({ readings }, { leader }) => {
    const status = getValue(leader?.readings.master);
    const pids = (getValue(readings.executors) ?? [])
      .filter(
        ({ applicationId }) =>
          status && status.clockMs - (status.endedAtMs.get(applicationId) ?? Infinity) > executorExitMs,
      )
      .map(({ pid }) => pid);
    return pids.length === 0 ? null : { facts: { count: pids.length, pids: formatNameList(pids) } };
  }),
  each("spark/WorkerDecommissioned", ({ member }, snapshot) =>
    findRegistration(snapshot, member)?.state === "DECOMMISSIONED" ? {} : null,
  ),
  each("spark/WorkerLacksMaster", (one, snapshot) => {
    const masters = one.kind === "worker" ? joinMemberNames(listUnknownMasters(snapshot, one)) : "";
    return masters === "" ? null : { facts: { masters } };
  }),
];

/** Returns the fullest of a daemon's work, shuffle, event log and recovery directories. */
export function findFullestDirectory({ kind, readings, store, memberConfig: { settings } }: SparkMember) {
  const recovery = kind === "master" && store?.zooKeepers === "" ? store.directory : "";
  return [...splitCommaList(settings.workDirectories), kind === "worker" ? "" : settings.eventLogDirectory, recovery]
    .flatMap((url) => {
      const directory = toLocalDirectory(url);
      const space =
        directory === null ? null : findSpaceOfPath(getValue(readings.space) ?? [], settings.control, directory);
      return directory === null || space === null
        ? []
        : [{ directory, freeBytes: space.freeBytes, ratio: space.usedBytes / (space.usedBytes + space.freeBytes) }];
    })
    .sort((one, other) => other.ratio - one.ratio)[0];
}

export const clusterRules: readonly FindingRule<SparkSnapshot>[] = [
  ...masterRules,
  ...workerRules,
  each("spark/DaemonStopped", ({ kind, memberState }) =>
    memberState.kind === "stopped" && kind !== "yarn" ? { facts: { kind }, of: "liveness" } : null,
  ),
  hung,
  keepsRestarting,
  notRead,
  {
    code: "spark/DirectoryFilling",
    find: ({ daemons }: SparkSnapshot) =>
      daemons.flatMap((one): readonly DetectedProblem[] => {
        const {
          member,
          kind,
          readings: { space },
        } = one;
        const fullest = findFullestDirectory(one);
        if (!space || !fullest || fullest.ratio < 0.9) return [];
        return [
          {
            subject: { kind: "member", member },
            facts: { member, kind, ...fullest },
            evidence: [space.evidence.id],
            level: fullest.ratio >= 0.98 ? "degraded" : "watch",
          },
        ];
      }),
  },
  each("spark/HistoryEmpty", (one, { applications }) =>
    getValue(one.readings.hasHistory) === false &&
    getUptimeMs(one) > 300_000 &&
    applications.some(({ state, elapsedMs }) => state === "RUNNING" && elapsedMs > 300_000)
      ? { facts: { directory: one.memberConfig.settings.eventLogDirectory } }
      : null,
  ),
  each("spark/HistoryIncomplete", ({ readings, memberConfig }, { applications }) => {
    if (getValue(readings.hasHistory) !== true) return null;
    const unlisted = applications.filter(({ withoutLogMs }) => withoutLogMs >= 600_000);
    return unlisted.length === 0
      ? null
      : { facts: { applications: formatLabels(unlisted), directory: memberConfig.settings.eventLogDirectory } };
  }),
  each("spark/ConfigurationInvalid", (one) => {
    const [setting] = listRejectedOptions(one);
    return setting === undefined ? null : { facts: { setting } };
  }),
  createIncompleteStatusRule<SparkSnapshot, SparkMember>(
    "spark",
    ({ members }) => members,
    ({ configuration, store, readings, answer }) =>
      [
        configuration === null && readings.configuration,
        store?.mode === "ZOOKEEPER" && readings.store,
        answer.kind === "value" && readings.failed,
      ].map((one) => one || null),
  ),
  createUnmonitoredDaemonRule<SparkSnapshot>(
    "spark",
    (snapshot) => [
      ...listUnmonitoredMasters(snapshot).map((name) => ({ service: serviceNames.master, name })),
      ...(snapshot.workers ?? [])
        .filter(({ daemon }) => daemon === undefined)
        .map(({ host, webPort }) => ({ service: serviceNames.worker, name: `${host}:${webPort}` })),
    ],
    ({ daemons }) => daemons,
  ),
  // A history server reads the logs of older versions, and is often upgraded first.
  createDisagreementRule("spark/VersionsDiffer", ({ daemons }) =>
    daemons.flatMap(({ member, kind, version, answer }) =>
      version === null || kind === "history" ? [] : [{ member, says: version, evidence: answer.evidence.id }],
    ),
  ),
];
