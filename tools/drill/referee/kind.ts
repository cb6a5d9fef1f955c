// Checks what Evenkeel says against what a client saw.
import { countNames, type DrillKind, type RoundOutcome } from "../kind";
import { requireChoice, type RoundOptions } from "../options";
import { bootSavedHosts, saveHosts } from "../saved-cluster";
import { drawRefereeRound, listEvents, type RefereeRound } from "./draw";
import { isFalse, type Judgement } from "./judge";
import { playRefereeRound } from "./round";
import { refereeTargets } from "./targets";

export const refereeDrill: DrillKind = {
  clusters: Object.keys(refereeTargets),
  flags: ["event", "weakness", "no-start-check"],
  describeRound: (cluster, seed, options) => {
    const { event, weaknesses, hasStartCheck } = chooseRound(cluster, seed, options);
    return [event, ...weaknesses, ...(hasStartCheck ? ["with the start check"] : [])].join(", ");
  },
  prepare: async ({ lab, cluster, options }) => {
    const target = refereeTargets[cluster];
    await target.prepare(lab);
    await saveHosts(lab);
    let isChanged = false;
    return async (stage, seed) => {
      if (isChanged) await bootSavedHosts(lab);
      isChanged = true;
      return summarizeJudgements(await playRefereeRound(stage, target, chooseRound(cluster, seed, options)));
    };
  },
};

/** A named event replaces the drawn one, and then only the named weaknesses are planted. */
function chooseRound(
  cluster: string,
  seed: number,
  { event, weaknesses, wantsStartCheck }: RoundOptions,
): RefereeRound {
  const target = refereeTargets[cluster];
  const drawn = drawRefereeRound(target, seed);
  const hasStartCheck = drawn.hasStartCheck && wantsStartCheck;
  if (event === null && weaknesses.length === 0) return { ...drawn, hasStartCheck };
  return {
    event: requireChoice(`value of --event for ${cluster}`, event ?? undefined, listEvents(target)),
    weaknesses: weaknesses.map((name) => requireChoice(`weakness of ${cluster}`, name, Object.keys(target.weaknesses))),
    hasStartCheck,
  };
}

export function summarizeJudgements(judgements: readonly Judgement[]): RoundOutcome {
  return {
    failures: judgements.filter(isFalse).map(describeJudgement),
    counts: countNames(judgements.map(({ source, verdict }) => `${source}: ${verdict}`)),
    details: judgements,
  };
}

function describeJudgement({ verdict, source, said, observations }: Judgement): string {
  const seen = observations
    .filter(({ amount }) => amount.min > 0)
    .map(({ harm, amount, detail }) => `${harm} (${detail || amount.min})`);
  return `${verdict} in ${source}: ${said.slice(0, 400)}\n    the client saw: ${seen.join("; ") || "no harm"}`;
}
