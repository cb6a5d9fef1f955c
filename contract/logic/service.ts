// What clients get from a cluster. Availability counts this, and not the level.
import type { Assessment } from "../model/assessment";
import type { Finding, Service } from "../model/health";
import { leadsTo } from "./consequences";
import { hasRoleTrait } from "./traits";

export function refusesClients(finding: Finding): boolean {
  return leadsTo(finding, "clients-refused now", "some-clients-refused now");
}

/**
 * A finding that maintenance has set aside counts, because clients feel it all the same. A warning does not: it is a state
 * that clients ride out, or a limit that someone chose.
 */
export function judgeService({
  findings,
  setAside,
  members,
}: Pick<Assessment, "findings" | "setAside" | "members">): Service {
  const refusals = [...findings, ...setAside].filter((one) => one.level !== "watch" && refusesClients(one));
  const confirmed = refusals.filter(({ level }) => level !== "unknown");
  if (confirmed.some((one) => leadsTo(one, "clients-refused now"))) return "none";
  if (confirmed.length > 0) return "part";
  const isAnyServerRead = members.some((one) => one.role.state === "known" && !hasRoleTrait(one, "stopped"));
  return refusals.length === 0 && isAnyServerRead ? "all" : "unknown";
}
