import type { Command } from "../../../remote/ssh/access";
import { ParseError } from "../../../remote/probe/probe";
import { parseKeyValueLines } from "../../../remote/probe/parse/key-values";
import { buildShowUnitCommand } from "../control/systemd";
import { parseServiceControl } from "../control/service-control";

/**
 * Why a member's process is not running, according to systemd. `asked`: it was stopped on request or not started since
 * boot. `kept-down`: systemd gave up restarting it. `starting`: systemd is about to start it. `untold`: the reason is
 * unknown.
 */
export type ExitReason = "crashed" | "asked" | "kept-down" | "starting" | "untold";

/** Returns the command that queries the exit reason; null if the process does not belong to one systemd unit. */
export function buildExitReasonCommand(control: string): Command | null {
  const known = parseServiceControl(control);
  return known?.kind === "systemd" && known.bootstrapUnit === undefined
    ? buildShowUnitCommand(known, ["ActiveState", "Result", "ExecMainStatus", "Restart", "NRestarts", "MainPID"])
    : null;
}

/** On SIGTERM, Java exits with status 143, and programs without a handler are reported with signal 15. */
const cleanExitStatuses = new Set(["0", "15", "143"]);

/**
 * Parses `systemctl show` output into the reason why a process exited. The result `timeout` counts as a requested stop,
 * because systemd kills a process that stops too slowly.
 * ```
 * ActiveState=failed
 * Result=signal
 * ExecMainStatus=9
 * Restart=no
 * ```
 */
export function parseExitReason(text: string): ExitReason {
  const properties = parseKeyValueLines(text);
  const [state, result, status, restart] = ["ActiveState", "Result", "ExecMainStatus", "Restart"].map((name) =>
    properties.get(name),
  );
  if (state === undefined || result === undefined || status === undefined)
    throw new ParseError("the process's exit status", text);
  if (state !== "failed" && state !== "inactive") return "starting";
  if (result === "success" || result === "timeout" || cleanExitStatuses.has(status)) return "asked";
  return restart === "no" ? "crashed" : "kept-down";
}
