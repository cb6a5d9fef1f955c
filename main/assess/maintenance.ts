import type { Finding, Subject } from "../../contract/model/health";
import type { Maintenance } from "../../contract/model/maintenance";

/** By host, where somebody works now. */
export type InMaintenance = ReadonlyMap<string, Maintenance>;

/** Pure. Only what lasts at this moment, by the desktop's clock. */
export function maintainedAt(all: readonly Maintenance[], nowMs: number): InMaintenance {
  return new Map(all.filter(({ untilMs }) => untilMs > nowMs).map((one) => [one.node, one]));
}

export interface PutAside {
  readonly findings: readonly Finding[];
  readonly setAside: readonly Finding[];
}

/**
 * Pure. What is found of hosts in maintenance, and of their servers, is put aside, and each such host is told of in one finding. What is critical
 * stays, and what is found of the shards, slots or files that such a server has: that somebody works on a host serves no client.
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
