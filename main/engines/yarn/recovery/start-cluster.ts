import type { PartialRecoveryPlan } from "../../api/plan-parts";
import { createStartClusterAction } from "../../shared/start/cold-start/start-cluster";
import type { YarnDaemon, YarnSnapshot } from "../snapshot";
import { conditions } from "./conditions";
import { daemonSteps } from "./restart";

export const startCluster = createStartClusterAction<YarnSnapshot, YarnDaemon>({
  engine: "yarn",
  answers: ["yarn/NoActiveResourceManager", "yarn/NoNodeManager", "yarn/ResourceManagerStopped"],
  describeStart: () => null,
  listMembers: ({ daemons }) => daemons,
  listStages: ({ daemons, resourceManagers }) => [
    { members: resourceManagers, rule: { kind: "any" }, planStart, gate: [conditions.serves()] },
    { members: daemons.filter(({ kind }) => kind === "nodemanager"), rule: { kind: "any", minimum: 0 }, planStart },
  ],
});

function planStart(daemon: YarnDaemon): PartialRecoveryPlan {
  return {
    steps: [daemonSteps.start(daemon, [conditions.runs(daemon.member)])],
    goal: daemon.kind === "nodemanager" ? [conditions.heard(daemon.member)] : [],
  };
}
