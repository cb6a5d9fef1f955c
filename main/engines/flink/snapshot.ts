import { createMessage } from "../../../contract/i18n/message";
import type { Reading } from "../../remote/probe/probe";
import type { EngineMemory } from "../api/parts/reading";
import type { MemberProbeResults } from "../api/member";
import { classifyUnresponsiveMember } from "../shared/process/member-process";
import { isCrashLooping } from "../shared/process/process-liveness";
import { type Detail, getDetailValue } from "../shared/rest/details";
import { isSameAddress } from "./reading/election";
import { findOtherClusterReason } from "./model/identity";
import { determineStandaloneLeader, determineYarnLeader, selectElection } from "./model/leadership";
import { parseFlinkMemory, type FlinkMemory } from "./model/memory";
import type {
  ApplicationObserver,
  ClusterReport,
  FlinkMember,
  FlinkSnapshot,
  Job,
  JobManager,
  Leadership,
  TaskManager,
  TaskManagerRegistration,
  YarnStatus,
} from "./model/types";
import { updateOngoingStates } from "./model/ongoing";
import type { FlinkProbes } from "./reading/probes";
import { endJobsWithApplications, updateRememberedJobs } from "./model/remember-jobs";
import { buildRestLogin, type flinkSettings } from "./settings";
import { matchTaskManagers, type TaskManagerProcess } from "./model/task-managers";
import { selectCurrentApplication } from "./reading/yarn-application";

export type { FlinkSnapshot };

type Results = MemberProbeResults<typeof flinkSettings, FlinkProbes>;

export function buildFlinkSnapshot(results: readonly Results[]): FlinkSnapshot {
  const [candidates, observers] = [results.flatMap(buildJobManager), results.flatMap(buildObserver)];
  const election = selectElection([...candidates, ...observers].map((one) => one.election));
  const observer = selectObserver(observers);
  const yarn = observer && buildYarnStatus(observers, observer);
  const leadership =
    observer && yarn ? determineYarnLeader(yarn, observer) : determineStandaloneLeader(candidates, election);
  const jobManagers = candidates.map((one) => assignRole(one, leadership));
  const reader = observer ?? selectReader(jobManagers, leadership);
  const report = toReport(reader, leadership);
  const value = getDetailValue(report);
  const registered = value && getDetailValue(value.taskManagers);
  const taskManagers = matchTaskManagers(results.flatMap(buildTaskManagerProcess), registered, reader?.node ?? null);
  const byName = new Map([...jobManagers, ...taskManagers, ...observers].map((one) => [one.member, one]));
  const configurations = [...(reader?.kind === "jobmanager" ? [reader] : []), ...jobManagers].map((one) =>
    getReadingValue(one.configuration),
  );
  const configuration =
    (value && getDetailValue(value.configuration)) ?? configurations.find((one) => one !== null) ?? null;
  const nowMs = Math.max(
    0,
    ...results.flatMap(({ readings }) => Object.values(readings).map(({ evidence }) => evidence.takenAt)),
  );
  const version =
    (value && getDetailValue(value.version)) ?? (reader?.kind === "jobmanager" ? getReadingValue(reader.answer) : null);
  const memory = updateMemory(results, { report: value, yarn, version, configuration, nowMs });
  const settings = (reader ?? results[0])?.memberConfig.settings;
  return {
    deployment: { on: yarn === null ? "standalone" : "yarn", mode: getMode(settings?.mode) },
    members: results.flatMap(({ memberConfig }) => byName.get(memberConfig.member) ?? []),
    jobManagers,
    taskManagers,
    observers,
    yarn,
    highAvailability: configuration?.highAvailability ?? settings?.highAvailability ?? null,
    zooKeeperOutage: election?.kind === "value" && election.value.kind === "outage" ? election.value.outage : null,
    leadership,
    endpoint: reader &&
      value && { member: reader.member, node: reader.node, login: buildRestLogin(reader.memberConfig, value.address) },
    report,
    reportEvidence: (reader?.report ?? Object.values(results[0]?.readings ?? {})[0])?.evidence.id ?? "",
    configuration,
    version: memory.version,
    slots: registered && sumSlots(registered),
    rememberedJobs: memory.jobs,
    memory,
    nowMs,
  };
}

function getMode(setting: string | undefined): FlinkSnapshot["deployment"]["mode"] {
  return setting === "session" || setting === "application" ? setting : "unknown";
}

function getReadingValue<T>(reading: Reading<T> | undefined): T | null {
  return reading?.kind === "value" ? reading.value : null;
}

function buildMemberStatus({ memberConfig, reachability, readings }: Results) {
  return {
    memberConfig,
    member: memberConfig.member,
    node: memberConfig.node,
    reachability,
    readings,
    mounts: readings.mounts ?? null,
  };
}

