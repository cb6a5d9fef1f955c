import type { TopologyLayout } from "../../../../contract/model/topology";
import { groupDaemonsByKind } from "../../shared/daemons/daemon-groups";
import { yarnDaemonDisplayNames } from "../settings";
import type { YarnSnapshot } from "../snapshot";

export function buildYarnDiagram({ daemons }: YarnSnapshot): TopologyLayout {
  return {
    figures: ["yarn/figure.running", "yarn/figure.containers", "yarn/figure.heap"],
    parts: groupDaemonsByKind(yarnDaemonDisplayNames, daemons),
  };
}
