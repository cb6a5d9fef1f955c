// What lost work means for a poll's findings.
import { isSameFinding } from "../../../contract/logic/findings";
import type { FeltTime, Finding } from "../../../contract/model/health";
import { clientsNotMovedCode, type WorkMemory } from "./lost-work";

export interface LostWork {
  readonly times: readonly FeltTime[];
  /** The findings that have stopped the usual work. */
  readonly faults: readonly Finding[];
  readonly findings: readonly Finding[];
}

/** A shorter stall, such as that of a schema change, needs nobody. */
const criticalAfterMs = 15_000;
/** Pools, proxies and DNS follow a new leader within this time. */
const followMs = 30_000;

export function describeLostWork({ gap, leaders }: WorkMemory, times: readonly FeltTime[], nowMs: number): LostWork {
  if (gap === null || !times.some(({ untilMs }) => untilMs === null)) return { times, faults: [], findings: [] };
  const { successor } = gap;
  const faults = nowMs - gap.fromMs < criticalAfterMs ? [] : gap.faults.filter(({ expected }) => !expected);
  if (successor === null || nowMs - successor.sinceMs < followMs) return { times, faults, findings: [] };
  const finding: Finding = {
    code: clientsNotMovedCode,
    kind: "other",
    level: "critical",
    subject: { kind: "member", member: successor.member },
    facts: {
      member: successor.member,
      members: leaders.filter((one) => one !== successor.member).join(", "),
      since: successor.sinceMs,
    },
    evidence: [],
    firstSeenAt: 0,
    explainedBy: null,
  };
  // A fault of the new leader says better why its clients get nothing done.
  return { times, faults, findings: gap.faults.length > 0 ? [] : [finding] };
}

/**
 * A finding that refuses clients is an outage if it has stopped their usual work, whatever level its rule gave it. One that
 * outlasts its effect stays critical until it ends, so that its alert does not flap.
 */
export function rateByLostWork(finding: Finding, faults: readonly Finding[], before: readonly Finding[]): Finding {
  if (finding.level === "unknown" || finding.level === "critical") return finding;
  if (faults.some((one) => isSameFinding(one, finding)))
    return { ...finding, level: "critical", consequences: ["clients-refused now", ...(finding.consequences ?? [])] };
  const isFading = finding.felt !== undefined && finding.felt.untilMs !== null;
  const wasCritical = isFading && before.some((one) => one.level === "critical" && isSameFinding(one, finding));
  return wasCritical ? { ...finding, level: "critical" } : finding;
}
