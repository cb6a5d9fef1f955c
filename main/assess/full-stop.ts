import type { Finding } from "../../contract/model/health";
import type { RecoveryAction } from "../engine/api/recovery";

/** An outage's usual remedy assumes a survivor, as a failover does. With every server stopped, the advice is their start. */
export function adviseClusterStart<S>(
  findings: readonly Finding[],
  recoveries: readonly RecoveryAction<S>[],
  snapshot: S,
  memberCount: number,
): readonly Finding[] {
  const stopped = findings.flatMap(({ kind, subject }) =>
    kind === "stopped" && subject.kind === "member" ? [subject.member] : [],
  );
  if (new Set(stopped).size < memberCount) return findings;
  const start = recoveries.find(({ traits }) => traits?.includes("cluster-start"));
  if (start === undefined || start.isSuggested?.(snapshot) === false) return findings;
  const isOutage = ({ code, level }: Finding): boolean =>
    level === "critical" && start.answers.some((answered) => answered === code);
  return findings.map((one) =>
    isOutage(one) ? { ...one, facts: { ...one.facts, remedy: "assess/start-in-order" } } : one,
  );
}
