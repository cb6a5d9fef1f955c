import { createMessage, type Message } from "../../../../contract/i18n/message";
import type { Condition, RecoveryAction } from "../../api/recovery";
import {
  listMemberStopStartBlockers,
  getHungPid,
  isMemberStateUnknown,
  buildRolesUnchangedConditions,
  emptyRecoveryPlan,
  createStopStartStepBuilders,
} from "../../shared/process/member-process";
import {
  findActiveResourceManager,
  findDaemon,
  listFailoverCandidates,
  type ResourceManager,
  type YarnDaemon,
  type YarnSnapshot,
} from "../snapshot";
import { checks, conditions } from "./conditions";
import { checkReadingSucceeded } from "../../shared/health/failed-readings";

/**
 * The builders of the steps that stop, start and restart a YARN daemon. The start timeout allows for a ResourceManager
 * to recover all applications.
 */
const daemonSteps = createStopStartStepBuilders("yarn", conditions, { stopMs: 100_000, startMs: 120_000 });

/** Restarts a running daemon, starts a stopped one, or kills and restarts a hung one. */
export const restartDaemon: RecoveryAction<YarnSnapshot> = {
  action: "yarn/restart-daemon",
  baseEffect: "interruption",
  answers: [
    "yarn/ResourceManagerStopped",
    "yarn/NodeManagerStopped",
    "yarn/NodeManagerLost",
    "yarn/DaemonHung",
    "yarn/NoActiveResourceManager",
    "yarn/NoNodeManager",
  ],
  verifyWithinMs: 180_000,
  automatic: { kind: "start", answers: ["yarn/ResourceManagerStopped", "yarn/NodeManagerStopped"] },

  blockers: () => [],
  targets: (snapshot) =>
    snapshot.daemons.map((daemon) => ({ target: daemon.member, blockers: listRestartBlockers(snapshot, daemon) })),

  plan: (snapshot, target) => {
    const daemon = findDaemon(snapshot, target);
    if (daemon === null) return emptyRecoveryPlan;
    const isRunning = daemon.memberState.kind !== "stopped" && getHungPid(daemon) === null;
    const active = findActiveResourceManager(snapshot);
    const goal = [
      conditions.runs(target),
      ...(daemon.kind === "nodemanager" && active !== null ? [conditions.heard(target)] : []),
    ];
    return {
      steps: daemonSteps.restart(daemon, isRunning ? listStopPreconditions(daemon, active?.member ?? null) : [], goal),
      warnings:
        isRunning && daemon.kind === "resourcemanager" ? [buildRestartWarning(daemon, active?.member ?? null)] : [],
      assumptions: buildRolesUnchangedConditions("yarn", snapshot.resourceManagers),
      goal,
    };
  },
};

/** Lists the conditions that must be true immediately before a running daemon is stopped. */
function listStopPreconditions(daemon: YarnDaemon, active: string | null): readonly Condition[] {
  const { kind, member } = daemon;
  if (kind === "nodemanager") return [conditions.idle(member)];
  if (active === member && !isApplicationRecoveryEnabled(daemon))
    return [conditions.active(member), conditions.noApplications(member)];
  return active === null ? [] : [conditions.active(active)];
}

function buildRestartWarning({ member }: YarnDaemon, active: string | null): Message {
  return active === member
    ? createMessage("yarn/warning.nobody-schedules", { member })
    : createMessage("yarn/warning.no-standby", { member });
}

function listRestartBlockers(snapshot: YarnSnapshot, daemon: YarnDaemon): readonly Message[] {
  const { member, memberState } = daemon;
  const controlBlockers = listMemberStopStartBlockers("yarn", daemon);
  if (isMemberStateUnknown(memberState)) return [...controlBlockers, createMessage("yarn/not-read", { member })];
  if (memberState.kind === "stopped" || memberState.kind === "hung") return controlBlockers;
  const reason = findStopBlocker(snapshot, daemon);
  return reason === null ? controlBlockers : [...controlBlockers, reason];
}

function findStopBlocker(snapshot: YarnSnapshot, daemon: YarnDaemon): Message | null {
  const { member } = daemon;
  if (daemon.kind === "nodemanager") return checks.idle(snapshot, { member });
  const active = findActiveResourceManager(snapshot);
  if (active === null) return createMessage("yarn/no-one-active");
  if (active !== daemon) return checks.active(snapshot, active);
  if (listFailoverCandidates(snapshot).length > 0) return createMessage("yarn/is-active", { member });
  const [unread] = snapshot.resourceManagers.flatMap((one) => (one === active ? [] : (checkPeerRead(one) ?? [])));
  if (unread !== undefined) return unread;
  // With no standby to take over, running applications survive the restart only if the ResourceManager has a state
  // store. Without a state store, require that no application is running or pending.
  return isApplicationRecoveryEnabled(active) ? null : checks.noApplications(snapshot, { member });
}

/** Returns a blocker if a failed reading hides whether another ResourceManager is active or ready to take over. */
function checkPeerRead(peer: ResourceManager): Message | null {
  const { answer, info, zooKeepers } = peer;
  // The host's connections matter only if the ResourceManager's own report is inconclusive; see `hasZooKeeperSession`.
  const needsConnections = info.kind === "value" && info.value.zooKeeper === "TERMINATED";
  return (
    checkReadingSucceeded("yarn", peer, "status", answer) ??
    checkReadingSucceeded("yarn", peer, "status", info) ??
    (needsConnections ? checkReadingSucceeded("yarn", peer, "zooKeeper", zooKeepers) : null)
  );
}

/**
 * Returns true if the ResourceManager persists application state. If it does not, restarting it kills every running
 * application.
 */
export function isApplicationRecoveryEnabled({
  info,
}: NonNullable<ReturnType<typeof findActiveResourceManager>>): boolean {
  return info.kind === "value" && info.value.keepsApplications;
}
