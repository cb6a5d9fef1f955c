import { createMessage } from "../../../contract/i18n/message";
import type { Reading } from "../../remote/probe/probe";
import type { EngineMemory } from "../api/parts/reading";
import type { MemberProbeResults } from "../api/member";
import type { ServiceManagerState } from "../shared/control/service-manager";
import type { BaseDaemonStatus, DaemonState } from "../shared/daemons/daemon-state";
import { parseAddress, splitCommaList } from "../shared/hadoop/configuration";
import { createStateTimers, type StateTimers } from "../shared/health/state-timers";
import { isLoopback } from "../shared/network/loopback";
import { classifyUnresponsiveMember, isMemberStateUnknown } from "../shared/process/member-process";
import { isCrashLooping } from "../shared/process/process-liveness";
import { getValue, type HiveProbes, type HiveReadings } from "./reading/probes";
import type { Compaction } from "./reading/parsers";
import { getDaemonKind, type DaemonKind, type HiveMemberConfig, type hiveSettings } from "./settings";

/** A daemon is `starting` while its process runs and its port is closed. */
export interface Daemon extends BaseDaemonStatus<HiveMemberConfig> {
  readonly kind: DaemonKind;
  readonly readings: HiveReadings;
  readonly serviceManager: Reading<ServiceManagerState>;
  /** Why its requests fail. The error is empty if they time out. */
  readonly failure: { readonly error: string } | null;
  /** A process whose age is unknown gets no allowance for starting. */
  readonly uptimeMs: number;
  /** Null if it does not register in ZooKeeper, or the list could not be read. */
  readonly isRegistered: boolean | null;
}

export interface TimedCompaction extends Compaction {
  readonly ageMs: number;
}

export interface HiveSnapshot {
  readonly daemons: readonly Daemon[];
  /** All metastores share one queue, so it is taken from the first that has told it. */
  readonly compactions: {
    readonly from: Daemon;
    readonly evidence: string;
    readonly last: readonly TimedCompaction[];
  } | null;
  readonly memory: EngineMemory;
}

type Polled = MemberProbeResults<typeof hiveSettings, HiveProbes>;

export function buildHiveSnapshot(all: readonly Polled[]): HiveSnapshot {
  const nowMs = Math.max(0, ...all.map(({ readings }) => readings.liveness.evidence.takenAt));
  const timers = createStateTimers(all[0]?.memory, nowMs);
  const daemons = all.map((one) => buildDaemon(one, timers));
  return { daemons, compactions: timeCompactions(daemons, timers), memory: { value: timers.save(), digest: "" } };
}

function buildDaemon(polled: Polled, timers: StateTimers): Daemon {
  const { memberConfig, reachability, readings, previous } = polled;
  const { member, node } = memberConfig;
  const { liveness, serviceManager, request, sockets, registry } = readings;
  const [process, election] = [getValue(liveness), getValue(registry)];
  const memberState = classifyDaemon(polled);
  const own = { memberConfig, member, node };
  return {
    ...{ ...own, reachability, readings, liveness, serviceManager, memberState },
    kind: getDaemonKind(memberConfig),
    answer: request ?? sockets,
    failure: findFailure(polled, memberState, timers),
    keepsRestarting: isCrashLooping(previous?.liveness, liveness),
    uptimeMs: (process?.kind === "running" ? process.ageMs : null) ?? Infinity,
    isRegistered: election?.kind === "read" ? election.value.some((address) => isAddressOf(own, address, node)) : null,
  };
}

/** The probes of one poll start within this time. */
const samePollMs = 2_000;

/** A reading is kept for some polls, and may therefore come from a process that has ended since. */
function isOutdated({ readings: { liveness } }: Polled, reading: Reading<unknown>): boolean {
  const process = getValue(liveness);
  const ageMs = liveness.evidence.takenAt - reading.evidence.takenAt - samePollMs;
  if (process === null || ageMs <= 0) return false;
  return process.kind === "not-running" || ageMs > (process.ageMs ?? Infinity);
}

