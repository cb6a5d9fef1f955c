import { setTimeout as pause } from "node:timers/promises";
import { expect } from "vitest";
import { listFindingSpans, listTakeovers } from "../../contract/logic/story";
import { explainTakeover } from "../../contract/logic/why-takeover";
import type { Lab } from "../../tools/lab/start-lab";
import { openConsole, type Console } from "../../tools/lab/console";

const clockPlayMs = 1_500;

/**
 * Opens a desktop that keeps the past, as the app does. What it gives is called once another has taken over from `old`, and holds that desktop's
 * answer to "why did it fail over" against it.
 */
export async function watchTakeover(
  lab: Lab,
  console: Console,
  mend: (() => Promise<unknown>)[],
): Promise<(old: string) => Promise<void>> {
  const openedAt = Date.now();
  const desk = openConsole(lab.sshConfigPath, undefined, true);
  mend.push(() => desk.close());
  const { clusterId } = await desk.keep(console.cluster(), console.name());
  await desk.until(({ members }) => members.every(({ role }) => role.state === "known"));
  const told = async (): Promise<unknown> => {
    await desk.read();
    await desk.explained();
    const past = await desk.ask("past:read", { clusterId, fromMs: 0, untilMs: Date.now() });
    const [takeover] = listTakeovers(past);
    const found = listFindingSpans(past).find(({ finding }) => finding.code.endsWith("Stopped"));
    if (takeover === undefined || found === undefined) return { takeover, found };
    const { noticed } = explainTakeover(takeover, past, []);
    const [evidenceId = ""] = found.finding.evidence;
    return {
      led: takeover.before?.member,
      // Not by a line of the scenario before.
      isNoticed: noticed !== null && noticed.fromMs >= openedAt,
      hasEvidence: (await desk.ask("evidence:read", { clusterId, evidenceId, atMs: found.fromMs })) !== null,
    };
  };
  // The clocks of hosts are known no better, and a line must not seem older than the first reading.
  await pause(clockPlayMs);
  return (old) =>
    expect.poll(told, { timeout: 30_000, interval: 500 }).toEqual({ led: old, isNoticed: true, hasEvidence: true });
}
