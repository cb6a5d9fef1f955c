// SENTINEL FAILOVER takes no successor, but the sentinels choose the replica with the lowest priority above 0.
import { createMessage } from "../../../../../contract/i18n/message";
import type { RedisCall } from "../../../../remote/probe/probe";
import type { Step, WayBack } from "../../../api/recovery";
import { getRedisLogin } from "../../server/settings";
import { checkCommandsAvailable, getRunningSetting } from "../../server/recovery/takeover/access";
import { assessDemotion } from "../../server/recovery/takeover/demotion";
import { getReplicaPriority, isSelectableReplica, listPreferredReplicas } from "./safety/selection";
import type { RedisDataServer, SentinelSnapshot } from "../snapshot";
import { conditions } from "./conditions";
import { buildSaveRoleCalls } from "./replica";

/** A sentinel reads a replica's priority every ten seconds. */
const deadlineMs = 30_000;
const bestPriority = 1;

export interface Preference {
  readonly successor: RedisDataServer;
  readonly lower: Step;
  readonly restore: Step;
}

/** Returns null if the sentinels would choose this member anyway, or cannot be made to. */
export function planPreference(snapshot: SentinelSnapshot, member: string): Preference | null {
  const successor = snapshot.data.find((one) => one.member === member);
  if (successor === undefined || !isSelectableReplica(snapshot, successor)) return null;
  const isOnlyChoice = listPreferredReplicas(snapshot).every((one) => one === successor);
  if (isOnlyChoice || !canBePreferred(snapshot, successor)) return null;
  const priority = getReplicaPriority(successor);
  const restore = {
    title: createMessage("redis-sentinel/step.restorePriority", { member, priority: String(priority) }),
    node: successor.node,
    // The promotion saves the lowered priority with the rest of the configuration.
    effect: { kind: "calls", calls: [buildPriorityCall(successor, priority), ...buildSaveRoleCalls(successor)] },
    deadlineMs,
    preconditions: [],
    postconditions: [conditions.priority({ member, priority: String(priority) })],
  } as const;
  return {
    successor,
    lower: {
      title: createMessage("redis-sentinel/step.prefer", { member }),
      node: successor.node,
      effect: buildPriorityCall(successor, bestPriority),
      changes: true,
      isTemporary: true,
      deadlineMs,
      preconditions: [],
      postconditions: [conditions.preferred(member)],
      rollsBackOnFailure: true,
      undo: { kind: "by", ...restore },
    },
    restore: {
      ...restore,
      changes: true,
      undo: { kind: "needless", reason: createMessage("redis-sentinel/no-undo.promoted") },
    },
  };
}

function canBePreferred({ data }: SentinelSnapshot, server: RedisDataServer): boolean {
  const isConfigurable = getRunningSetting(server, "replica-priority") !== undefined;
  return isConfigurable && data.every((other) => other === server || getReplicaPriority(other) !== bestPriority);
}

function buildPriorityCall({ memberConfig }: RedisDataServer, priority: number): RedisCall {
  const command = ["CONFIG", "SET", "replica-priority", String(priority)] as const;
  return { kind: "redis", login: getRedisLogin(memberConfig), command };
}

export function assessWayBack(snapshot: SentinelSnapshot, member: string): WayBack {
  const master = snapshot.data.find((one) => one.member === member);
  if (master === undefined) return { blockers: [] };
  const blockers = [
    getRunningSetting(master, "replica-priority") === "0"
      ? createMessage("redis-sentinel/priority-zero", { member })
      : null,
    ...listPreferredReplicas(snapshot).flatMap((successor) => [
      checkCommandsAvailable("redis-sentinel", successor, "CLIENT PAUSE", "CLIENT UNPAUSE", "REPLICAOF"),
      ...(assessDemotion("redis-sentinel", successor, master).blockers ?? []),
    ]),
  ].filter((one) => one !== null);
  if (snapshot.data.length === 2 || !canBePreferred(snapshot, master)) return { blockers };
  return { blockers, isSteered: true, notes: [createMessage("redis-sentinel/way-back.priority", { member })] };
}
