import { pairsOf } from "../../../probe/parse/key-values";
import type { Command, Limits, NodeAccess } from "../../../ssh/access";
import type { Effect } from "../../engine";
import { controlOf, type Container, type Unit } from "../service-control";
import { runtimeCommand } from "./container";
import { runIfAllowed } from "./host-access";
import { inspectCommand, parseInspection } from "./inspect-container";
import { launchStatusCommand } from "./launch-commands";
import { showUnit } from "./systemd";

const limits: Limits = { deadlineMs: 15_000, maxBytes: 8 << 10 };

/**
 * Returns the first output of a server that the effect started `elapsedMs` ago and that has exited since.
 * Returns null if the server runs, if that cannot be determined, or if the effect is not a start. Throws SshError.
 */
export async function readStartFailure(access: NodeAccess, effect: Effect, elapsedMs: number): Promise<string | null> {
  if (effect.kind !== "run" || effect.controls?.act !== "start") return null;
  const control = controlOf(effect.controls.control);
  // Use a relative time, because the host's clock may differ from this computer's.
  const seconds = Math.ceil(elapsedMs / 1_000) + 1;
  switch (control?.kind) {
    case "systemd":
      return readUnitFailure(access, control, seconds);
    case "container":
      return readContainerFailure(access, control.container, seconds);
    case "plain":
    case "script": {
      const text = await read(access, launchStatusCommand(control, effect.controls.account));
      return text.startsWith("failed\n") ? text.slice("failed\n".length) : null;
    }
    case "supervisor": {
      const ask = (...words: readonly string[]) => read(access, { argv: ["supervisorctl", ...words], runAs: "root" });
      if (!/\s(BACKOFF|EXITED|FATAL)\b/.test(await ask("status", control.program))) return null;
      return `${await ask("tail", control.program, "stdout")}${await ask("tail", control.program, "stderr")}`;
    }
    // `sv start` and the operator's commands report a failure by their exit code.
    case "runit":
    case "commands":
    case "managed":
    case undefined:
      return null;
  }
}

async function read(access: NodeAccess, command: Command): Promise<string> {
  const output = await runIfAllowed(access, command, limits);
  return output === null ? "" : `${output.stdout}${output.stderr}`;
}

async function readUnitFailure(access: NodeAccess, unit: Unit, seconds: number): Promise<string | null> {
  const shown = pairsOf(await read(access, showUnit(unit, ["ActiveState", "SubState", "Result", "ExecMainStatus"])));
  const state = shown.get("ActiveState");
  if (state !== "failed" && state !== "inactive" && shown.get("SubState") !== "auto-restart") return null;
  const which =
    unit.user === undefined ? ["-u", unit.unit] : [`_SYSTEMD_USER_UNIT=${unit.unit}`, `_UID=${unit.user.uid}`];
  const argv = ["journalctl", "--no-pager", "--quiet", "-o", "cat", `--since=-${seconds}s`, ...which] as const;
  const journal = (await read(access, { argv, runAs: "root" })) || (await read(access, { argv }));
  return journal || `${unit.unit}: ${shown.get("Result") ?? state}, status ${shown.get("ExecMainStatus") ?? "?"}`;
}

async function readContainerFailure(access: NodeAccess, container: Container, seconds: number): Promise<string | null> {
  if (container.unit !== undefined) return readUnitFailure(access, container.unit, seconds);
  const output = await runIfAllowed(access, inspectCommand(container, container.name), {
    ...limits,
    maxBytes: 1 << 20,
  });
  const status = parseInspection(output?.stdout ?? "")?.status ?? "";
  if (!["exited", "restarting", "dead", "stopped"].includes(status)) return null;
  return read(access, runtimeCommand(container, "logs", "--since", `${seconds}s`, container.name));
}
