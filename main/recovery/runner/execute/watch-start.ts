import type { Cluster } from "../../../../contract/model/inventory";
import type { PlanStep } from "../../../../contract/model/recovery";
import { summarizeStartFailure } from "../../../../contract/logic/exit-cause";
import { redact } from "../../../../contract/logic/redact";
import { createMessage, type Message } from "../../../../contract/i18n/message";
import type { RecoveryStepCommand } from "../../../engines/api/recovery";
import type { ExecutionDeps } from "./live-run";

/** The minimum interval between checks for a failed server start. Each check spawns processes on the host. */
const checkEveryMs = 1_500;

interface FailedStart {
  readonly reason: Message;
  readonly output: string;
}

/**
 * Creates a check for whether a newly started server has already exited, so that the start step can fail before its
 * timeout. After a successful start command, the process must be missing twice in a row, because a start script may
 * return before the process exists. Nothing is checked if the command was not seen to finish (`commandOutput` is null).
 */
export function createStartFailureCheck(
  { performer, clock, getEngineForCluster }: ExecutionDeps,
  cluster: Cluster,
  step: PlanStep,
  effect: RecoveryStepCommand,
  sentAt: number | null,
  commandOutput: string | null,
): (hasCommandFailed: boolean) => Promise<FailedStart | null> {
  let checkedAtMs = -Infinity;
  let hadExited = false;
  return async (hasCommandFailed) => {
    if (effect.kind !== "run" || effect.controls?.act !== "start" || commandOutput === null) return null;
    if (clock.monotonicMs() - checkedAtMs < checkEveryMs) return null;
    const read = await performer.readStartFailure(step, effect, clock.nowMs() - (sentAt ?? clock.nowMs()));
    checkedAtMs = clock.monotonicMs();
    const isConfirmed = hasCommandFailed || hadExited;
    hadExited = read !== null;
    if (read === null || !isConfirmed) return null;
    const first = redact(read).trim();
    const output = commandOutput.includes(first) ? commandOutput : `${commandOutput}${first}\n`;
    const marks = getEngineForCluster(cluster).open(({ health }) => health.logs?.marks ?? []);
    const outputSummary = summarizeStartFailure(first === "" ? commandOutput : first, marks);
    return {
      reason: createMessage(outputSummary === "" ? "control/exited-silently" : "control/exited", {
        node: step.node,
        said: outputSummary,
      }),
      output,
    };
  };
}
