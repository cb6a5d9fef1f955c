// A failover is a part of the problem until its old leader has rejoined, or is confirmed to be gone.
import { failoverUnfinishedCode } from "../../../contract/logic/findings";
import { actsOnMember } from "../../../contract/logic/run-effects";
import { hasRecoveryTrait } from "../../../contract/logic/traits";
import type { FencedFacts } from "../../../contract/model/finding-facts";
import type { Finding } from "../../../contract/model/health";
import { quoteShellArgs } from "../../remote/ssh/quote";
import { createDeclaredFinding } from "./declared";
import { findOpenExit } from "./events/record";
import type { Scene } from "./scene";

/** A poll shows the stop of a fenced server up to this much later. */
const pollDelayMs = 30_000;

/** Lists the old leaders that cannot be read yet. Once one can, it is fenced or is a second leader, and has that finding. */
export function listUnfinishedFailovers({ unfenced, assessment, memory, events }: Scene): Finding[] {
  return unfenced.flatMap(({ member, node, successor: target, replacedAtMs }) => {
    const server = assessment.members.find((one) => one.member === member);
    const absence = memory.absences.get(member);
    if (server?.role.state !== "missing" || absence === undefined) return [];
    // Someone may have rebuilt it by hand while no fence was waiting. A lost voter was a follower before, too.
    const last = events.servers.find((one) => one.member === member);
    if (last !== undefined && last.seenAtMs > replacedAtMs && !last.isLeader && !last.isStopped) return [];
    // A cluster that continues without its lost servers has no single successor.
    const isServer = assessment.members.some((one) => one.member === target);
    const successor = isServer ? target : assessment.name;
    return createDeclaredFinding(failoverUnfinishedCode, {
      subject: { kind: "member", member },
      facts: { member, node, successor, cluster: quoteShellArgs([assessment.name]) },
      firstSeenAt: absence.sinceMs,
    });
  });
}

type FenceScene = Pick<Scene, "runs" | "isFence" | "events">;

/** Marks a server that has been down since Evenkeel fenced or replaced it, so that no remedy says to start it. */
export function markFenced(finding: Finding, scene: FenceScene): Finding {
  const { kind, subject, firstSeenAt } = finding;
  if (kind !== "stopped" || subject.kind !== "member") return finding;
  const { member } = subject;
  // A finding begins anew whenever Evenkeel starts or the cluster's settings change. The record of the exit outlasts both.
  const noticedAtMs = Math.min(firstSeenAt, findOpenExit(scene.events, member)?.noticedAtMs ?? Infinity);
  const run = scene.runs.findLast((one) => {
    if (one.state !== "done" || noticedAtMs > (one.endedAt ?? 0) + pollDelayMs) return false;
    if (one.target === member) return scene.isFence(one.action);
    // An engine whose clients must be redirected has no election that would demote the old leader at its start.
    const replacesLeader = hasRecoveryTrait(one, "failover") && hasRecoveryTrait(one, "needs-redirect");
    return (
      replacesLeader &&
      noticedAtMs <= one.approvedAt &&
      one.steps.some(({ step }) => step.changes && actsOnMember(step, member))
    );
  });
  if (run === undefined) return finding;
  // If the fence is what stopped the server, nothing else caused that.
  const { diagnosis: _diagnosis, ...undiagnosed } = finding;
  const facts = { ...finding.facts, member, fencedAt: run.approvedAt } satisfies FencedFacts;
  return { ...(noticedAtMs > run.approvedAt ? undiagnosed : finding), facts };
}
