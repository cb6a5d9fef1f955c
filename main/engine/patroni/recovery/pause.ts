import { sentence, type Sentence } from "../../../../contract/i18n/message";
import type { RecoveryAction } from "../../engine";
import { nothingToDo } from "../../shared/member-process";
import { answering, soleLeader, writers, type Answering, type PatroniSnapshot } from "../snapshot";
import { changeObjections, holds, layoutOf, storeObjections } from "./judges";
import { setPause } from "./steps";

/** Puts Patroni in maintenance mode. No member is promoted or demoted until Patroni is resumed. */
export const pause: RecoveryAction<PatroniSnapshot> = {
  ...forWholeCluster("patroni/pause", true),
  answers: [],
};

/** Takes Patroni out of maintenance mode. Patroni resumes managing the cluster immediately. */
export const resume: RecoveryAction<PatroniSnapshot> = {
  ...forWholeCluster("patroni/resume", false),
  answers: ["patroni/Paused"],
};

function forWholeCluster(action: string, paused: boolean): Omit<RecoveryAction<PatroniSnapshot>, "answers"> {
  return {
    action,
    risk: "R1",
    verifyWithinMs: 60_000,
    objections: (snapshot) => {
      const teller = tellerOf(snapshot);
      if (teller === null) return [sentence("patroni/nobody-answers")];
      const isPaused = snapshot.view?.isPaused === true;
      const already = isPaused === paused ? [sentence(paused ? "patroni/is-paused" : "patroni/is-not-paused")] : [];
      return [...already, ...changeObjections(teller), ...storeObjections(snapshot)];
    },
    targets: (snapshot) => {
      const teller = tellerOf(snapshot);
      return teller === null ? [] : [{ target: teller.site.settings.scope, objections: [] }];
    },
    plan: (snapshot) => {
      const teller = tellerOf(snapshot);
      if (teller === null) return nothingToDo;
      const after = paused ? holds.paused() : holds.notPaused();
      return {
        steps: [setPause(teller, paused)],
        warnings: paused ? [sentence("patroni/warning.no-failover")] : resumeWarnings(snapshot),
        assumptions: layoutOf(snapshot),
        goal: [after],
      };
    },
  };
}

function tellerOf(snapshot: PatroniSnapshot): Answering | null {
  return soleLeader(snapshot) ?? answering(snapshot)[0] ?? null;
}

/** Warns about the promotion or demotion that Patroni will perform as soon as it is resumed. */
function resumeWarnings(snapshot: PatroniSnapshot): readonly Sentence[] {
  if (writers(snapshot).length > 1) return [sentence("patroni/warning.resume-demotes")];
  return soleLeader(snapshot) === null ? [sentence("patroni/warning.resume-promotes")] : [];
}
