import type { Command } from "../../../remote/ssh/access";
import { quoteShellArgs } from "../../../remote/ssh/quote";
import type { Container, SystemdUnit } from "./service-control";
import { buildContainerRuntimeCommand, getContainerRuntimeArgv } from "./container";
import { buildSystemctlCommand, buildSystemctlScriptCommand } from "./systemd";
import { buildFlushCommand } from "./portable-shell";

/**
 * How long to wait for a container to stop. The default of ten seconds would kill a server during its shutdown
 * checkpoint.
 */
const stopSeconds = "90";

/**
 * Returns a shell assignment that sets `$fence` to the path of a systemd drop-in file. Evenkeel uses this file to fence
 * a unit, that is, to prevent it from starting. `systemctl mask` is not used, because it does not work for every unit
 * file location.
 */
function locateFence({ user }: SystemdUnit): string {
  return `fence="${user === undefined ? "/etc" : "$HOME/.config"}/systemd/${user === undefined ? "system" : "user"}/$1.d/evenkeel-fence.conf"`;
}

function changesPolicy({ restartPolicy, canUpdatePolicy }: Container): boolean {
  return restartPolicy !== "no" && canUpdatePolicy;
}

function chainRuntimeCommands(container: Container, ...calls: readonly (readonly string[])[]): Command {
  const script = calls.map((words) => quoteShellArgs([...getContainerRuntimeArgv(container), ...words])).join(" && ");
  return { ...buildContainerRuntimeCommand(container), argv: ["/bin/sh", "-c", script] };
}

/**
 * Builds the command that starts a container. If Evenkeel had disabled the container's restarts (fenced it), the
 * command first undoes that.
 */
export function buildContainerStartCommand(container: Container): Command {
  const { unit, name, restartPolicy } = container;
  if (unit !== undefined) {
    const lift = `${locateFence(unit)}; [ ! -e "$fence" ] || { rm "$fence" && ctl daemon-reload; }`;
    return buildSystemctlScriptCommand(unit, `${lift} && ctl ${unit.remainsActive ? "restart" : "start"} "$1"`);
  }
  return changesPolicy(container)
    ? chainRuntimeCommands(container, ["update", `--restart=${restartPolicy}`, name], ["start", name])
    : buildContainerRuntimeCommand(container, "start", name);
}

export function buildContainerStopCommand(container: Container, isHung: boolean): Command {
  const { unit, name } = container;
  if (unit === undefined)
    return buildContainerRuntimeCommand(container, "stop", "-t", isHung ? "0" : stopSeconds, name);
  return isHung
    ? buildSystemctlScriptCommand(unit, killInUnit(container))
    : buildSystemctlCommand(unit, "stop", unit.unit);
}

function killInUnit(container: Container): string {
  return `ctl stop --no-block "$1"; ${quoteShellArgs([...getContainerRuntimeArgv(container), "kill", container.name])}; ctl stop "$1"`;
}

/**
 * Builds the command that stops a container and prevents its restart policy or a reboot from starting it again.
 * `buildContainerStartCommand` reverses this.
 */
export function buildContainerFenceCommand(container: Container, isHung: boolean): Command {
  const { unit, name } = container;
  if (unit !== undefined) {
    const write = `${locateFence(unit)}; mkdir -p "\${fence%/*}" && printf '[Unit]\\nAssertPathExists=!%s\\n' "$fence" >"$fence" && chmod a+rX "\${fence%/*}" "$fence" && ${buildFlushCommand('"$fence"')}`;
    return buildSystemctlScriptCommand(
      unit,
      `${write} && ctl daemon-reload && { ${isHung ? killInUnit(container) : 'ctl stop "$1"'}; }`,
    );
  }
  return changesPolicy(container)
    ? chainRuntimeCommands(
        container,
        ["update", "--restart=no", name],
        ["stop", "-t", isHung ? "0" : stopSeconds, name],
      )
    : buildContainerStopCommand(container, isHung);
}

/**
 * Returns true if a container that Evenkeel has stopped and disabled (fenced) stays stopped after a reboot. A Compose
 * container may start again, because `docker compose up` can run at boot.
 */
export function staysFencedAfterReboot(container: Container): boolean {
  if (container.unit !== undefined) return true;
  return container.composeProject === "" && (container.restartPolicy === "no" || container.canUpdatePolicy);
}
