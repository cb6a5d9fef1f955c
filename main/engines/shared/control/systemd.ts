import type { Command } from "../../../remote/ssh/access";
import type { ExternalOrchestrator, ServiceControl, SystemdUnit } from "./service-control";

/** Returns the unit through which a server or its container is stopped and started. */
export function findUnit(control: ServiceControl | null): SystemdUnit | null {
  if (control?.kind === "container") return control.container.unit ?? null;
  return control?.kind === "systemd" ? control : null;
}

/** Builds a `systemctl` command that runs as root or, for a user unit, as the unit's owner. */
export function buildSystemctlCommand({ user }: SystemdUnit, ...args: readonly string[]): Command {
  if (user === undefined) return { argv: ["systemctl", ...args], runAs: "root" };
  return {
    argv: ["env", `XDG_RUNTIME_DIR=/run/user/${user.uid}`, "systemctl", "--user", ...args],
    runAs: user.account,
  };
}

/**
 * Builds a `systemctl show` command for a unit's properties. For a system unit, it runs without sudo. On RHEL 7, it fails
 * if systemd 219 lacks one of them.
 */
export function buildShowUnitCommand(unit: SystemdUnit, properties: readonly string[]): Command {
  const command = buildSystemctlCommand(unit, "show", unit.unit, ...properties.flatMap((name) => ["-p", name]));
  return unit.user === undefined ? { argv: command.argv } : command;
}

/**
 * Builds a command that runs a shell script for a unit. In the script, `$1` is the unit name and `ctl` stands for
 * `systemctl` or `systemctl --user`.
 */
export function buildSystemctlScriptCommand(unit: SystemdUnit, script: string, ...args: readonly string[]): Command {
  const { user } = unit;
  const ctl = user === undefined ? "systemctl" : `XDG_RUNTIME_DIR=/run/user/${user.uid} systemctl --user`;
  const argv = ["/bin/sh", "-c", script.replace(/\bctl\b/g, ctl), "sh", unit.unit, ...args] as const;
  return { argv, runAs: user?.account ?? "root" };
}

/**
 * Returns true for systemd units that launch arbitrary programs, such as cron or sshd. Evenkeel never treats such a
 * unit as the server's service, even if the server is its only process.
 */
export function isGenericLauncherUnit(unit: string): boolean {
  const names =
    /^(rc[-.]local|(boot|after)[-.]local|user@\d+|sshd?(@.*)?|dropbear|crond?|cronie|anacron|atd|(\w+-)?getty@.*|cloud-(init|config|final).*|google-startup-scripts|waagent|walinuxagent|amazon-ssm-agent|salt-minion|puppet|containerd|docker|podman(-restart)?|supervisord?|runit|monit|run-[ur][0-9a-f]+)\.service$/;
  return names.test(unit) || findOrchestratorForUnit(unit) !== null;
}

/** Returns the external cluster management software that this systemd unit belongs to, or null if there is none. */
export function findOrchestratorForUnit(unit: string): ExternalOrchestrator | null {
  if (/^pacemaker(_remote)?\.service$/.test(unit)) return "Pacemaker";
  if (unit.startsWith("cloudera-scm-")) return "Cloudera Manager";
  if (unit === "ambari-agent.service") return "Ambari";
  return /^(kubelet|k3s(-agent)?|rke2-(server|agent))\.service$/.test(unit) ? "Kubernetes" : null;
}

/**
 * Returns true if the unit is managed by Pacemaker, which adds the drop-in 50-pacemaker.conf to every unit that it
 * starts.
 */
export function hasPacemakerDropIn(dropInPaths: string): boolean {
  return dropInPaths.includes("/50-pacemaker.conf");
}

/**
 * Returns the innermost service of a cgroup path such as
 * `0::/user.slice/user-1000.slice/user@1000.service/app.slice/x.service`.
 */
export function findCgroupUnit(cgroup: string, account: string): SystemdUnit | null {
  const unit = cgroup.split("/").findLast((part) => part.endsWith(".service"));
  if (unit === undefined) return null;
  const uid = /\/user@(\d+)\.service\/.*\.service/.exec(cgroup)?.[1];
  return { unit, ...(uid !== undefined && { user: { account, uid: Number(uid) } }) };
}

const msPerTimeUnit: Readonly<Record<string, number>> = {
  us: 0.001,
  ms: 1,
  s: 1_000,
  min: 60_000,
  h: 3_600_000,
  d: 86_400_000,
};

/** Parses a systemd time span such as `1min 30s 200ms`. */
export function parseTimeSpanMs(text: string): number | "unknown" {
  const parts = text.split(" ").map((part) => /^([\d.]+)([a-z]+)$/.exec(part));
  const known = parts.map((part) => Number(part?.[1]) * (msPerTimeUnit[part?.[2] ?? ""] ?? Number.NaN));
  const sum = known.reduce((one, other) => one + other, 0);
  return Number.isFinite(sum) ? sum : "unknown";
}
