import type { Finding } from "../../../contract/model/health";
import type { EngineRecovery } from "../../engines/api/parts/recovery";
import type { StartFacts } from "../../engines/api/safety";

/** An outage's usual remedy assumes a survivor, as a failover does. With every server stopped, the advice is their start. */
export function adviseClusterStart<S>(
  findings: readonly Finding[],
  { actions, safety }: EngineRecovery<S>,
  snapshot: S,
  memberCount: number,
): readonly Finding[] {
  const stopped = findings.flatMap(({ kind, subject }) =>
    kind === "stopped" && subject.kind === "member" ? [subject.member] : [],
  );
  if (new Set(stopped).size < memberCount) return findings;
  const start = actions.find(({ traits }) => traits?.includes("cluster-start"));
  if (start === undefined || start.isSuggested?.(snapshot) === false) return findings;
  const isOutage = ({ code, level }: Finding): boolean =>
    level === "critical" && start.answers.some((answered) => answered === code);
  const isAllLost = stopped.every((member) => lacksNeededData(safety?.describeStart(snapshot, member) ?? null));
  const remedy = isAllLost ? "assess/restore-first" : "assess/start-in-order";
  return findings.map((one) => (isOutage(one) ? { ...one, facts: { ...one.facts, remedy } } : one));
}

/** A cache without persistence is empty too, but can start. */
function lacksNeededData(start: StartFacts | null): boolean {
  return start?.data.kind === "empty" && start.emptyBlocker !== undefined;
}
