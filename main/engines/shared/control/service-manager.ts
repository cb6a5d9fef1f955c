import { ParseError, type Probe } from "../../../remote/probe/probe";
import { parseKeyValueLines } from "../../../remote/probe/parse/key-values";
import type { Command } from "../../../remote/ssh/access";
import { quoteShellArgs } from "../../../remote/ssh/quote";
import { staysFencedAfterReboot } from "./container-commands";
import { buildShowUnitCommand, parseTimeSpanMs } from "./systemd";
import { canFence, buildFenceCommand } from "./service";
import { parseServiceControl, type ServiceControl } from "./service-control";

/** The restart behaviour of a member's service manager, and whether the login user may stop the service. */
export interface ServiceManagerState {
  /**
   * The delay before the process is restarted automatically. Null if it is not restarted; `unknown` if this cannot be
   * determined.
   */
  readonly restartsAfterMs: number | null | "unknown";
  /** True if the service is starting or waiting to be restarted. */
  readonly isStarting: boolean;
  readonly startsAtBoot: boolean;
  /** True if the unit is masked. It cannot be started, but a running process continues until it is stopped. */
  readonly isMasked: boolean;
  /** Whether the login user may stop the service. `asks` means that sudo will prompt for a password. */
  readonly mayStop: "yes" | "asks" | "no";
}

/**
 * Defines the shell function `may ACCOUNT COMMAND...`, which checks whether the login user may run the command as that
 * account. It prints `may=yes`, `may=no`, or `may=asks` if sudo needs a password.
 */
const sudoCheckFunction = `may() { as=$1; shift; case $(id -un) in root|"$as") as=;; esac; [ "$as" ] || { echo may=yes; return; }
 said=$(sudo -n -l -u "$as" -- "$@" 2>&1) && { echo may=yes; return; }
 case $said in *password*) echo may=asks ;; *) echo may=no ;; esac; }`;

const unitProperties = ["Restart", "RestartUSec", "ActiveState", "SubState", "UnitFileState"];

/**
 * Creates the probe that reads a service's restart policy and whether the login user may stop the service. The probe
 * spawns processes on the host, so it runs only for recoveries and not in regular polls.
 */
export function createServiceManagerProbe(control: string): Probe<ServiceManagerState> {
  const known = parseServiceControl(control) ?? { kind: "plain", argv: ["unknown"], workingDirectory: "/" };
  const fence = buildFenceCommand(known, "root", null);
  const unit = known.kind === "systemd" ? known : known.kind === "container" ? known.container.unit : undefined;
  const show = unit === undefined ? null : buildShowUnitCommand(unit, unitProperties);
  const script = `${sudoCheckFunction}\n${show === null ? "" : `${quoteShellArgs(show.argv)}\n`}${canFence(known) ? 'may "$@"' : "echo may=no"}`;
  const words = canFence(known) ? [fence.runAs ?? "", ...fence.argv] : [];
  const command: Command = {
    argv: ["/bin/sh", "-c", script, "sh", ...words],
    ...(show?.runAs !== undefined && { runAs: show.runAs }),
  };
  const parse = (text: string): ServiceManagerState => {
    const managerState = parseServiceManagerState(unit === undefined ? known.kind : "systemd", text);
    if (known.kind !== "container") return managerState;
    const { container } = known;
    const neverRestarts = unit === undefined && container.runtime !== "other" && container.restartPolicy === "no";
    return {
      ...managerState,
      startsAtBoot: !staysFencedAfterReboot(container),
      ...(neverRestarts && { restartsAfterMs: null }),
    };
  };
  return { ask: { kind: "run", command }, parse, asked: "for-recoveries" };
}

/**
 * Parses output like the following. For service managers other than systemd, only the last line is present.
 * ```
 * Restart=on-failure
 * RestartUSec=5s
 * ActiveState=activating
 * SubState=auto-restart
 * UnitFileState=enabled
 * may=yes
 * ```
 */
export function parseServiceManagerState(kind: ServiceControl["kind"], text: string): ServiceManagerState {
  const properties = parseKeyValueLines(text);
  const mayStop = properties.get("may");
  if (mayStop !== "yes" && mayStop !== "asks" && mayStop !== "no")
    throw new ParseError("the process's service manager", text);
  const isUnmanaged = kind === "plain" || kind === "script";
  if (kind !== "systemd")
    return {
      // The restart delay is unknown for a server that is started manually, by a cluster manager or by the operator's
      // own commands. For runit, supervisor and container runtimes, assume one second.
      restartsAfterMs: isUnmanaged || kind === "managed" || kind === "commands" ? "unknown" : 1_000,
      isStarting: false,
      startsAtBoot: !isUnmanaged,
      isMasked: false,
      mayStop: isUnmanaged ? "yes" : mayStop,
    };
  const restart = properties.get("Restart");
  if (restart === undefined) throw new ParseError("the unit's restart state", text);
  return {
    restartsAfterMs: restart === "no" ? null : parseTimeSpanMs(properties.get("RestartUSec") ?? ""),
    isStarting: properties.get("ActiveState") === "activating" || properties.get("SubState") === "auto-restart",
    startsAtBoot: properties.get("UnitFileState") === "enabled",
    isMasked: properties.get("UnitFileState")?.startsWith("masked") === true,
    mayStop,
  };
}
