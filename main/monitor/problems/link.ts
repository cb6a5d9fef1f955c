// Applies a list of rules that say which finding is a symptom of which.
import { isCrash, isSameFinding, mayBeOutage } from "../../../contract/logic/findings";
import type { Finding } from "../../../contract/model/health";
import type { Scene } from "./scene";

export interface SymptomRule {
  /**
   * An `effect` says nothing beyond its cause, which may be any finding. A `companion` adds a server or a figure to the
   * problem, and joins only a root.
   */
  readonly kind: "effect" | "companion";
  /** Selects the findings that can be a cause, the preferred one first. */
  listCauses(this: void, findings: readonly Finding[], scene: Scene): readonly Finding[];
  explains(this: void, cause: Finding, finding: Finding, scene: Scene): boolean;
  /** Changes what no longer holds once the finding has a cause. */
  adjust?(this: void, finding: Finding, cause: Finding): Partial<Finding>;
}

/** Each finding takes its cause from the first rule that has one. */
export function linkSymptoms(findings: readonly Finding[], rules: readonly SymptomRule[], scene: Scene): Finding[] {
  if (findings.length < 2) return [...findings];
  return rules.reduce((linked, rule) => applyRule(linked, rule, scene), [...findings]);
}

function applyRule(findings: Finding[], rule: SymptomRule, scene: Scene): Finding[] {
  const roots = findings.filter(({ causedBy }) => causedBy == null);
  const candidates = rule.listCauses(rule.kind === "effect" ? findings : roots, scene);
  if (candidates.length === 0) return findings;

  const added = new Map<Finding, Finding>();
  const findCause = (one: Finding): Finding | undefined => {
    const { causedBy } = one;
    return causedBy == null ? added.get(one) : findings.find((other) => isSameFinding(other, causedBy));
  };
  const descendsFrom = (one: Finding | undefined, ancestor: Finding): boolean =>
    one !== undefined && (isSameFinding(one, ancestor) || descendsFrom(findCause(one), ancestor));
  // Of two findings that explain each other, the earlier in the list stays the root.
  for (const finding of roots.toReversed()) {
    const cause = candidates.find(
      (one) => rule.explains(one, finding, scene) && mayHide(one, finding, rule) && !descendsFrom(one, finding),
    );
    if (cause !== undefined) added.set(finding, cause);
  }
  return findings.map((finding) => {
    const cause = added.get(finding);
    return cause === undefined ? finding : markAsSymptom(finding, cause, rule);
  });
}

/** An expected finding sends nothing, so it stands only for what is expected too, and for the lesser effects of its outage. */
function mayHide(cause: Finding, finding: Finding, { kind }: SymptomRule): boolean {
  if (cause.expected === undefined) return kind === "effect" || finding.expected === undefined;
  if (finding.expected !== undefined) return true;
  return kind === "effect" && mayBeOutage(cause) && !mayBeOutage(finding) && !isCrash(finding.exit);
}

function markAsSymptom(finding: Finding, cause: Finding, rule: SymptomRule): Finding {
  const { code, subject } = cause;
  const expected = finding.expected ?? cause.expected;
  return {
    ...finding,
    ...rule.adjust?.(finding, cause),
    ...(expected && { expected }),
    causedBy: { code, subject },
    explainedBy: rule.kind === "effect" ? code : null,
  };
}
