import type { PlanStep } from "../../../contract/model/recovery";
import { redact } from "../../../contract/logic/redact";
import { createMessage, type Message } from "../../../contract/i18n/message";
import type { StepEffect } from "../../engine/api/recovery";
import type { ExecutionDeps } from "./live-run";

/** Limits the check rate, because each check starts processes on the host. */
const checkEveryMs = 1_500;
const maxSummaryLength = 600;

interface FailedStart {
  readonly reason: Message;
  readonly output: string;
}

/**
 * Returns a function that reports whether the server that a step started has exited, so that the step need not wait for its timeout.
 * `commandOutput` is null if the command's end was not seen. Unless the command itself failed, two checks in a row must agree: a script may
 * return a moment before the server's process exists.
 */
export function createStartFailureCheck(
  { performer, clock }: ExecutionDeps,
  step: PlanStep,
  effect: StepEffect,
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
    const said = summarizeOutput(first === "" ? commandOutput : first);
    return {
      reason: createMessage(said === "" ? "control/exited-silently" : "control/exited", { node: step.node, said }),
      output,
    };
  };
}

/** Picks the lines that name an error, or the first lines if none does. The step shows the whole output. */
function summarizeOutput(output: string): string {
  const lines = output
    .split("\n")
    .map((line) => line.trim())
    .filter((line) => line !== "");
  const errors = lines.filter((line) =>
    /\b(fatal|error|panic|failed|cannot|could not|invalid|denied)\b|exception/i.test(line),
  );
  return (errors.length > 0 ? errors : lines).slice(0, 3).join(" | ").slice(0, maxSummaryLength);
}
