import type { Command } from "../../../ssh/access";
import { quote } from "../../../ssh/quote";
import type { Container, Unit } from "../service-control";
import { runtimeCommand, runtimeWords } from "./container";
import { systemctl, unitScript } from "./systemd";

/** The runtime's default of ten seconds would kill a server in the middle of its shutdown checkpoint. */
const stopSeconds = "90";

/** A failed assertion makes systemd refuse every start, at boot too. Unlike masking, a drop-in works wherever the unit file is. */
function locateFence({ user }: Unit): string {
  return `fence="${user === undefined ? "/etc" : "$HOME/.config"}/systemd/${user === undefined ? "system" : "user"}/$1.d/evenkeel-fence.conf"`;
}

function changesPolicy({ restartPolicy, canUpdatePolicy }: Container): boolean {
  return restartPolicy !== "no" && canUpdatePolicy;
}

function runInTurn(container: Container, ...calls: readonly (readonly string[])[]): Command {
  const script = calls.map((words) => quote([...runtimeWords(container), ...words])).join(" && ");
  return { ...runtimeCommand(container), argv: ["/bin/sh", "-c", script] };
}

/** Starts the container and lifts a fence, if there is one. */
export function startContainer(container: Container): Command {
  const { unit, name, restartPolicy } = container;
  if (unit !== undefined) {
    const lift = `${locateFence(unit)}; [ ! -e "$fence" ] || { rm "$fence" && ctl daemon-reload; }`;
    return unitScript(unit, `${lift} && ctl ${unit.remainsActive ? "restart" : "start"} "$1"`);
  }
  return changesPolicy(container)
    ? runInTurn(container, ["update", `--restart=${restartPolicy}`, name], ["start", name])
    : runtimeCommand(container, "start", name);
}

export function stopContainer(container: Container, isHung: boolean): Command {
  const { unit, name } = container;
  if (unit === undefined) return runtimeCommand(container, "stop", "-t", isHung ? "0" : stopSeconds, name);
  return isHung ? unitScript(unit, killInUnit(container)) : systemctl(unit, "stop", unit.unit);
}

function killInUnit(container: Container): string {
  return `ctl stop --no-block "$1"; ${quote([...runtimeWords(container), "kill", container.name])}; ctl stop "$1"`;
}

/** Stops the container so that neither its restart policy nor a reboot starts it. `startContainer` reverses this. */
export function fenceContainer(container: Container, isHung: boolean): Command {
  const { unit, name } = container;
  if (unit !== undefined) {
    const write = `${locateFence(unit)}; mkdir -p "\${fence%/*}" && printf '[Unit]\\nAssertPathExists=!%s\\n' "$fence" >"$fence" && chmod a+rX "\${fence%/*}" "$fence" && sync "$fence"`;
    return unitScript(
      unit,
      `${write} && ctl daemon-reload && { ${isHung ? killInUnit(container) : 'ctl stop "$1"'}; }`,
    );
  }
  return changesPolicy(container)
    ? runInTurn(container, ["update", "--restart=no", name], ["stop", "-t", isHung ? "0" : stopSeconds, name])
    : stopContainer(container, isHung);
}

/** False if something outside the runtime may still start the fenced container at boot, such as `docker compose up` in a unit. */
export function survivesReboot(container: Container): boolean {
  if (container.unit !== undefined) return true;
  return container.composeProject === "" && (container.restartPolicy === "no" || container.canUpdatePolicy);
}
