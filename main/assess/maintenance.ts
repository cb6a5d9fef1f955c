import type { Finding, AffectedResource } from "../../contract/model/health";
import type { Maintenance } from "../../contract/model/maintenance";
import { doesHarm, leadsTo } from "../../contract/logic/consequences";
import { isServerFailure } from "../../contract/logic/findings";
import { refusesClients } from "../../contract/logic/service";
import { hasFindingTrait } from "../../contract/logic/traits";

/** The active maintenance windows by host. */
export type MaintenanceByHost = ReadonlyMap<string, Maintenance>;

/** Returns the maintenance windows that have not ended at `nowMs`. */
export function getActiveMaintenance(all: readonly Maintenance[], nowMs: number): MaintenanceByHost {
  return new Map(all.filter(({ untilMs }) => untilMs > nowMs).map((one) => [one.node, one]));
}

export interface MaintenanceSuppressionResult {
  readonly findings: readonly Finding[];
  readonly setAside: readonly Finding[];
}

export const inMaintenanceCode = "assess/InMaintenance";

/**
 * Work on a host makes it unreadable, stops its servers and lets them fall behind. A failed start, damaged data or a
 * filling disk is a fault even then, and so is whatever is confirmed about a shard, slot or file.
 */
function comesWithMaintenance(finding: Finding): boolean {
  const { level, kind, subject } = finding;
  if (level === "unknown") return true;
  if (level === "critical" || subject.kind === "object" || kind === "start-failure") return false;
  if (level === "watch" || isServerFailure(finding) || hasFindingTrait(finding, "run-effect")) return true;
  return !refusesClients(finding) && !leadsTo(finding, "data-lost now") && !doesHarm(finding, "eventually");
}

/** Sets aside what maintenance does to its hosts and their servers, and adds one finding for each window. */
export function suppressMaintenanceFindings(
  findings: readonly Finding[],
  maintained: MaintenanceByHost,
  getMemberNode: (member: string) => string | undefined,
): MaintenanceSuppressionResult {
  if (maintained.size === 0) return { findings, setAside: [] };
  const getSubjectHost = (subject: AffectedResource): string | undefined =>
    subject.kind === "cluster" ? undefined : subject.kind === "node" ? subject.node : getMemberNode(subject.member);
  const isSuppressed = (one: Finding): boolean =>
    maintained.has(getSubjectHost(one.subject) ?? "") && comesWithMaintenance(one);
  const setAside = findings.filter(isSuppressed);
  const maintenanceFindings = [...maintained.values()].map(({ node, untilMs, sinceMs, reason }): Finding => ({
    code: inMaintenanceCode,
    level: "watch",
    subject: { kind: "node", node },
    facts: { node, untilMs, reason, count: setAside.filter(({ subject }) => getSubjectHost(subject) === node).length },
    evidence: [],
    firstSeenAt: sinceMs,
    explainedBy: null,
  }));
  return { findings: [...findings.filter((one) => !isSuppressed(one)), ...maintenanceFindings], setAside };
}