function buildJobManager(results: Results): readonly JobManager[] {
  const { configuration, election = null, liveness, activity, serviceManager } = results.readings;
  const otherCluster = findOtherClusterReason(configuration);
  const discardIfForeign = <T>(reading: Reading<T> | undefined): Reading<T> | undefined =>
    reading && otherCluster ? { kind: "not-there", reason: otherCluster, evidence: reading.evidence } : reading;
  const [answer, report] = [discardIfForeign(results.readings.answer), discardIfForeign(results.readings.report)];
  if (!answer || !configuration || !report || !liveness || !activity || !serviceManager) return [];
  const signals = { liveness, activity, activityBefore: results.previous?.activity, receivers: [] };
  const memberState: JobManager["memberState"] =
    answer.kind === "value"
      ? { kind: answer.value === null ? "electing" : "running" }
      : classifyUnresponsiveMember("flink", results.memberConfig.member, answer.reason, signals);
  const keepsRestarting = isCrashLooping(results.previous?.liveness, liveness);
  const { recoveryFiles, storageSpace } = results.readings;
  const status = { memberState, answer, configuration, election, report, liveness, serviceManager, keepsRestarting };
  return [{ ...buildMemberStatus(results), kind: "jobmanager", recoveryFiles, storageSpace, ...status }];
}

function assignRole(jobManager: JobManager, leadership: Leadership): JobManager {
  if (jobManager.memberState.kind !== "running") return jobManager;
  if (leadership.kind === "unknown") {
    // The leader may be unreadable although this JobManager's host could read who it is.
    const [election, own] = [
      getReadingValue(jobManager.election ?? undefined),
      getReadingValue(jobManager.configuration),
    ];
    const isOther =
      election?.kind === "read" &&
      election.leader !== null &&
      own !== null &&
      !isSameAddress(election.leader, own.rpcAddress);
    return isOther ? { ...jobManager, memberState: { kind: "standby" } } : jobManager;
  }
  if (leadership.kind === "none") return { ...jobManager, memberState: { kind: "electing" } };
  const isLeader = leadership.kind === "known" && leadership.member === jobManager.member;
  return { ...jobManager, memberState: { kind: isLeader ? "leader" : "standby" } };
}

function buildTaskManagerProcess(results: Results): readonly TaskManagerProcess[] {
  const { liveness, serviceManager, addresses } = results.readings;
  if (!liveness || !serviceManager || !addresses) return [];
  return [
    {
      ...buildMemberStatus(results),
      kind: "taskmanager",
      liveness,
      serviceManager,
      keepsRestarting: isCrashLooping(results.previous?.liveness, liveness),
      addresses: getReadingValue(addresses) ?? [],
    },
  ];
}

function buildObserver(results: Results): readonly ApplicationObserver[] {
  const { applications, election = null, report } = results.readings;
  if (!applications || !report) return [];
  const memberState: ApplicationObserver["memberState"] =
    applications.kind === "value"
      ? { kind: "observing" }
      : applications.reason.code === "flink/resourcemanager-standby"
        ? { kind: "reserve" }
        : { kind: "unseen", reason: applications.reason };
  return [{ ...buildMemberStatus(results), kind: "application", memberState, applications, election, report }];
}

function selectObserver(observers: readonly ApplicationObserver[]): ApplicationObserver | null {
  const rank = ({ applications, report }: ApplicationObserver): number =>
    2 * Number(applications.kind === "value") + Number(report.kind === "value");
  return observers.toSorted((one, other) => rank(other) - rank(one))[0] ?? null;
}

function buildYarnStatus(observers: readonly ApplicationObserver[], selected: ApplicationObserver): YarnStatus {
  // If no ResourceManager is active, the failure of one explains more than the redirect of a standby.
  const { applications } =
    selected.applications.kind === "value"
      ? selected
      : (observers.find(({ memberState }) => memberState.kind === "unseen") ?? selected);
  return { applications, application: selectCurrentApplication(getReadingValue(applications) ?? []) };
}

/** Selects the leader. If the leader is unknown, any JobManager will do, because a standby passes requests on to the leader. */
function selectReader(jobManagers: readonly JobManager[], leadership: Leadership): JobManager | null {
  const leader = jobManagers.find(({ member }) => leadership.kind === "known" && member === leadership.member);
  return leader ?? jobManagers.find(({ report }) => report.kind === "value") ?? jobManagers[0] ?? null;
}

function toReport(reader: JobManager | ApplicationObserver | null, leadership: Leadership): Detail<ClusterReport> {
  if (leadership.kind === "none") return { kind: "missing", reason: createMessage("flink/no-leader") };
  const report = reader?.report;
  if (report?.kind === "value") return { kind: "value", value: report.value, takenAtMs: report.value.takenAtMs };
  if (leadership.kind === "unknown") return { kind: "missing", reason: leadership.reason };
  if (leadership.kind === "known" && report !== undefined) return { kind: "missing", reason: report.reason };
  return { kind: "missing", reason: createMessage("flink/leader-not-monitored") };
}

