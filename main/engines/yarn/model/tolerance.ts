import { createMessage } from "../../../../contract/i18n/message";
import type { FaultTolerance } from "../../../../contract/model/tolerance";
import type { ResourceManagerStatus } from "../reading/resource-manager";
import {
  getActiveResourceManagerStatus,
  isNodeManagerServing,
  listUnmonitoredResourceManagers,
  type YarnSnapshot,
} from "../snapshot";
import { getResourceManagerGroup } from "../recovery/safety/candidates";
import { buildCapacityTolerance, buildTolerance } from "../../shared/prediction/tolerance";
import { countPossibleMasters } from "../../shared/prediction/masters";

/** Computes how many more daemons can fail before scheduling stops or the running containers no longer fit. */
export function assessYarnFaultTolerance(snapshot: YarnSnapshot): readonly FaultTolerance[] {
  return [assessResourceManagerTolerance(snapshot), assessNodeManagerTolerance(snapshot)];
}

function assessResourceManagerTolerance(snapshot: YarnSnapshot): FaultTolerance {
  const { resourceManagers } = snapshot;
  const unmonitored = listUnmonitoredResourceManagers(snapshot);
  return buildTolerance(createMessage("yarn/tolerance.resourceManagers"), {
    has: countPossibleMasters(resourceManagers, getResourceManagerGroup(snapshot), unmonitored),
    evidence: resourceManagers.flatMap(({ answer, info }) => [answer.evidence.id, info.evidence.id]),
  });
}

function assessNodeManagerTolerance(snapshot: YarnSnapshot): FaultTolerance {
  const view = getActiveResourceManagerStatus(snapshot);
  const usage = view && { capacities: listNodeCapacitiesMb(snapshot, view), used: view.memory.usedMb };
  const evidence = snapshot.resourceManagers.map(({ answer }) => answer.evidence.id);
  return buildCapacityTolerance(createMessage("yarn/tolerance.nodeManagers"), usage, evidence);
}

/** Returns the total memory of each running NodeManager. */
function listNodeCapacitiesMb(snapshot: YarnSnapshot, { nodeManagers: all }: ResourceManagerStatus): readonly number[] {
  return all
    .filter((one) => isNodeManagerServing(snapshot, one))
    .map(({ usedMb, availableMb }) => usedMb + availableMb);
}
