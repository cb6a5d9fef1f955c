import { sentence, type Sentence } from "../../../../contract/i18n/message";
import type { Condition, RecoveryAction } from "../../engine";
import { controlObjections, hungPid, isUnknown, layout, nothingToDo, processSteps } from "../../shared/member-process";
import { activeOf, daemonIn, heirsIn, type AnyDaemon, type YarnSnapshot } from "../snapshot";
import { checks, holds } from "./conditions";

/** A ResourceManager that becomes active must first recover all applications. */
const daemonSteps = processSteps("yarn", holds, { stopMs: 100_000, startMs: 120_000 });

/** Restarts a running daemon, starts a stopped one, or kills and restarts a hung one. */
export const restartDaemon: RecoveryAction<YarnSnapshot> = {
  action: "yarn/restart-daemon",
  risk: "R2",
  answers: [
    "yarn/ResourceManagerStopped",
    "yarn/NodeManagerStopped",
    "yarn/NodeManagerLost",
    "yarn/DaemonHung",
    "yarn/NoActiveResourceManager",
    "yarn/NoNodeManager",
  ],
  verifyWithinMs: 180_000,
  byItself: { kind: "start", answers: ["yarn/ResourceManagerStopped", "yarn/NodeManagerStopped"] },

  objections: () => [],
  targets: (snapshot) =>
    snapshot.daemons.map((daemon) => ({ target: daemon.member, objections: objectionsTo(snapshot, daemon) })),

  plan: (snapshot, target) => {
    const daemon = daemonIn(snapshot, target);
    if (daemon === null) return nothingToDo;
    const isThere = daemon.standing.kind !== "stopped" && hungPid(daemon) === null;
    const active = activeOf(snapshot);
    const goal = [
      holds.runs(target),
      ...(daemon.kind === "nodemanager" && active !== null ? [holds.heard(target)] : []),
    ];
    return {
      steps: daemonSteps.restart(daemon, isThere ? safeTo(daemon, active?.member ?? null) : [], goal),
      warnings: isThere && daemon.kind === "resourcemanager" ? [warningOf(daemon, active?.member ?? null)] : [],
      assumptions: layout("yarn", snapshot.resourceManagers),
      goal,
    };
  },
};

/** Lists the conditions that must be true immediately before a running daemon is stopped. */
function safeTo(daemon: AnyDaemon, active: string | null): readonly Condition[] {
  const { kind, member } = daemon;
  if (kind === "nodemanager") return [holds.idle(member)];
  if (active === member && !keepsApplications(daemon)) return [holds.active(member), holds.noApplications(member)];
  return active === null ? [] : [holds.active(active)];
}

function warningOf({ member }: AnyDaemon, active: string | null): Sentence {
  return active === member
    ? sentence("yarn/warning.nobody-schedules", { member })
    : sentence("yarn/warning.no-standby", { member });
}

function objectionsTo(snapshot: YarnSnapshot, daemon: AnyDaemon): readonly Sentence[] {
  const { member, standing } = daemon;
  const always = controlObjections("yarn", daemon);
  if (isUnknown(standing)) return [...always, sentence("yarn/not-read", { member })];
  if (standing.kind === "stopped" || standing.kind === "hung") return always;
  const reason = whyNotStopped(snapshot, daemon);
  return reason === null ? always : [...always, reason];
}

function whyNotStopped(snapshot: YarnSnapshot, daemon: AnyDaemon): Sentence | null {
  const { member } = daemon;
  if (daemon.kind === "nodemanager") return checks.idle(snapshot, { member });
  const active = activeOf(snapshot);
  if (active === null) return sentence("yarn/no-one-active");
  if (active !== daemon) return checks.active(snapshot, active);
  if (heirsIn(snapshot).length > 0) return sentence("yarn/is-active", { member });
  // With no standby to take over, the ResourceManager recovers its applications after the restart only if it has a
  // state store.
  return keepsApplications(active) ? null : checks.noApplications(snapshot, { member });
}

/** Without a state store, restarting the active ResourceManager kills every running application. */
export function keepsApplications({ info }: NonNullable<ReturnType<typeof activeOf>>): boolean {
  return info.kind === "value" && info.value.keepsApplications;
}
