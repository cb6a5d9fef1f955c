// After a crash loop, systemd refuses even a manual start until the unit's StartLimitIntervalSec has passed.
import { createMessage, type Message } from "../../../../../contract/i18n/message";
import type { CommandLimits, HostSshClient } from "../../../../remote/ssh/access";
import type { SystemdUnit } from "../../control/service-control";
import { buildSystemctlCommand, parseTimeSpanMs } from "../../control/systemd";
import type { UnitProperties } from "./unit-graph";

const limits: CommandLimits = { deadlineMs: 15_000, maxBytes: 1 << 10 };
const timestampPrecisionMs = 1_000;
/** systemd's default interval is too short to be worth a refusal. */
const maxWaitMs = 10_000 + timestampPrecisionMs;

/** Waits for a start limit that is about to end, and returns a blocker for a longer one. Throws SshError. */
export async function waitForStartLimit(
  access: HostSshClient,
  unit: SystemdUnit,
  properties: UnitProperties | undefined,
): Promise<readonly Message[]> {
  const limit = properties && findReachedStartLimit(properties);
  if (!limit) return [];
  const waitMs = limit.intervalMs + timestampPrecisionMs - (await readAgeMs(access, limit.since));
  if (waitMs <= maxWaitMs) {
    await new Promise((resolve) => setTimeout(resolve, Math.max(waitMs, 0)));
    return [];
  }
  // The operator runs this command, so sudo may ask for a password.
  const command = access.shown(buildSystemctlCommand(unit, "reset-failed", unit.unit)).replace(/^sudo -n /, "sudo ");
  const facts = { node: access.node, unit: unit.unit, command };
  if (waitMs === Infinity) return [createMessage("control/start-limit-endless", facts)];
  return [createMessage("control/start-limit", { ...facts, waitMs })];
}

interface ReachedStartLimit {
  readonly intervalMs: number;
  /** The latest time at which the interval can have begun, as systemctl prints it. */
  readonly since: string;
}

/** systemd does not show its count of starts, and after a crash it keeps the crash as the unit's result. */
export function findReachedStartLimit(properties: UnitProperties): ReachedStartLimit | null {
  const get = (name: string): string => properties.get(name)?.[0] ?? "";
  const burst = Number(get("StartLimitBurst"));
  const intervalMs = parseIntervalMs(
    get("StartLimitIntervalUSec") || get("StartLimitIntervalSec") || get("StartLimitInterval"),
  );
  if (get("ActiveState") !== "failed" || burst === 0 || intervalMs === 0) return null;
  const isReached = get("Result").startsWith("start-limit") || Number(get("NRestarts")) >= burst;
  return isReached ? { intervalMs, since: get("InactiveExitTimestamp") } : null;
}

/** Old versions print a number of microseconds. An interval of a week or more counts as endless. */
function parseIntervalMs(text: string): number {
  const intervalMs = /^\d*$/.test(text) ? Number(text) / 1_000 : parseTimeSpanMs(text);
  return intervalMs === "unknown" ? Infinity : intervalMs;
}

/** Uses the host's clock. A time that cannot be read counts as now, so that the whole interval remains. */
async function readAgeMs(access: HostSshClient, timestamp: string): Promise<number> {
  const { stdout } = await access.run(
    { argv: ["/bin/sh", "-c", 'date -d "${1:-now}" +%s && date +%s', "sh", timestamp] },
    limits,
  );
  const [, thenSeconds = 0, nowSeconds = 0] = /^(\d+)\n(\d+)$/m.exec(stdout) ?? [];
  return Math.max(Number(nowSeconds) - Number(thenSeconds), 0) * 1_000;
}
