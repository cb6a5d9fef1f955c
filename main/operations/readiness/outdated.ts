// A result of readiness holds only while the servers are as it saw them.
import { identifyFinding } from "../../../contract/logic/findings";
import type { Assessment } from "../../../contract/model/assessment";
import type { StoredResult } from "./store";

/** Gives each server's role, and the faults that are graver than a warning. A figure that moves changes nothing. */
export function describeServers({ members, findings }: Assessment): string {
  const roles = members.map((one) => [one.member, one.role.state === "known" ? one.role.value : null]);
  const faults = findings.filter(({ level }) => level === "degraded" || level === "critical").map(identifyFinding);
  return JSON.stringify([roles, faults.toSorted()]);
}

/** A cluster that this process has not polled says nothing against the result. */
export function isOutdated(
  { servers = {} }: StoredResult,
  findLatest: (clusterId: string) => Assessment | null,
): boolean {
  return Object.entries(servers).some(([clusterId, seen]) => {
    const latest = findLatest(clusterId);
    return latest !== null && describeServers(latest) !== seen;
  });
}
