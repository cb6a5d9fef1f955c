// Follows each finding from one poll to the next by its identity.
import { createMessage } from "../../../contract/i18n/message";
import { identifyFinding, isFindingSeenOnlyOnce } from "../../../contract/logic/findings";
import type { Assessment } from "../../../contract/model/assessment";
import type { Finding } from "../../../contract/model/health";

interface Polls {
  readonly previous: Pick<Assessment, "findings"> | null;
  readonly takenAt: number;
  readonly confirmsCriticalFindings?: boolean;
}

/** Gives each finding the time at which it began, and leaves a newly critical one unknown until the next poll. */
export function followFindings(findings: readonly Finding[], polls: Polls): Finding[] {
  if (findings.length === 0) return [];
  const earlier = new Map(polls.previous?.findings.map((one) => [identifyFinding(one), one]));
  return findings.map((finding) => {
    const before = earlier.get(identifyFinding(finding));
    const dated = { ...finding, firstSeenAt: before?.firstSeenAt ?? polls.takenAt };
    return polls.confirmsCriticalFindings === true ? requireSecondPoll(dated, before) : dated;
  });
}

function requireSecondPoll(finding: Finding, before: Finding | undefined): Finding {
  const wasCritical = before !== undefined && (before.level === "critical" || isFindingSeenOnlyOnce(before));
  if (finding.level !== "critical" || wasCritical) return finding;
  return { ...finding, level: "unknown", reason: createMessage("assess/seen-once.reason") };
}
