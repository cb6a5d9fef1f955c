import type { ProcessExit } from "../../../../contract/model/logs";
import { buildContainerRuntimeCommand } from "../control/container";
import { runIfSudoAllows } from "../control/host-access";
import { getUnderlyingProcessControl, parseServiceControl } from "../control/service-control";
import { buildShowUnitCommand, findUnit, isGenericLauncherUnit } from "../control/systemd";
import { buildExitReasonCommand, parseExitReason, type ExitReason } from "./exit-reason";
import { parseKeyValueLines } from "../../../remote/probe/parse/key-values";
import type { Command, HostSshClient } from "../../../remote/ssh/access";

const limits = { deadlineMs: 5_000, maxBytes: 4_096 };
const containerFormat = "Status={{.State.Status}} ExitCode={{.State.ExitCode}} OOMKilled={{.State.OOMKilled}}";

/** Asks the service manager or container runtime how a member's process ended. Returns null if it does not say. Throws SshError. */
export async function readProcessExit(access: HostSshClient, controlSetting: string): Promise<ProcessExit | null> {
  const command = buildExitCommand(controlSetting);
  const output = command && (await runIfSudoAllows(access, command, limits, false));
  return output && parseProcessExit(output.stdout);
}

export interface UnitExit {
  readonly reason: ExitReason;
  /** True if systemd has started the running process on its own, because the one before had exited. */
  readonly wasRestartedAfterExit: boolean;
}

/** `pid` is the server's process, if it runs. Returns null unless one systemd unit runs the server. Throws SshError. */
export async function readUnitExit(
  access: HostSshClient,
  controlSetting: string,
  pid: number | null,
): Promise<UnitExit | null> {
  const command = buildExitReasonCommand(controlSetting);
  const output = command && (await runIfSudoAllows(access, command, limits, false));
  const shown = parseKeyValueLines(output?.stdout ?? "");
  if (output === null || !shown.has("Result")) return null;
  // NRestarts exists since systemd 235, and a start by hand resets it.
  const wasRestartedAfterExit = Number(shown.get("NRestarts")) > 0 && shown.get("MainPID") === String(pid);
  return { reason: parseExitReason(output.stdout), wasRestartedAfterExit };
}

function buildExitCommand(controlSetting: string): Command | null {
  const control = getUnderlyingProcessControl(parseServiceControl(controlSetting));
  const unit = findUnit(control);
  if (unit !== null)
    return isGenericLauncherUnit(unit.unit)
      ? null
      : buildShowUnitCommand(unit, ["SubState", "Result", "ExecMainCode", "ExecMainStatus"]);
  if (control?.kind !== "container" || control.container.runtime === "other") return null;
  return buildContainerRuntimeCommand(
    control.container,
    "container",
    "inspect",
    "--format",
    containerFormat,
    control.container.name,
  );
}

export function parseProcessExit(text: string): ProcessExit | null {
  const shown = parseKeyValueLines(text.replaceAll(" ", "\n"));
  const [result, status] = [shown.get("Result"), shown.get("ExecMainStatus") ?? shown.get("ExitCode")];
  if (/^(running|start.*)$/.test(shown.get("SubState") ?? shown.get("Status") ?? "")) return "restarted";
  // Docker also sets its flag if the server survived the loss of a child process.
  if (result === "oom-kill" || (shown.get("OOMKilled") === "true" && status === "137")) return "out-of-memory";
  // Code 2 means a signal. A shell or a runtime reports it as 128 plus its number.
  if (status !== "137" && !(status === "9" && shown.get("ExecMainCode") === "2")) return null;
  if (result === "timeout") return "timed-out";
  // A later start that failed before it had a main process leaves the old status in place.
  // Debian's PostgreSQL unit reports `exit-code` after a kill, because its stop command then fails.
  return result === "protocol" || result === "resources" ? null : "killed";
}
