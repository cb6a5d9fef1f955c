import type { PartialRecoveryPlan } from "../../../api/plan-parts";
import { assessHaManagers } from "../../../shared/safety/other-managers";
import { findRepmgrCluster, findRepmgrNode, getRepmgrState } from "./repmgr/records";
import type { PostgresClusterSnapshot, PostgresServerSnapshot } from "../snapshot";

/** `promoted` is the standby that the plan promotes. Such a plan pauses repmgrd itself, if repmgr knows that standby. */
export function assessOtherManagers(snapshot: PostgresClusterSnapshot, promoted?: string): PartialRecoveryPlan {
  const cluster = findRepmgrCluster(snapshot);
  const pausesRepmgrd = cluster !== null && findRepmgrNode(cluster, promoted) !== undefined;
  const isRepmgrdHarmless = (server: PostgresServerSnapshot): boolean => {
    const state = getRepmgrState(server);
    // A daemon promotes only its own server.
    if (state === null) return cluster !== null && ["stopped", "hung"].includes(server.memberState.kind);
    return state.isPaused || pausesRepmgrd;
  };
  const servers = snapshot.servers.map((server) => {
    const { managers } = server;
    if (managers.kind !== "value" || !isRepmgrdHarmless(server)) return server;
    return { ...server, managers: { ...managers, value: managers.value.filter((name) => name !== "repmgrd") } };
  });
  return assessHaManagers(servers, {
    running: "postgresql/warning.other-managers",
    unchecked: "postgresql/warning.managers-not-seen",
  });
}
