import { createMessage } from "../../../contract/i18n/message";
import type { FaultTolerance } from "../../../contract/model/tolerance";
import { countSpareServers } from "../shared/views/spare-capacity";
import type { ResourceManagerStatus } from "./resource-manager";
import {
  findActiveResourceManager,
  getActiveResourceManagerStatus,
  isNodeManagerServing,
  type YarnSnapshot,
} from "./snapshot";
import { getResourceManagerGroup, listReadyStandbys } from "./safety/candidates";
import { mayMissSuccessor } from "../shared/safety/takeover";

/** Computes how many more daemons can fail before scheduling stops or the running containers no longer fit. */
export function assessYarnFaultTolerance(snapshot: YarnSnapshot): readonly FaultTolerance[] {
  return [assessResourceManagerTolerance(snapshot), assessNodeManagerTolerance(snapshot)];
}

function assessResourceManagerTolerance(snapshot: YarnSnapshot): FaultTolerance {
  const isUnknown = mayMissSuccessor(getResourceManagerGroup(snapshot));
  const has = findActiveResourceManager(snapshot) === null ? 0 : 1 + listReadyStandbys(snapshot).length;
  return {
    object: createMessage("yarn/tolerance.resourceManagers"),
    needs: 1,
    has: isUnknown ? null : has,
    tolerates: isUnknown ? null : has - 1,
    limitingDomain: null,
    evidence: snapshot.resourceManagers.flatMap(({ answer, info }) => [answer.evidence.id, info.evidence.id]),
  };
}

function assessNodeManagerTolerance(snapshot: YarnSnapshot): FaultTolerance {
  const view = getActiveResourceManagerStatus(snapshot);
  const capacities = view === null ? null : listNodeCapacitiesMb(snapshot, view);
  const spare = view === null || capacities === null ? null : countSpareServers(capacities, view.memory.usedMb);
  return {
    object: createMessage("yarn/tolerance.nodeManagers"),
    needs: capacities === null || spare === null ? 1 : capacities.length - spare,
    has: capacities?.length ?? null,
    tolerates: spare,
    limitingDomain: null,
    evidence: snapshot.resourceManagers.map(({ answer }) => answer.evidence.id),
  };
}

/** Returns the total memory of each running NodeManager. */
function listNodeCapacitiesMb(snapshot: YarnSnapshot, { nodeManagers: all }: ResourceManagerStatus): readonly number[] {
  return all
    .filter((one) => isNodeManagerServing(snapshot, one))
    .map(({ usedMb, availableMb }) => usedMb + availableMb);
}