function sumSlots(registered: readonly TaskManagerRegistration[]): FlinkSnapshot["slots"] {
  return {
    total: registered.reduce((sum, { slots }) => sum + slots, 0),
    free: registered.reduce((sum, { freeSlots }) => sum + freeSlots, 0),
  };
}

/** The memories that this process built, which need no validation. */
const builtMemories = new WeakMap<object, FlinkMemory>();
/** A recovery's poll and a regular poll can finish out of order. A longer way back means that the clock was set back. */
const maxReorderingMs = 60_000;

const rememberedOptionPattern = /\.zookeeper\.path\.|^(?:heartbeat\.timeout|jobmanager\.scheduler|scheduler-mode)$/;

interface Observed {
  readonly configuration: FlinkSnapshot["configuration"];
  readonly report: ClusterReport | null;
  readonly yarn: YarnStatus | null;
  readonly version: string | null;
  readonly nowMs: number;
}

function updateMemory(
  results: readonly Results[],
  { report, yarn, version, configuration, nowMs }: Observed,
): FlinkMemory {
  const stored = results[0]?.memory;
  const before =
    (typeof stored === "object" && stored !== null ? builtMemories.get(stored) : undefined) ?? parseFlinkMemory(stored);
  const ageMs = before.listedAtMs - (report?.takenAtMs ?? 0);
  const fresh = ageMs > 0 && ageMs < maxReorderingMs ? null : report;
  const { id, state, finalStatus } = yarn?.application ?? {};
  const application =
    id === undefined || state === undefined || finalStatus === undefined
      ? before.application
      : { id, state, finalStatus };
  const isSession = results[0]?.memberConfig.settings.mode === "session";
  const earlier = endJobsWithApplications(before.jobs, getReadingValue(yarn?.applications) ?? [], nowMs, isSession);
  const dismissed = listDismissalCodes(results);
  const jobs = (fresh === null ? earlier : updateRememberedJobs(earlier, fresh, application?.id ?? null)).map(
    (job) => ({
      ...job,
      // Dismissing the end of a YARN application also dismisses the end of its jobs.
      isDismissed: dismissed.has(job.dismissalCode) || (job.applicationId !== null && dismissed.has(job.applicationId)),
    }),
  );
  const memory = {
    jobs,
    listedAtMs: fresh?.takenAtMs ?? before.listedAtMs,
    ongoing: fresh === null ? before.ongoing : updateOngoingStates(before.ongoing, fresh, jobs),
    version: version ?? before.version,
    options:
      configuration === null
        ? before.options
        : Object.fromEntries([...configuration.options].filter(([name]) => rememberedOptionPattern.test(name))),
    application,
  };
  builtMemories.set(memory, memory);
  return memory;
}

export function listDismissalCodes(members: readonly Pick<FlinkMember, "memberConfig">[]): ReadonlySet<string> {
  return new Set(members.flatMap(({ memberConfig }) => memberConfig.settings.dismissedJobs.match(/[^\s,]+/g) ?? []));
}

export function rememberFlinkCluster({ memory }: FlinkSnapshot): EngineMemory {
  const jobs = memory.jobs.map(({ dismissalCode, outcome, replacedBy, checkpoint, savepoint, lostState }) =>
    [
      dismissalCode,
      outcome,
      replacedBy,
      outcome === "active" ? checkpoint === null : checkpoint?.id,
      savepoint?.id,
      lostState?.id,
    ].join(),
  );
  return { value: memory, digest: [memory.application?.id, memory.application?.state, ...jobs.sort()].join(" ") };
}

/** Returns a JobManager's options, or the remembered ones if none responds. */
export function getLastKnownOptions({ configuration, memory }: FlinkSnapshot): ReadonlyMap<string, string> {
  return configuration?.options ?? new Map(Object.entries(memory.options));
}

export function findMember({ members }: FlinkSnapshot, member: string): FlinkMember | null {
  return members.find((one) => one.member === member) ?? null;
}

/** Returns the JobManager or TaskManager with this name. */
export function findProcessMember(snapshot: FlinkSnapshot, member: string): JobManager | TaskManager | null {
  const found = findMember(snapshot, member);
  return found?.kind === "application" ? null : found;
}

/** Lists the jobs that have not ended. The list is empty if the jobs could not be read. */
export function listActiveJobs({ report }: FlinkSnapshot): readonly Job[] {
  return getDetailValue(report)?.jobs.filter(({ hasEnded }) => !hasEnded) ?? [];
}

/** Returns the TaskManagers that the leader lists, or null if they could not be read. */
export function listRegistrations({ report }: FlinkSnapshot): readonly TaskManagerRegistration[] | null {
  return report.kind === "value" ? getDetailValue(report.value.taskManagers) : null;
}

/** Returns the name to show for an entry of the leader's list: the member's name if only one member can be meant. */
export function nameRegistration({ taskManagers }: FlinkSnapshot, entry: TaskManagerRegistration): string {
  const [first, second] = taskManagers.filter(({ registrations }) => registrations.includes(entry));
  return first?.registrations.length === 1 && second === undefined ? first.member : entry.id;
}
