// States the recorded events as findings.
import { crashedCode, dataLostCode } from "../../../../contract/logic/findings";
import type { ExitKind, Finding } from "../../../../contract/model/health";
import { quoteShellArgs } from "../../../remote/ssh/quote";
import { createDeclaredFinding } from "../declared";
import type { Scene } from "../scene";
import { findOpenExit, type Loss } from "./record";

export function markExit(finding: Finding, { events }: Scene): Finding {
  if (finding.kind !== "stopped" || finding.subject.kind !== "member") return finding;
  const exit = findOpenExit(events, finding.subject.member);
  return exit === undefined ? finding : { ...finding, exit: exit.kind };
}

/** Returns the code of the words for an exit, which have the parameter `member`. */
export function nameExit(kind: ExitKind): `problem/exit.${Exclude<ExitKind, "pending">}` {
  return `problem/exit.${kind === "pending" ? "unknown" : kind}`;
}

export function listCrashEvents({ events, assessment }: Scene): Finding[] {
  return events.crashes.map(({ member, kind, hasInterrupted, count, atMs, recordedAtMs }) =>
    createDeclaredFinding(crashedCode, {
      firstSeenAt: recordedAtMs,
      subject: { kind: "member", member },
      exit: kind,
      traits: hasInterrupted ? ["interruption"] : [],
      facts: {
        member,
        ended: nameExit(kind),
        at: atMs,
        count,
        advice: `problem/advice.${kind}`,
        command: quoteShellArgs(["evenkeel", "logs", assessment.name, member]),
      },
    }),
  );
}

export function listLossFindings({ events, assessment }: Scene): Finding[] {
  return events.losses.map((loss) =>
    createDeclaredFinding(dataLostCode, {
      firstSeenAt: loss.atMs,
      subject: { kind: "object", object: loss.code, member: loss.member },
      ...(loss.predecessor === null && { exit: loss.exit }),
      ...(loss.unit !== null && loss.unit !== "changes" && { lostAmount: { count: loss.count, unit: loss.unit } }),
      facts: { ...describeLoss(loss), cluster: quoteShellArgs([assessment.name]), dismissalCode: loss.code },
    }),
  );
}

function describeLoss({ member, predecessor, exit, count, unit, canary, unread, atMs }: Loss): Finding["facts"] {
  const measured = canary && { canaryCount: canary.count, from: canary.fromMs, extent: "problem/extent.canary" };
  const facts = { member, count, at: atMs, extent: `problem/extent.${unit ?? "latest"}`, ...measured };
  if (unread)
    return { ...facts, ...unread, headline: "problem/DataLost.unread", remedy: "problem/DataLost.unread.remedy" };
  if (predecessor === null && exit === "unknown" && canary) return { ...facts, headline: "problem/DataLost.canary" };
  if (predecessor === null) return { ...facts, ended: nameExit(exit) };
  return { ...facts, predecessor, headline: "problem/DataLost.takeover" };
}
