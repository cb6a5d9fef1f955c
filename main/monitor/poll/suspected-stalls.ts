import type { FindingCode } from "../../../contract/model/health";
import type { EvidenceId } from "../../../contract/model/metric";
import type { Engine } from "../../engines/api/engine";
import type { MemberProbeResults, SettingFields } from "../../engines/api/member";
import type { ConfirmedOrSuspectedProblem } from "../../engines/api/rules";
import type { Probes, Reading, Readings } from "../../remote/probe/probe";

/** How long a state must last before a rule reports it, from the shortest such wait to the longest. */
const stallLengthsMs = [15_000, 30_000];

export interface SuspectedStall {
  readonly code: FindingCode;
  readonly evidence: readonly EvidenceId[];
  /** The findings that would be its symptoms. */
  readonly explains: readonly FindingCode[];
}

/**
 * Lists the critical findings that two samples would give if they were further apart, and that `current` does not give yet.
 * With one sample twice, these are the findings that follow if nothing moves. The engine's own rules answer, so a new
 * rule needs no declaration here. The result only decides whether to keep polling, and is never shown.
 */
export function listSuspectedStalls<F extends SettingFields, P extends Probes, S>(
  engine: Engine<F, P, S>,
  earlier: readonly MemberProbeResults<F, P>[],
  later: readonly MemberProbeResults<F, P>[],
  current: readonly MemberProbeResults<F, P>[],
): readonly SuspectedStall[] {
  const listCritical = (members: readonly MemberProbeResults<F, P>[]): readonly SuspectedStall[] => {
    const snapshot = engine.reading.snapshot(members);
    return engine.health.rules.flatMap((rule) =>
      rule
        .find(snapshot)
        .flatMap(({ level, unconfirmedReason, evidence }: ConfirmedOrSuspectedProblem) =>
          (level ?? rule.level) === "critical" && unconfirmedReason === undefined
            ? [{ code: rule.code, evidence, explains: rule.explains ?? [] }]
            : [],
        ),
    );
  };
  const reported = listCritical(current).map(({ code }) => code);
  return stallLengthsMs
    .flatMap((byMs) =>
      listCritical(later.map((one, at) => ({ ...one, previous: backdate((earlier[at] ?? one).readings, byMs) }))),
    )
    .filter(({ code }) => !reported.includes(code));
}

/** A failed reading goes back further, because a poll is compared with the first of a series of failures. */
function backdate<P extends Probes>(readings: Readings<P>, byMs: number): Readings<P> {
  const entries = Object.entries<Reading<unknown>>(readings).map(([name, reading]) => {
    const takenAt = reading.evidence.takenAt - (reading.kind === "failed" ? 2 * byMs : byMs);
    return [name, { ...reading, evidence: { ...reading.evidence, takenAt } }];
  });
  // The cast is safe because the keys and values are unchanged.
  return Object.fromEntries(entries) as Readings<P>;
}
