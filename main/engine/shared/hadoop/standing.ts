import type { Figure } from "../../../../contract/model/figure";
import type { Reachability } from "../../../../contract/model/health";
import type { Reading } from "../../../probe/probe";
import { known, missing } from "../figure-of";
import { notServing, type NotServing, type Witnesses } from "../member-process";
import type { Liveness } from "../process-liveness";
import type { HadoopEngine } from "./messages";

/**
 * A daemon's current state. Only HA daemons (NameNodes and ResourceManagers) have roles; the others are either running
 * or not.
 */
export type Standing = { readonly kind: "active" | "standby" | "observer" | "starting" | "running" } | NotServing;

/** The status fields common to all Hadoop daemons. */
export interface Daemon<Site> {
  readonly site: Site;
  readonly member: string;
  readonly node: string;
  readonly reachability: Reachability;
  readonly standing: Standing;
  readonly liveness: Reading<Liveness>;
  /** The daemon's own status report. */
  readonly answer: Reading<unknown>;
  readonly keepsRestarting: boolean;
}

const roles = ["active", "standby", "observer"] as const;

/** `state` is the HA role that the daemon reports, in Hadoop's spelling, or null if it reports none. */
export function daemonStanding(
  engine: HadoopEngine,
  member: string,
  answer: Reading<unknown>,
  state: string | null,
  witnesses: Witnesses,
): Standing {
  if (state !== null) return { kind: roles.find((role) => role === state) ?? "starting" };
  if (answer.kind === "value") return { kind: "running" };
  // The daemon responds but has no metrics yet.
  if (answer.kind === "not-there" && answer.reason.code.startsWith(`${engine}/`)) return { kind: "starting" };
  return notServing(engine, member, answer.reason, witnesses);
}

/** Returns the HA role contained in a daemon's response, or null. */
export function stateIn(answer: Reading<unknown>): string | null {
  const value = answer.kind === "value" ? answer.value : null;
  return typeof value === "object" && value !== null && "state" in value ? String(value.state) : null;
}

/** Returns the role to display for a member, or the reason why it is unknown. */
export function daemonRole(engine: HadoopEngine, { standing, answer, liveness }: Daemon<unknown>): Figure {
  switch (standing.kind) {
    case "active":
    case "standby":
    case "observer":
    case "starting":
    case "running":
      return known(`${engine}/role.${standing.kind}`, "text", answer.evidence.id);
    case "stopped":
    case "hung":
      return known(`${engine}/role.${standing.kind}`, "text", liveness.evidence.id);
    case "silent":
    case "refusing":
    case "unseen":
      return missing(standing.reason, answer.evidence.id);
  }
}
