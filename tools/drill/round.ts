import { setTimeout as pause } from "node:timers/promises";
import { actsFor } from "../../contract/logic/acts";
import type { Assessment } from "../../contract/model/assessment";
import type { AutomaticKind } from "../../contract/model/automatic";
import { worstFirst } from "../../contract/logic/findings";
import type { RunRecord } from "../../contract/model/recovery";
import type { Lab } from "../lab/start-lab";
import { verdict, type Console } from "../lab/console";
import { faults, type Scene } from "./faults";
import type { Client, Subject } from "./subjects";
import { seenOf, type Seen, type Write } from "./writes";

export interface Round {
  readonly fault: string;
  readonly allowed: readonly AutomaticKind[];
  readonly chance: number;
}

export interface Outcome extends Seen {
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
const aloneMs = 50_000;
const mostMs = 190_000;
const writesEveryMs = 200;
let lastId = 0;

/** Injects one fault into a healthy cluster monitored by `desk`, and waits until the cluster is healthy again. */
export async function playRound(lab: Lab, subject: Subject, desk: Console, round: Round): Promise<Outcome> {
  const before = await desk.until((seen) => wrongIn(seen).length === 0);
  const { clusterId } = before;
  for (const kind of round.allowed) await desk.ask("automatic:allow", { clusterId, kind, mode: "on" });
  const writes: Write[] = [];
  const ending = new AbortController();
  const writers = subject.hosts.map((host) => keepWriting(lab, subject, host, writes, ending.signal));
  let left: readonly string[];
  try {
    await desk.until(() => writes.length >= 5);
    const leader = writes[0]?.host ?? "";
    const [other = "", ...more] = subject.hosts.filter((host) => host !== leader);
    const scene: Scene = { lab, unit: subject.unit, leader, others: [other, ...more], chance: round.chance };
    await faults[round.fault]?.begin(scene);
    const lastsMs = faults[round.fault]?.lastsMs ?? aloneMs;
    await (round.allowed.length === 0 ? watchByHand(desk, lastsMs) : pause(lastsMs));
    left = await seeThrough(desk, clusterId, writes, async () => faults[round.fault]?.end?.(scene));
  } finally {
    ending.abort();
    await Promise.all(writers);
  }
  const kept = await lab.run(writes.at(-1)?.host ?? "", subject.keptScript);
  const seen = seenOf(writes, new Set(kept.trim().split("\n").map(Number)));
  const foretold = before.ifGone.filter(({ member }) => member.startsWith(writes[0]?.host ?? ""));
  const wasForetold = seen.successor === null ? null : JSON.stringify(foretold).includes(seen.successor);
  return { ...seen, wasForetold, runs: await desk.ask("recovery:runs", { clusterId }), left };
}

/**
 * Lists the cluster's problems. Disk findings are ignored, because disks are polled only once a minute and the next
 * round need not wait for that.
 */
const wrongIn = (seen: Assessment): readonly string[] =>
  verdict(seen).filter((one) => !/^watch |linux\/Disk/.test(one));

/** Simulates an operator who is watching the overview page when the fault occurs. */
async function watchByHand(desk: Console, forMs: number): Promise<void> {
  const pressed = new Set<string>();
  for (const until = performance.now() + forMs; performance.now() < until; await pause(1_000))
    await pressWhatHelps(desk, await desk.read(), pressed);
}

/**
 * Removes the cause of the fault, then runs the actions suggested on the overview page as an operator would. Returns
 * the remaining problems.
 */
async function seeThrough(
  desk: Console,
  clusterId: string,
  writes: readonly Write[],
  endCause: () => Promise<unknown>,
): Promise<readonly string[]> {
  const beganAt = performance.now();
  await endCause();
  const pressed = new Set<string>();
  for (; ; await pause(2_000)) {
    for (const { runId } of await desk.ask("recovery:runs", { clusterId })) await desk.ended(runId);
    const seen = await desk.read();
    const isWritten = performance.now() - (writes.at(-1)?.acknowledgedAt ?? 0) < 2_000;
    const wrong = [...wrongIn(seen), ...(isWritten ? [] : ["nobody takes writes"])];
    if (wrong.length === 0 || performance.now() - beganAt > mostMs) return wrong;
    const { upcoming } = await desk.ask("automatic:read", { clusterId });
    if (upcoming === null || upcoming.heldBy !== null) await pressWhatHelps(desk, seen, pressed);
  }
}

/**
 * Runs the first action that the overview page suggests for a finding older than ten seconds. Each action runs only
 * once.
 */
async function pressWhatHelps(
  desk: Console,
  { findings, recoveries }: Assessment,
  pressed: Set<string>,
): Promise<void> {
  const acts = worstFirst(findings)
    .filter(({ level, firstSeenAt }) => level !== "watch" && Date.now() - firstSeenAt > 10_000)
    .flatMap((finding) => actsFor(finding, findings, recoveries));
  for (const { action, target, objections } of acts) {
    if (objections.length > 0 || target === null || pressed.has(`${action} ${target}`)) continue;
    try {
      await desk.recover(action, target);
      return void pressed.add(`${action} ${target}`);
    } catch (error) {
      console.log(`  not begun: ${action} ${target}: ${String(error)}`);
    }
  }
}

async function keepWriting(
  lab: Lab,
  subject: Subject,
  host: string,
  writes: Write[],
  signal: AbortSignal,
): Promise<void> {
  let client: Client | null = null;
  for (; !signal.aborted; await pause(writesEveryMs)) {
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
