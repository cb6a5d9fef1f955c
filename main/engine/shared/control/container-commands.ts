import type { Command } from "../../../ssh/access";
import { quoteShellArgs } from "../../../ssh/quote";
import type { Container, SystemdUnit } from "../service-control";
import { buildRuntimeCommand, getRuntimeArgv } from "./container";
import { buildSystemctlCommand, buildUnitScript } from "./systemd";

/** The runtime's default of ten seconds would kill a server in the middle of its shutdown checkpoint. */
const stopSeconds = "90";

/** A failed assertion makes systemd refuse every start, at boot too. Unlike masking, a drop-in works wherever the unit file is. */
function locateFence({ user }: SystemdUnit): string {
  return `fence="${user === undefined ? "/etc" : "$HOME/.config"}/systemd/${user === undefined ? "system" : "user"}/$1.d/evenkeel-fence.conf"`;
}

function changesPolicy({ restartPolicy, canUpdatePolicy }: Container): boolean {
  return restartPolicy !== "no" && canUpdatePolicy;
}

function chainRuntimeCommands(container: Container, ...calls: readonly (readonly string[])[]): Command {
  const script = calls.map((words) => quoteShellArgs([...getRuntimeArgv(container), ...words])).join(" && ");
  return { ...buildRuntimeCommand(container), argv: ["/bin/sh", "-c", script] };
}

/** Starts the container and lifts a fence, if there is one. */
export function startContainer(container: Container): Command {
  const { unit, name, restartPolicy } = container;
  if (unit !== undefined) {
    const lift = `${locateFence(unit)}; [ ! -e "$fence" ] || { rm "$fence" && ctl daemon-reload; }`;
    return buildUnitScript(unit, `${lift} && ctl ${unit.remainsActive ? "restart" : "start"} "$1"`);
  }
  return changesPolicy(container)
    ? chainRuntimeCommands(container, ["update", `--restart=${restartPolicy}`, name], ["start", name])
    : buildRuntimeCommand(container, "start", name);
}

export function stopContainer(container: Container, isHung: boolean): Command {
  const { unit, name } = container;
  if (unit === undefined) return buildRuntimeCommand(container, "stop", "-t", isHung ? "0" : stopSeconds, name);
  return isHung ? buildUnitScript(unit, killInUnit(container)) : buildSystemctlCommand(unit, "stop", unit.unit);
}

function killInUnit(container: Container): string {
  return `ctl stop --no-block "$1"; ${quoteShellArgs([...getRuntimeArgv(container), "kill", container.name])}; ctl stop "$1"`;
}

/** Stops the container so that neither its restart policy nor a reboot starts it. `startContainer` reverses this. */
export function fenceContainer(container: Container, isHung: boolean): Command {
  const { unit, name } = container;
  if (unit !== undefined) {
    const write = `${locateFence(unit)}; mkdir -p "\${fence%/*}" && printf '[Unit]\\nAssertPathExists=!%s\\n' "$fence" >"$fence" && chmod a+rX "\${fence%/*}" "$fence" && sync "$fence"`;
    return buildUnitScript(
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
    : stopContainer(container, isHung);
}

/** False if something outside the runtime may still start the fenced container at boot, such as `docker compose up` in a unit. */
export function fenceSurvivesReboot(container: Container): boolean {
  if (container.unit !== undefined) return true;
  return container.composeProject === "" && (container.restartPolicy === "no" || container.canUpdatePolicy);
}
