// An operator who runs what the overview page suggests.
import { setTimeout as pause } from "node:timers/promises";
import { dataLostCode, getDismissalCode } from "../../contract/logic/findings";
import type { Assessment } from "../../contract/model/assessment";
import type { LabConsole } from "../lab/console";
import { describeRun } from "./evidence";
import { listAdvice, listProblems } from "./operator";
import type { Stage } from "./stage";
import type { Writer } from "./writer";

const healWithinMs = 190_000;
/** How long a finding has stood before the operator acts on it. */
const reactionMs = 10_000;

/** Responds to the findings for as long as a fault lasts. */
export async function followAdviceFor(stage: Stage, evenkeel: LabConsole, forMs: number): Promise<void> {
  const attempted = new Set<string>();
  for (const untilMs = performance.now() + forMs; performance.now() < untilMs; await pause(1_000))
    await runSuggestedAction(stage, evenkeel, await evenkeel.read(), attempted);
}

/** Runs the suggested actions until the cluster is healthy and takes writes. Returns the problems that remain. */
export async function healCluster(stage: Stage, evenkeel: LabConsole, writer: Writer): Promise<readonly string[]> {
  const attempted = new Set<string>();
  const { clusterId } = await evenkeel.read();
  for (const untilMs = performance.now() + healWithinMs; ; await pause(2_000)) {
    for (const { runId } of await evenkeel.ask("recovery:runs", { clusterId })) await evenkeel.ended(runId);
    const [seen, host] = await Promise.all([evenkeel.read(), writer.waitForWrite(5_000)]);
    await acceptCountedLosses(evenkeel, seen);
    const left = [...listProblems(seen), ...(host === null ? ["no server takes writes"] : [])];
    if (left.length === 0 || performance.now() > untilMs) return left;
    const { upcoming } = await evenkeel.ask("automatic:read", { clusterId });
    if (upcoming === null || upcoming.heldBy !== null) await runSuggestedAction(stage, evenkeel, seen, attempted);
  }
}

/** A loss that a run has counted on the old leader's disk stays a finding until an operator accepts it. */
async function acceptCountedLosses(evenkeel: LabConsole, { clusterId, findings }: Assessment): Promise<void> {
  const losses = findings.filter(({ code }) => code === dataLostCode);
  if (losses.length === 0) return;
  const counted = (await evenkeel.ask("recovery:runs", { clusterId })).flatMap(({ comparisons = [] }) => comparisons);
  const codes = losses
    .filter(({ facts }) =>
      counted.some(({ member, count }) => member === facts["predecessor"] && count === facts["count"]),
    )
    .flatMap((finding) => getDismissalCode(finding) ?? []);
  if (codes.length > 0) await evenkeel.ask("finding:dismiss", { clusterId, codes });
}

/** Runs the first suggested action that can begin. Each runs only once, so that a failed run fails the round. */
async function runSuggestedAction(
  stage: Stage,
  evenkeel: LabConsole,
  seen: Assessment,
  attempted: Set<string>,
): Promise<void> {
  for (const { action, target } of listAdvice(seen, reactionMs)) {
    if (attempted.has(`${action} ${target}`)) continue;
    try {
      stage.note(describeRun(await evenkeel.recover(action, target)));
      return void attempted.add(`${action} ${target}`);
    } catch (error) {
      stage.note(`not begun: ${action} ${target}: ${String(error)}`);
    }
  }
}
