import { createMessage, type Message } from "../../../../contract/i18n/message";
import { parseKeyValueLines } from "../../../remote/probe/parse/key-values";
import type { Command } from "../../../remote/ssh/access";
import type { SystemdUnit } from "./service-control";
import { findUnitBystanders, listUnitProcesses, formatProcessList, type ProcessRow } from "./process-table";
import { hasPacemakerDropIn, buildSystemctlScriptCommand } from "./systemd";
import { loadScript } from "../../../remote/ssh/script";
import { listStoppedUnits } from "./bootstrap-unit";
import type { KnownPrograms } from "../../api/programs";

/**
 * Defines the shell function `absent PATH`, which succeeds only if the path definitely does not exist. It fails if the
 * path is relative, or the login user cannot search the parent directory.
 */
export const pathIsAbsentShellFunction = `absent() { case $1 in /*) ;; *) return 1;; esac; [ ! -e "$1" ] || return 1; up=$1
 while up=\${up%/*}; [ "$up" ] && [ ! -e "$up" ]; do :; done; [ -x "$up/" ]; }`;

/** Its text is part of the sudoers lines for a user unit. */
const unitCheckScript = `${pathIsAbsentShellFunction}\n${loadScript(new URL("./unit-check.sh", import.meta.url))}`;

/**
 * Builds the command that checks whether a systemd unit can be stopped and started. Set `checksFiles` to false if the
 * unit runs a container: the paths in its ExecStart are then inside the container and cannot be checked on the host.
 */
export function buildUnitPrerequisitesCommand(unit: SystemdUnit, checksFiles: boolean): Command {
  const command = buildSystemctlScriptCommand(unit, unitCheckScript, checksFiles ? "files" : "");
  return unit.user === undefined ? { argv: command.argv } : command;
}

/** Describes how a plan stops or starts one member. */
export interface PlannedStopOrStart {
  readonly node: string;
  readonly account: string;
  /** The process ID; 0 if the plan does not specify one. */
  readonly pid: number;
  /** True if the plan stops, kills or fences the server. */
  readonly stops: boolean;
  /**
   * True if the server must be startable: the plan either starts it, or stops it while it is working and may need to
   * start it again.
   */
  readonly needsStart: boolean;
  /** True if the plan only kills or fences a failed server. Side effects that lose no data then do not block it. */
  readonly isOnlyFenced?: boolean;
  /** By these, the checks recognize what else runs in the server's unit and start scripts. */
  readonly programs: KnownPrograms;
}

/**
 * Parses the output of a pre-start check into one message per missing program, directory, file or account, or
 * unwritable path.
 */
export function parseMissingStartPrerequisites(text: string, node: string): readonly Message[] {
  const lines = [...new Set(text.split("\n"))];
  return lines.flatMap((line) => {
    const part = (["program", "directory", "file", "unwritable", "account"] as const).find((word) =>
      line.startsWith(`${word} `),
    );
    return part === undefined
      ? []
      : [createMessage(`control/start-needs.${part}`, { node, name: line.slice(part.length + 1) })];
  });
}

/**
 * Parses the output of `buildUnitPrerequisitesCommand` into the reasons why a systemd unit cannot be stopped or started.
 * `table` is the host's process table, or null if the unit runs a container.
 */
export function listSystemdUnitBlockers(
  control: SystemdUnit,
  { node, pid, stops, needsStart }: PlannedStopOrStart,
  text: string,
  table: readonly ProcessRow[] | null,
): readonly Message[] {
  const { unit, user, remainsActive } = control;
  const shown = parseKeyValueLines(text);
  const params = { node, unit };
  if (hasPacemakerDropIn(shown.get("DropInPaths") ?? ""))
    return [createMessage("control/managed", { node, manager: "Pacemaker" })];
  const state = shown.get("LoadState") ?? "";
  if (state !== "loaded" && (needsStart || state !== "masked"))
    return [createMessage("control/unit-not-loaded", { ...params, state })];
  const blockers: Message[] = [];
  if ((stops && shown.get("RefuseManualStop") === "yes") || (needsStart && shown.get("RefuseManualStart") === "yes"))
    blockers.push(createMessage("control/unit-refuses", params));
  if (stops && needsStart && shown.get("Transient") === "yes")
    blockers.push(createMessage("control/unit-transient", params));
  if (table !== null) {
    const group = listStoppedUnits(control).flatMap((name) => listUnitProcesses(table, name, user?.uid));
    const bystanders = findUnitBystanders(group, shown, pid);
    // Block the plan if it would stop a systemd unit that also contains unrelated processes (`bystanders`), because
    // they would be killed. Starting a `RemainAfterExit` unit counts as a stop too, because it requires `systemctl
    // restart`.
    if ((stops || remainsActive) && bystanders.length > 0)
      blockers.push(createMessage("control/unit-shared", { ...params, processes: formatProcessList(bystanders) }));
    if (stops && table.some((row) => row.pid === pid) && !group.some((row) => row.pid === pid))
      blockers.push(createMessage("control/outside-unit", { ...params, pid }));
    if (!stops && !remainsActive && shown.get("SubState") === "exited")
      blockers.push(createMessage("control/unit-still-active", params));
  }
  const dependents = [...new Set(text.match(/(?<=^dependent ).+/gm))].join(", ");
  if (stops && needsStart && dependents !== "")
    blockers.push(createMessage("control/unit-required", { ...params, dependents }));
  return [...blockers, ...(needsStart ? parseMissingStartPrerequisites(text, node) : [])];
}
