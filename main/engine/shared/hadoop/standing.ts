import type { Figure } from "../../../../contract/model/figure";
import type { Reachability } from "../../../../contract/model/health";
import type { Reading } from "../../../probe/probe";
import { known, missing } from "../figure-of";
import { notServing, type NotServing, type Witnesses } from "../member-process";
import type { Liveness } from "../process-liveness";
import type { HadoopEngine } from "./messages";

/** What a daemon is now. Only those that take turns have roles; the others run or do not. */
export type Standing = { readonly kind: "active" | "standby" | "observer" | "starting" | "running" } | NotServing;

/** What is known of any daemon of Hadoop. */
export interface Daemon<Site> {
  readonly site: Site;
  readonly member: string;
  readonly node: string;
  readonly reachability: Reachability;
  readonly standing: Standing;
  readonly liveness: Reading<Liveness>;
  /** What it tells of its own work. */
  readonly answer: Reading<unknown>;
  readonly keepsRestarting: boolean;
}

const roles = ["active", "standby", "observer"] as const;

/** `state`: the role it gives itself, in Hadoop's own words; null where it tells none. */
export function daemonStanding(
  engine: HadoopEngine,
  member: string,
  answer: Reading<unknown>,
  state: string | null,
  witnesses: Witnesses,
): Standing {
  if (state !== null) return { kind: roles.find((role) => role === state) ?? "starting" };
  if (answer.kind === "value") return { kind: "running" };
  // It answers, and tells of nothing yet.
  if (answer.kind === "not-there" && answer.reason.code.startsWith(`${engine}/`)) return { kind: "starting" };
  return notServing(engine, member, answer.reason, witnesses);
}

/** The role that stands in an answer. */
export function stateIn(answer: Reading<unknown>): string | null {
  const value = answer.kind === "value" ? answer.value : null;
  return typeof value === "object" && value !== null && "state" in value ? String(value.state) : null;
}

/** What a member is shown as; of one that cannot be told why not. */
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
