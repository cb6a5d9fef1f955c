import type { Reachability } from "../../../../contract/model/health";
import type { Reading } from "../../../remote/probe/probe";
import {
  classifyUnresponsiveMember,
  type UnresponsiveMemberState,
  type ProcessLivenessSignals,
} from "../process/member-process";
import type { ProcessRunningState } from "../process/process-liveness";
import type { DaemonEngine } from "./messages";

/**
 * A daemon's current state. Only HA daemons (NameNodes, ResourceManagers and Spark masters) have roles; the others are either running
 * or not.
 */
export type DaemonState =
  | { readonly kind: "active" | "standby" | "observer" | "starting" | "running" }
  | UnresponsiveMemberState;

/** The status fields common to all daemons. */
export interface BaseDaemonStatus<Config> {
  readonly memberConfig: Config;
  readonly member: string;
  readonly node: string;
  readonly reachability: Reachability;
  readonly memberState: DaemonState;
  readonly liveness: Reading<ProcessRunningState>;
  /** The daemon's own status report. */
  readonly answer: Reading<unknown>;
  readonly keepsRestarting: boolean;
}

const roles = ["active", "standby", "observer"] as const;

/**
 * Classifies a daemon as active, standby, observer, starting, running or not serving. `state` is the HA role
 * that the daemon reports, or null if it reports none.
 */
export function getDaemonState(
  engine: DaemonEngine,
  member: string,
  reading: Reading<unknown>,
  state: string | null,
  livenessSignals: ProcessLivenessSignals,
): DaemonState {
  if (state !== null) return { kind: roles.find((role) => role === state) ?? "starting" };
  if (reading.kind === "value") return { kind: "running" };
  // A daemon that responds but has no metrics yet is still starting. The parser reports that as an unavailable value
  // (`not-there`) with a reason code from this engine.
  if (reading.kind === "not-there" && reading.reason.code.startsWith(`${engine}/`)) return { kind: "starting" };
  return classifyUnresponsiveMember(engine, member, reading.reason, livenessSignals);
}

/** Returns the HA role contained in a daemon's response, or null. */
export function readReportedRole(reading: Reading<unknown>): string | null {
  const value = reading.kind === "value" ? reading.value : null;
  return typeof value === "object" && value !== null && "state" in value ? String(value.state) : null;
}
