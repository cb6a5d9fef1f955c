import { createMessage, type Message } from "../../../../contract/i18n/message";
import { createWarning, type Warning } from "../../../../contract/model/warning";
import type { Condition, Step } from "../../api/recovery";
import { buildRolesUnchangedConditions, createStopStartStepBuilders } from "../../shared/process/member-process";
import {
  findActiveResourceManager,
  type ResourceManager,
  type YarnDaemon,
  type YarnSnapshot,
  hasSingleResourceManager,
  hasZooKeeperSession,
} from "../snapshot";
import { createKillStepCommand } from "../../shared/control/service";
import { parseServiceControl } from "../../shared/control/service-control";
import { checks, conditions } from "./conditions";
import { checkReadingSucceeded } from "../../shared/health/failed-readings";
import { listReadyStandbys, listReloadFaults } from "./safety/candidates";
import { createRestartAction } from "../../shared/plans/restart-action";

/**
 * The builders of the steps that stop, start and restart a YARN daemon. The start timeout allows for a ResourceManager
 * to recover all applications.
 */
export const daemonSteps = createStopStartStepBuilders("yarn", conditions, { stopMs: 100_000, startMs: 120_000 });

/** Restarts a running daemon, starts a stopped one, or kills and restarts a hung one. */
export const restartDaemon = createRestartAction<YarnSnapshot, YarnDaemon>({
  action: "yarn/restart-daemon",
  engine: "yarn",
  steps: { ...daemonSteps, stop: buildStopStep },
  answers: [
    "yarn/ResourceManagerStopped",
    "yarn/NodeManagerStopped",
    "yarn/NodeManagerLost",
    "yarn/DaemonHung",
    "yarn/NoActiveResourceManager",
  ],
  verifyWithinMs: 180_000,
  automatic: { kind: "start", answers: ["yarn/ResourceManagerStopped", "yarn/NodeManagerStopped"] },

  listMembers: ({ daemons }) => [...daemons.filter(isDown), ...daemons.filter((one) => !isDown(one))],
  listMemberBlockers: (snapshot, daemon) => (isDown(daemon) ? [] : [findStopBlocker(snapshot, daemon)]),

  describeRestart: (snapshot, daemon) => {
    const { kind, member } = daemon;
    const active = findActiveResourceManager(snapshot)?.member ?? null;
    return {
      safeToStop: listStopPreconditions(daemon, active),
      recovered: [
        conditions.runs(member),
        ...(kind === "nodemanager" && active !== null ? [conditions.heard(member)] : []),
      ],
      warnings:
        !isDown(daemon) && kind === "resourcemanager" && active !== null ? [buildRestartWarning(daemon, active)] : [],
      assumptions: buildRolesUnchangedConditions("yarn", snapshot.resourceManagers),
    };
  },
});

/**
 * A NodeManager that is still trying to register holds the lock that its shutdown needs, and exits only after three timeouts
 * of 30 seconds. If it runs nothing, it is killed, as Hadoop's own stop script does after five seconds.
 */
function buildStopStep(daemon: YarnDaemon, preconditions: readonly Condition[]): Step {
  const stop = daemonSteps.stop(daemon, preconditions);
  const { member, liveness, memberConfig } = daemon;
  if (!isIdleAndUnconnected(daemon) || liveness.kind !== "value" || liveness.value.kind !== "running") return stop;
  const { pid } = liveness.value;
  const { control, account } = memberConfig.settings;
  return {
    ...stop,
    title: createMessage("yarn/step.killUnconnected", { member, pid }),
    effect: createKillStepCommand(parseServiceControl(control), account, pid),
  };
}

function isIdleAndUnconnected(daemon: YarnDaemon): boolean {
  if (daemon.kind !== "nodemanager" || daemon.answer.kind !== "value" || daemon.follows.kind !== "value") return false;
  const { containers, applications } = daemon.answer.value;
  return containers === 0 && !applications && daemon.follows.value.length === 0;
}

function isDown({ memberState }: YarnDaemon): boolean {
  return memberState.kind === "stopped" || memberState.kind === "hung";
}

/** Lists the conditions that must be true immediately before a running daemon is stopped. */
function listStopPreconditions(daemon: YarnDaemon, active: string | null): readonly Condition[] {
  const { kind, member } = daemon;
  if (kind === "nodemanager") return [conditions.idle(member)];
  if (active === member && !isApplicationRecoveryEnabled(daemon))
    return [conditions.active(member), conditions.noApplications(member)];
  return [active === null ? conditions.standing({ member, standing: "yarn/role.standby" }) : conditions.active(active)];
}

function buildRestartWarning({ member }: YarnDaemon, active: string | null): Warning {
  return active === member
    ? createWarning("yarn/warning.nobody-schedules", ["clients-refused during-run"], { member })
    : createWarning("yarn/warning.no-standby", ["clients-refused on-failure"], { member });
}

function findStopBlocker(snapshot: YarnSnapshot, daemon: YarnDaemon): Message | null {
  const { member } = daemon;
  if (daemon.kind === "nodemanager") return checks.idle(snapshot, { member });
  const active = findActiveResourceManager(snapshot);
  if (active === null) {
    // A standby that refuses a changed queue file on becoming active can load it at a start.
    const isStuck = snapshot.resourceManagers.every((one) => one.memberState.kind === "standby" || isDown(one));
    return isStuck && hasZooKeeperSession(daemon) === true ? null : createMessage("yarn/no-one-active");
  }
  if (active !== daemon) return checks.active(snapshot, active);
  if (listReadyStandbys(snapshot).length > 0) return createMessage("yarn/is-active", { member });
  const [unread] = snapshot.resourceManagers.flatMap((one) => (one === active ? [] : (checkPeerRead(one) ?? [])));
  if (unread !== undefined) return unread;
  // With high availability, it comes back as a standby and must become active again.
  const [fault] = hasSingleResourceManager(snapshot) ? [] : listReloadFaults(active);
  if (fault !== undefined) return fault;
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
