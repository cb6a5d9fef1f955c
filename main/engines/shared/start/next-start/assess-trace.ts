// Decides whether what a start does to a server's role and data blocks a plan.
import { createMessage, type Message } from "../../../../../contract/i18n/message";
import type { Consequence } from "../../../../../contract/model/consequence";
import { warnFromHost, type HostCheckResult, type IntendedRole } from "../../../api/start-checks";
import { isIpv4Address } from "../../advertised-addresses/foreign-address";
import type { ForcedRole } from "./script-state";
import type { StartTrace } from "./trace-start";

export interface StartSituation extends Omit<IntendedRole, "role"> {
  readonly node: string;
  /** The container, unit or program. */
  readonly name: string;
  /** Absent if the cluster assigns the role. */
  readonly role?: IntendedRole["role"];
  readonly stops: boolean;
  /** Set if the operator's own command starts the server, and may do so differently. */
  readonly isOverridden: boolean;
}

export function assessStartTrace(trace: StartTrace, situation: StartSituation): readonly HostCheckResult[] {
  const { wipe, newCluster, failedCopy, forcedRole, memoryPath, unchecked } = trace;
  const { node, name, role, occasion, stops, isOverridden, isAssignedAfterStart } = situation;
  const results: HostCheckResult[] = [];
  const add = (consequence: Consequence, message: Message, doesHarm: boolean): void =>
    void results.push(
      doesHarm && occasion !== "failover" && !isOverridden ? message : warnFromHost(message, consequence),
    );
  const source = findOtherSource(forcedRole, situation);
  if (wipe !== undefined) {
    const params = { node, name, where: wipe.where };
    const getsCopy = role === "follower" && source === null && (situation.leaderHosts ?? []).length > 0;
    if (wipe.isCertain) add("data-lost on-restart", createMessage("control/next-start.wipes", params), !getsCopy);
    else
      add(
        "data-lost on-restart",
        createMessage("control/next-start.may-wipe", params),
        role === "leader" && occasion === "start",
      );
  }
  if (failedCopy?.isCertain)
    add(
      "start-fails on-restart",
      createMessage("control/next-start.needs-empty", { node, name, where: failedCopy.where }),
      occasion === "start",
    );
  if (memoryPath !== undefined && stops)
    add(
      "data-lost on-restart",
      createMessage("control/next-start.tmpfs", { node, name, path: memoryPath }),
      role === "leader" && occasion === "start",
    );
  if (newCluster !== undefined && role !== "leader")
    add(
      "replication-stops on-restart",
      createMessage("control/next-start.new-cluster", { node, name, where: newCluster.where }),
      newCluster.isCertain,
    );
  if (forcedRole !== undefined && role !== undefined && forcedRole.role !== role) {
    const doesHarm = forcedRole.isCertain && occasion === "start" && isAssignedAfterStart !== true;
    add(
      forcedRole.isCertain ? "replication-stops on-restart" : "replication-stops unchecked",
      describeForcedRole(forcedRole, situation),
      doesHarm,
    );
  } else if (forcedRole !== undefined && source !== null)
    add(
      "replication-stops on-restart",
      createMessage("control/next-start.other-source", { node, name, where: forcedRole.where, source }),
      false,
    );
  if (unchecked.length > 0)
    add(
      "start-fails unchecked",
      createMessage("control/next-start.unchecked", { node, name, scripts: unchecked.join(", ") }),
      false,
    );
  return results;
}

/** Only an address proves a difference, because a name may be an alias that moves with the leader. */
function findOtherSource(forced: ForcedRole | undefined, { leaderHosts = [] }: StartSituation): string | null {
  const source = forced?.source ?? "";
  return isIpv4Address(source) && leaderHosts.some(isIpv4Address) && !leaderHosts.includes(source) ? source : null;
}

function describeForcedRole(
  { role, where, isCertain, variablePrefix }: ForcedRole,
  { node, name }: StartSituation,
): Message {
  if (!isCertain) return createMessage("control/next-start.may-set-role", { node, name, where });
  if (variablePrefix === undefined) return createMessage(`control/next-start.${role}`, { node, name, where });
  const mode = variablePrefix === "VALKEY" ? "primary" : "master";
  return role === "leader"
    ? createMessage("control/next-start.leader-by-variable", { node, name, prefix: variablePrefix })
    : createMessage("control/next-start.follower-by-variable", { node, name, prefix: variablePrefix, mode });
}
