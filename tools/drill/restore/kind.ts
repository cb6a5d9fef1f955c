// Restores from before a drawn mistake, and fails if a copy that was called ready has the wrong data.
import { createInstallation } from "../../lab/installation";
import type { DrillKind } from "../kind";
import { sites } from "./all-sites";
import { playRound } from "./round";

export const restoreDrill: DrillKind = {
  clusters: Object.keys(sites),
  flags: [],
  findRecipe: (cluster) => sites[cluster].recipe,
  describeRound: (_cluster, seed) => `database round${seed}`,
  prepare: async ({ lab, cluster, defer }) => {
    const site = sites[cluster];
    const evenkeel = createInstallation(lab.sshConfigPath);
    defer(evenkeel.close);
    for (const [host, script] of Object.entries(site.setUp)) await lab.run(host, script);
    const added = await evenkeel.runWithExitCode("add", site.primary, "--name", "c");
    if (added.code !== 0) throw new Error(added.text);
    return async (_stage, seed) => {
      const result = await playRound({ lab, site, evenkeel }, seed);
      const { verdict, source, mistake, settings, said } = result;
      return {
        failures: verdict === "wrong" ? said : [],
        counts: { [`${source}: ${verdict}`]: 1 },
        remarks: [[verdict, source, mistake, ...settings].join("; "), ...(verdict === "refused" ? said : [])],
        details: result,
      };
    };
  },
};
