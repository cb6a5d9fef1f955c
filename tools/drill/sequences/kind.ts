// Draws a configuration and a sequence of faults and actions, and checks the invariants after each step.
import type { DrillKind } from "../kind";
import type { RoundOptions } from "../options";
import { saveHosts } from "../saved-cluster";
import { drawFailoverRound, drawRound, type DrawnRound } from "./draw";
import { playSequence } from "./round";
import { getSequenceTarget, sequenceRules } from "./rules";

export const sequencesDrill: DrillKind = {
  clusters: Object.keys(sequenceRules),
  flags: ["failovers"],
  describeRound: (cluster, seed, options) => {
    const { configuration, steps } = draw(cluster, seed, options);
    const settings = Object.entries(configuration).map((one) => one.join("="));
    return `${settings.join("; ")}; ${steps.map(({ name }) => name).join(", ")}`;
  },
  prepare: async ({ lab, cluster, options }) => {
    const target = getSequenceTarget(cluster);
    await target.prepare(lab);
    // A round edits the servers' files, which needs a clean shutdown.
    await Promise.all(target.hosts.map((host) => lab.run(host, `systemctl stop ${target.unit}`)));
    await saveHosts(lab);
    return (stage, seed) => playSequence(stage, target, draw(cluster, seed, options));
  },
};

function draw(cluster: string, seed: number, { onlyFailsOver }: RoundOptions): DrawnRound {
  const { configurator, opening } = sequenceRules[cluster];
  if (onlyFailsOver) return drawFailoverRound(configurator.choices, seed, configurator.promptDetection);
  return drawRound(configurator.choices, seed, opening);
}
