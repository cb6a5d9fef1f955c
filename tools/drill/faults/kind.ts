// Injects one fault per round, and times the alarm and the recovery.
import { createDice } from "../dice";
import { electsLeader } from "../drill-target";
import type { DrillKind } from "../kind";
import { selectFaults, type RoundOptions } from "../options";
import { drillTargets } from "../targets";
import { drillFaults } from "./faults";
import { startPowerController } from "./power-controller";
import { playFault, type DrawnFault } from "./round";

export const faultsDrill: DrillKind = {
  clusters: Object.keys(drillTargets),
  flags: ["fault", "automatic", "notice", "lasts", "fencing", "canary", "no-start-check"],
  describeRound: (_cluster, seed, options) => drawFault(seed, options).name,
  prepare: async ({ lab, cluster, options, defer }) => {
    const target = drillTargets[cluster];
    const power = options.hasFencing && !electsLeader(target) ? await startPowerController(lab) : null;
    defer(() => Promise.resolve(power?.close()));
    await target.prepare(lab);
    return (stage, seed) => playFault({ stage, target, options, power }, drawFault(seed, options));
  },
};

function drawFault(seed: number, options: RoundOptions): DrawnFault {
  const { takeInTurn, roll } = createDice(seed);
  const name = takeInTurn("fault", selectFaults(options, Object.keys(drillFaults)));
  return { name, chance: roll("chance", 101) / 100 };
}
