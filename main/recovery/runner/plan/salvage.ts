import { createMessage } from "../../../../contract/i18n/message";
import { hasSalvageFailed, isSalvageStep } from "../../../../contract/logic/salvage";
import type { RunRecord } from "../../../../contract/model/recovery";
import type { PlannedSteps, RecoveryStepCommand } from "../../../engines/api/recovery";
import { expectSalvageFailure, withdrawSalvage } from "../../../engines/shared/safety/salvage";
import { wasStepSent } from "../journal/run-state";
import type { RecoveryStepExecutor } from "../ports";

/** An older failure belongs to another outage. */
const failureMemoryMs = 24 * 3_600_000;

/** Adapts a plan's salvage to what its hosts allow and to earlier failures, so that a salvage never prevents a failover. */
export async function confirmSalvage(
  performer: Pick<RecoveryStepExecutor, "verify">,
  plan: PlannedSteps,
  runs: readonly RunRecord[],
  nowMs: number,
): Promise<PlannedSteps> {
  const commands = listSalvageCommands(plan);
  if (commands.length === 0) return plan;
  const failureCount = countFailedSalvages(runs, nowMs);
  if (failureCount > 1) return withdrawSalvage(plan, [createMessage("safety/salvage.failed-twice")]);
  const checks = [...new Set(commands.map(([node]) => node))].map((node) =>
    performer.verify(
      node,
      commands.flatMap(([host, effect]) => (host === node ? [effect] : [])),
    ),
  );
  const obstacles = (await Promise.all(checks)).flat().filter(({ isWarning }) => isWarning !== true);
  if (obstacles.length > 0) return withdrawSalvage(plan, obstacles);
  return failureCount === 0 ? plan : expectSalvageFailure(plan);
}

type HostCommand = readonly [node: string, effect: RecoveryStepCommand];

function listSalvageCommands({ steps }: PlannedSteps): readonly HostCommand[] {
  return steps.filter(isSalvageStep).flatMap(({ node, effect }): readonly HostCommand[] => {
    const source = effect.kind === "run" ? effect.relayedInput : undefined;
    const own: HostCommand = [node, effect];
    return source === undefined ? [own] : [own, [source.node, { kind: "run", command: source.command }]];
  });
}

/** Counts the latest runs that got no further than a failed salvage. */
function countFailedSalvages(runs: readonly RunRecord[], nowMs: number): number {
  const attempts = runs.filter(
    (run) => nowMs - run.approvedAt < failureMemoryMs && (hasSalvageFailed(run) || run.steps.some(wasStepSent)),
  );
  const hasPromoted = ({ steps }: RunRecord): boolean =>
    steps
      .slice(steps.findLastIndex(({ step }) => isSalvageStep(step)) + 1)
      .some(({ step, state, undoes }) => undoes === null && step.undo.kind === "none" && state === "kept");
  return attempts.length - 1 - attempts.findLastIndex((run) => !hasSalvageFailed(run) || hasPromoted(run));
}
