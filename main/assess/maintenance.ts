import type { Finding, Subject } from "../../contract/model/health";
import type { Maintenance } from "../../contract/model/maintenance";

/** The active maintenance windows by host. */
export type InMaintenance = ReadonlyMap<string, Maintenance>;

/** Returns the maintenance windows that have not ended at `nowMs`. */
export function maintainedAt(all: readonly Maintenance[], nowMs: number): InMaintenance {
  return new Map(all.filter(({ untilMs }) => untilMs > nowMs).map((one) => [one.node, one]));
}

export interface PutAside {
  readonly findings: readonly Finding[];
  readonly setAside: readonly Finding[];
}

/**
 * Suppresses findings about hosts in maintenance and their servers, and adds one finding per such host. Critical
 * findings and confirmed findings about shards, slots or files are not suppressed, because they affect clients
 * regardless of maintenance.
 */
export function putAside(
  findings: readonly Finding[],
  maintained: InMaintenance,
  nodeOf: (member: string) => string | undefined,
): PutAside {
  if (maintained.size === 0) return { findings, setAside: [] };
  const hostOf = (subject: Subject): string | undefined =>
    subject.kind === "cluster" ? undefined : subject.kind === "node" ? subject.node : nodeOf(subject.member);
  const isAside = ({ subject, level }: Finding): boolean =>
    maintained.has(hostOf(subject) ?? "") &&
    (level === "unknown" || (level !== "critical" && subject.kind !== "object"));
  const setAside = findings.filter(isAside);
  const told = [...maintained.values()].map(({ node, untilMs, sinceMs, reason }): Finding => ({
    code: "assess/InMaintenance",
    level: "watch",
    subject: { kind: "node", node },
    facts: { node, untilMs, reason, count: setAside.filter(({ subject }) => hostOf(subject) === node).length },
    evidence: [],
    firstSeenAt: sinceMs,
    explainedBy: null,
  }));
  return { findings: [...findings.filter((one) => !isAside(one)), ...told], setAside };
}