function classifyDaemon(polled: Polled): DaemonState {
  const { memberConfig, readings, previous } = polled;
  const { liveness, activity, request, sockets } = readings;
  const [answer, process] = [request ?? sockets, getValue(liveness)];
  const isAlive = process?.kind === "running" && !process.isStopped;
  if (
    liveness.kind !== "value" &&
    (request === undefined || request.evidence.takenAt < liveness.evidence.takenAt - samePollMs)
  )
    return { kind: "unseen", reason: liveness.reason };
  if (process?.kind === "not-running" && (request === undefined || isOutdated(polled, request)))
    return { kind: "stopped" };
  if (isAlive && (isOutdated(polled, answer) || isPortClosed(readings))) return { kind: "starting" };
  if (answer.kind === "value")
    return { kind: /inactive HS2 instance/.test(getValue(request)?.error ?? "") ? "standby" : "running" };
  const signals = { liveness, activity, activityBefore: previous?.activity, receivers: [] };
  return classifyUnresponsiveMember("hive", memberConfig.member, answer.reason, signals);
}

function isPortClosed({ request, sockets }: HiveReadings): boolean {
  if (request === undefined) return getValue(sockets)?.isListening === false;
  return request.kind === "failed" && request.reason.code === "ssh/dial-refused";
}

/** A metastore without its database keeps trying for minutes before it reports an error. */
function findFailure(polled: Polled, { kind }: DaemonState, timers: StateTimers): Daemon["failure"] {
  const { readings, previous, memberConfig } = polled;
  const error = getValue(readings.request)?.error;
  if (kind === "running") return error == null ? null : { error };
  if (kind !== "silent" || !hasTimedOut(readings.request)) return null;
  // `previous` has the last reading with a value, unless there was none.
  const isRepeated = timers.measureMs(`timeout ${memberConfig.member}`) > 0 || hasTimedOut(previous?.request);
  return isRepeated ? { error: "" } : null;
}

function hasTimedOut(reading: Reading<unknown> | undefined): boolean {
  return reading?.kind === "failed" && reading.reason.code === "wire/silent";
}

function timeCompactions(daemons: readonly Daemon[], timers: StateTimers): HiveSnapshot["compactions"] {
  const from = daemons.find(({ readings }) => readings.compactions?.kind === "value");
  const reading = from?.readings.compactions;
  if (from === undefined || reading?.kind !== "value") return null;
  const { id, takenAt } = reading.evidence;
  const last = reading.value.map((one) => {
    if (one.sinceMs !== null) return { ...one, ageMs: takenAt - one.sinceMs };
    return { ...one, ageMs: one.state === "initiated" ? timers.measureMs(`queued ${one.table}`) : 0 };
  });
  return { from, evidence: id, last };
}

/** Returns true if `address`, as the host `seenFrom` uses it, leads to the daemon. */
export function isAddressOf(
  { node, memberConfig }: Pick<Daemon, "node" | "memberConfig">,
  address: string,
  seenFrom: string,
): boolean {
  const { host, port } = parseAddress(address.toLowerCase(), 0);
  const { hostNames, port: ownPort } = memberConfig.settings;
  if (port !== ownPort) return false;
  return isLoopback(host) || host === "0.0.0.0"
    ? node === seenFrom
    : [node, ...splitCommaList(hostNames)].includes(host);
}

export function findDaemon({ daemons }: HiveSnapshot, name: string): Daemon | null {
  return daemons.find(({ member }) => member === name) ?? null;
}

export function listOfKind({ daemons }: HiveSnapshot, kind: DaemonKind): readonly Daemon[] {
  return daemons.filter((one) => one.kind === kind);
}

/** A passive HiveServer2 counts, because it takes over. */
export function isServing({ memberState: { kind }, failure }: Daemon): boolean {
  return (kind === "running" || kind === "standby") && failure === null;
}

export function isUnread({ memberState, failure }: Daemon): boolean {
  return isMemberStateUnknown(memberState) && failure === null;
}

/** Says why a daemon is not in service, or returns null. */
export function checkInService(daemon: Daemon) {
  const { member, isRegistered, readings } = daemon;
  if (!isServing(daemon)) return createMessage("hive/not-serving", { member });
  return readings.registry === undefined || isRegistered === true
    ? null
    : createMessage("hive/not-registered", { member });
}

/** `attempted`, which Hive 4 calls `did not initiate`, follows repeated failures. */
export const isFailed = ({ state }: TimedCompaction): boolean => /^(?:failed|attempted|did not initiate)$/.test(state);
