import type { RecoveryRiskLevel } from "../../../../contract/model/recovery";
import { createMessage, type Message } from "../../../../contract/i18n/message";
import type { PostgresClusterSnapshot } from "../snapshot";

/**
 * If another HA manager, such as repmgr or Pacemaker, is running, adds a warning and marks the plan as "may lose data".
 * That manager could promote a different server, and Evenkeel cannot tell whether the manager is paused.
 */
export function assessHaManagerRisk({ servers }: PostgresClusterSnapshot): {
  readonly warnings: readonly Message[];
  readonly risk?: RecoveryRiskLevel & "R3";
} {
  const found = servers.flatMap(({ managers, node }) =>
    managers.kind === "value" ? managers.value.map((manager) => `${manager} (${node})`) : [],
  );
  return found.length === 0
    ? { warnings: [] }
    : { warnings: [createMessage("postgresql/warning.other-managers", { managers: found.join(", ") })], risk: "R3" };
}

/**
 * Warns about reachable hosts that hide other users' processes (`hidepid`), because another HA manager may be running
 * there undetected.
 */
export function listUncheckedHaManagerWarnings({ servers }: PostgresClusterSnapshot): readonly Message[] {
  const uncheckedServers = servers.filter(
    ({ managers, reachability }) => managers.kind !== "value" && reachability.state === "reachable",
  );
  const nodes = [...new Set(uncheckedServers.map(({ node }) => node))].join(", ");
  return nodes === "" ? [] : [createMessage("postgresql/warning.managers-not-seen", { nodes })];
}
