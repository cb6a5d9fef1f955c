import { setTimeout as pause } from "node:timers/promises";
import { listSuggestedActions } from "../../contract/logic/suggested-actions";
import type { Assessment } from "../../contract/model/assessment";
import type { AutoRecoveryKind } from "../../contract/model/automatic";
import { listRootFindings } from "../../contract/logic/findings";
import type { RunRecord } from "../../contract/model/recovery";
import type { Lab } from "../lab/start-lab";
import { summarizeFindings, type LabConsole } from "../lab/console";
import { drillFaults, type FaultContext } from "./faults";
import type { DrillClient, DrillTarget } from "./targets";
import { analyzeWrites, type WriteAnalysis, type AcknowledgedWrite } from "./writes";

export interface DrillRound {
  readonly fault: string;
  readonly allowed: readonly AutoRecoveryKind[];
  readonly chance: number;
}

export interface RoundOutcome extends WriteAnalysis {
  /** Whether the overview page had predicted the new leader. Null if the leader did not change. */
  readonly wasForetold: boolean | null;
  readonly runs: readonly RunRecord[];
  /** The problems that remained when the round timed out. */
  readonly left: readonly string[];
}

/**
 * The default fault duration, which is longer than the delay before an automatic recovery starts. The drill does not
 * remove the cause during this time.
 */
const defaultFaultMs = 50_000;
const recoveryTimeoutMs = 190_000;
const writeIntervalMs = 200;
let lastId = 0;

/** Injects one fault into a healthy cluster monitored by `desk`, and waits until the cluster is healthy again. */
export async function runDrillRound(
  lab: Lab,
  subject: DrillTarget,
  evenkeel: LabConsole,
  round: DrillRound,
): Promise<RoundOutcome> {
  const before = await evenkeel.until((seen) => listProblems(seen).length === 0);
  const { clusterId } = before;
  for (const kind of round.allowed) await evenkeel.ask("automatic:allow", { clusterId, kind, mode: "on" });
  const writes: AcknowledgedWrite[] = [];
  const ending = new AbortController();
  const writers = subject.hosts.map((host) => writeContinuously(lab, subject, host, writes, ending.signal));
  let left: readonly string[];
  try {
    await evenkeel.until(() => writes.length >= 5);
    const leader = writes[0]?.host ?? "";
    const [other = "", ...more] = subject.hosts.filter((host) => host !== leader);
    const scene: FaultContext = { lab, unit: subject.unit, leader, others: [other, ...more], chance: round.chance };
    await drillFaults[round.fault]?.begin(scene);
    const lastsMs = drillFaults[round.fault]?.lastsMs ?? defaultFaultMs;
    await (round.allowed.length === 0 ? simulateOperator(evenkeel, lastsMs) : pause(lastsMs));
    left = await recoverCluster(evenkeel, clusterId, writes, async () => drillFaults[round.fault]?.end?.(scene));
  } finally {
    ending.abort();
    await Promise.all(writers);
  }
  const storedIds = await lab.run(writes.at(-1)?.host ?? "", subject.keptScript);
  const seen = analyzeWrites(writes, new Set(storedIds.trim().split("\n").map(Number)));
  const predictedImpact = before.ifGone.filter(({ member }) => member.startsWith(writes[0]?.host ?? ""));
  const wasForetold = seen.successor === null ? null : JSON.stringify(predictedImpact).includes(seen.successor);
  return { ...seen, wasForetold, runs: await evenkeel.ask("recovery:runs", { clusterId }), left };
}

/**
 * Lists the cluster's problems. Disk findings are ignored, because disks are polled only once a minute and the next
 * round need not wait for that.
 */
const listProblems = (seen: Assessment): readonly string[] =>
  summarizeFindings(seen).filter((one) => !/^watch |linux\/Disk/.test(one));

/** Simulates an operator who is watching the overview page when the fault occurs. */
async function simulateOperator(evenkeel: LabConsole, forMs: number): Promise<void> {
  const attempted = new Set<string>();
  for (const until = performance.now() + forMs; performance.now() < until; await pause(1_000))
    await runSuggestedAction(evenkeel, await evenkeel.read(), attempted);
}

/**
 * Removes the cause of the fault, then runs the actions suggested on the overview page as an operator would. Returns
 * the remaining problems.
 */
async function recoverCluster(
  evenkeel: LabConsole,
  clusterId: string,
  writes: readonly AcknowledgedWrite[],
  endCause: () => Promise<unknown>,
): Promise<readonly string[]> {
  const startedAt = performance.now();
  await endCause();
  const attempted = new Set<string>();
  for (; ; await pause(2_000)) {
    for (const { runId } of await evenkeel.ask("recovery:runs", { clusterId })) await evenkeel.ended(runId);
    const seen = await evenkeel.read();
    const isWritten = performance.now() - (writes.at(-1)?.acknowledgedAt ?? 0) < 2_000;
    const wrong = [...listProblems(seen), ...(isWritten ? [] : ["nobody accepts writes"])];
    if (wrong.length === 0 || performance.now() - startedAt > recoveryTimeoutMs) return wrong;
    const { upcoming } = await evenkeel.ask("automatic:read", { clusterId });
    if (upcoming === null || upcoming.heldBy !== null) await runSuggestedAction(evenkeel, seen, attempted);
  }
}

/**
 * Runs the first action that the overview page suggests for a finding older than ten seconds. Each action runs only
 * once.
 */
async function runSuggestedAction(
  evenkeel: LabConsole,
  { findings, recoveries }: Assessment,
  attempted: Set<string>,
): Promise<void> {
  const suggestedActions = listRootFindings(findings)
    .filter(({ level, firstSeenAt }) => level !== "watch" && Date.now() - firstSeenAt > 10_000)
    .flatMap((finding) => listSuggestedActions(finding, findings, recoveries));
  for (const { action, target, objections } of suggestedActions) {
    if (objections.length > 0 || target === null || attempted.has(`${action} ${target}`)) continue;
    try {
      await evenkeel.recover(action, target);
      return void attempted.add(`${action} ${target}`);
    } catch (error) {
      console.log(`  not begun: ${action} ${target}: ${String(error)}`);
    }
  }
}

async function writeContinuously(
  lab: Lab,
  subject: DrillTarget,
  host: string,
  writes: AcknowledgedWrite[],
  signal: AbortSignal,
): Promise<void> {
  let client: DrillClient | null = null;
  for (; !signal.aborted; await pause(writeIntervalMs)) {
    try {
      client ??= await subject.connect(lab.host(host).address);
      const [id, sentAt] = [(lastId += 1), performance.now()];
      if (await client.write(id)) writes.push({ id, host, sentAt, acknowledgedAt: performance.now() });
    } catch {
      // Errors are expected during a fault. Unacknowledged writes are not recorded.
      client?.close();
      client = null;
    }
  }
  client?.close();
}
