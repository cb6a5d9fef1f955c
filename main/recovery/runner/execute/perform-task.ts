// Reaches the command of a task while it runs, and keeps its secrets out of what it prints.
import { readFacts, type ErrorFacts } from "../../../../contract/i18n/facts";
import { removedMarker } from "../../../../contract/logic/custom-commands";
import { hideQuotedOutput } from "../../../../contract/logic/restrict-runs";
import type { RecoveryStepCommand } from "../../../engines/api/recovery";
import type { HostSshClient } from "../../../remote/ssh/access";
import { getCommandRecordDirectory } from "../../../remote/ssh/shell/durable-run";
import { SshError } from "../../../remote/ssh/ssh-error";
import type { StepOutcome } from "../ports";
import { maxOutputBytes } from "./perform-durably";

const outputLimits = { deadlineMs: 10_000, maxBytes: maxOutputBytes };

/** The longest secret goes first, because it may contain another. */
function hideSecrets(text: string, effect: RecoveryStepCommand): string {
  const secrets = effect.kind === "run" ? (effect.typedSecrets ?? []) : [];
  return secrets
    .map(({ value }) => value.trim() || value)
    .toSorted((one, other) => other.length - one.length)
    .reduce((rest, secret) => rest.replaceAll(secret, removedMarker), text);
}

/** An unfinished line may end in a part of a secret. */
function keepWholeLines(text: string): string {
  return text.slice(0, text.lastIndexOf("\n") + 1);
}

export function hideSecretsInOutcome(outcome: StepOutcome, effect: RecoveryStepCommand): StepOutcome {
  if (outcome.kind !== "answered") return outcome;
  const isCutOff = Buffer.byteLength(outcome.output) >= maxOutputBytes;
  if (isCutOff) {
    const output = hideSecrets(keepWholeLines(outcome.output), effect);
    return { ...outcome, output, problem: outcome.problem && hideQuotedOutput(outcome.problem) };
  }
  const { problem } = outcome;
  const said = readFacts<ErrorFacts>(problem?.facts).said;
  return {
    ...outcome,
    output: hideSecrets(outcome.output, effect),
    problem:
      problem !== null && typeof said === "string"
        ? { ...problem, facts: { ...problem.facts, said: hideSecrets(said, effect) } }
        : problem,
  };
}

/** The command's own outcome reports a lost connection, so these requests do not. */
function ignoreSshError(error: unknown): null {
  if (error instanceof SshError) return null;
  throw error;
}

export async function readRunningOutput(
  access: HostSshClient,
  id: string,
  effect: RecoveryStepCommand,
): Promise<string | null> {
  const link = access.state();
  if (link.state !== "ready") return null;
  const script = `cat ${getCommandRecordDirectory(link.isRoot)}/"$1"/out`;
  const result = await access.run({ argv: ["/bin/sh", "-c", script, "sh", id] }, outputLimits).catch(ignoreSshError);
  if (result?.ending.kind !== "exited" || result.ending.code !== 0) return null;
  return hideSecrets(keepWholeLines(result.stdout), effect);
}

export async function cancelCommand(access: HostSshClient, id: string): Promise<void> {
  await access.cancel(id).catch(ignoreSshError);
}
