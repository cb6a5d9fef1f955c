import { redact } from "../../../../contract/logic/redact";
import { parseKeyValueLines } from "../../../remote/probe/parse/key-values";
import type { Command, CommandLimits, HostSshClient } from "../../../remote/ssh/access";
import type { RecoveryStepCommand } from "../../api/recovery";
import { parseServiceControl, type Container, type SystemdUnit } from "./service-control";
import { buildContainerRuntimeCommand } from "./container";
import { runIfSudoAllows } from "./host-access";
import { buildInspectCommand, parseContainerInspection } from "./inspect-container";
import { buildStartupFailureCheckCommand } from "./launch-commands";
import { buildShowUnitCommand } from "./systemd";

const limits: CommandLimits = { deadlineMs: 15_000, maxBytes: 1 << 20 };
const maxOutputLength = 8 << 10;

/**
 * Returns the startup output of a server that a recovery step started `elapsedMs` ago and that has since exited.
 * Returns null if the server is running, its state is unknown, or the step is not a start. Throws SshError.
 */
export async function readStartFailure(
  access: HostSshClient,
  effect: RecoveryStepCommand,
  elapsedMs: number,
): Promise<string | null> {
  const output = await readOutputIfExited(access, effect, elapsedMs);
  // The cause is at the end, after a banner and stack frames that may be much longer than the limit.
  return output && redact(output.replace(/^\s+at \S+\(.*\n/gm, "")).slice(-maxOutputLength);
}

async function readOutputIfExited(
  access: HostSshClient,
  effect: RecoveryStepCommand,
  elapsedMs: number,
): Promise<string | null> {
  if (effect.kind !== "run" || effect.controls?.act !== "start") return null;
  const control = parseServiceControl(effect.controls.control);
  // Select the log entries by their age instead of a timestamp, because the host's clock may differ from this
  // computer's.
  const seconds = Math.ceil(elapsedMs / 1_000) + 1;
  switch (control?.kind) {
    case "systemd":
      return readUnitFailure(access, control, seconds);
    case "container":
      return readContainerFailure(access, control.container, seconds);
    case "plain":
    case "script": {
      const text = await readCommandOutput(access, buildStartupFailureCheckCommand(control, effect.controls.account));
      return text.startsWith("failed\n") ? text.slice("failed\n".length) : null;
    }
    case "supervisor": {
      const runSupervisorctl = (...words: readonly string[]) =>
        readCommandOutput(access, { argv: ["supervisorctl", ...words], runAs: "root" });
      if (!/\s(BACKOFF|EXITED|FATAL)\b/.test(await runSupervisorctl("status", control.program))) return null;
      return `${await runSupervisorctl("tail", control.program, "stdout")}${await runSupervisorctl("tail", control.program, "stderr")}`;
    }
    // The following start methods need no check, because their start command already reports a failure through its exit
    // code.
    case "runit":
    case "commands":
    case "managed":
    case undefined:
      return null;
  }
}

async function readCommandOutput(access: HostSshClient, command: Command): Promise<string> {
  const output = await runIfSudoAllows(access, command, limits);
  return output === null ? "" : `${output.stdout}${output.stderr}`;
}

async function readUnitFailure(access: HostSshClient, unit: SystemdUnit, seconds: number): Promise<string | null> {
  const shown = parseKeyValueLines(
    await readCommandOutput(
      access,
      buildShowUnitCommand(unit, ["ActiveState", "SubState", "Result", "ExecMainStatus"]),
    ),
  );
  const state = shown.get("ActiveState");
  if (state !== "failed" && state !== "inactive" && shown.get("SubState") !== "auto-restart") return null;
  const which =
    unit.user === undefined ? ["-u", unit.unit] : [`_SYSTEMD_USER_UNIT=${unit.unit}`, `_UID=${unit.user.uid}`];
  const argv = ["journalctl", "--no-pager", "--quiet", "-o", "cat", `--since=-${seconds}s`, ...which] as const;
  const journal =
    (await readCommandOutput(access, { argv, runAs: "root" })) || (await readCommandOutput(access, { argv }));
  return journal || `${unit.unit}: ${shown.get("Result") ?? state}, status ${shown.get("ExecMainStatus") ?? "?"}`;
}

async function readContainerFailure(
  access: HostSshClient,
  container: Container,
  seconds: number,
): Promise<string | null> {
  if (container.unit !== undefined) return readUnitFailure(access, container.unit, seconds);
  const output = await runIfSudoAllows(access, buildInspectCommand(container, container.name), limits);
  const status = parseContainerInspection(output?.stdout ?? "")?.status ?? "";
  if (!["exited", "restarting", "dead", "stopped"].includes(status)) return null;
  return readCommandOutput(
    access,
    buildContainerRuntimeCommand(container, "logs", "--since", `${seconds}s`, container.name),
  );
}
