import { sentence, type Sentence } from "../../../contract/i18n/message";
import { stateTakenBack } from "../plan/guards";
import { judged } from "./judged-look";
import { end, type ExecutionParts, type LiveRun, type Work } from "./live-run";
import { wasSent } from "../journal/run-state";

/**
 * Verifies a run's goal. It must be met in two consecutive polls, and in every poll during the watch period if the plan
 * has one.
 */
export async function verify(parts: ExecutionParts, live: LiveRun, work: Work): Promise<void> {
  const until = parts.clock.monotonicMs() + work.verifyWithinMs + work.watchMs;
  let held = 0;
  let heldSince = 0;
  let missing: Sentence = sentence("recovery/not-verified");
  const sent = live.run().steps.filter(wasSent);
  do {
    const seen = await judged(
      parts,
      work.cluster,
      sent.map(({ step }) => step),
    );
    if (seen.kind === "elsewhere") return end(parts, live, "in-doubt", sentence("recovery/judged-elsewhere", seen.way));
    const reason = seen.kind === "unread" ? seen.reason : seen.look.missing(work.goal);
    held = reason === null ? held + 1 : 0;
    if (held === 1) heldSince = parts.clock.monotonicMs();
    missing = reason ?? missing;
    if (held >= 2 && parts.clock.monotonicMs() - heldSince >= work.watchMs)
      return end(parts, live, work.isUndo ? stateTakenBack(live.run()) : "done", verified(work));
    await parts.pause(parts.lookEveryMs);
  } while (parts.clock.monotonicMs() < until);
  end(parts, live, "in-doubt", missing);
}

function verified({ isUndo, wayBack }: Work): Sentence {
  if (wayBack !== null) return sentence("recovery/taken-back", { step: wayBack.from + 1 });
  return sentence(isUndo ? "recovery/verified-undone" : "recovery/verified");
}
