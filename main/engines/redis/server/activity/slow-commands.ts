// Redis runs one command at a time and does not count the time in its queue, so slow commands delay clients that no counter shows.
import type { ValueReading } from "../../../../remote/probe/probe";
import type { DetectedProblem } from "../../../api/rules";
import type { RedisEngine, RedisServer } from "../model/server";
import { isClientCommand, subtractTotals, sumTotals, type CommandTotals } from "./commands";
import { getClientHost } from "./slow-log";

/** Redis's default for the slow log. */
const slowCommandMs = 10;
/** From this share of the server's time, most requests arrive during a slow command. */
const minBusyRatio = 0.5;
const minCallCount = 2;

type Totals = ValueReading<readonly CommandTotals[]>;

/** Slow commands must fill both the last poll and the last half minute. Without that much history, they only need attention. */
export function detectSlowCommands(engine: RedisEngine, server: RedisServer): Omit<DetectedProblem, "subject"> | null {
  const { commands: now } = server.work;
  const { commands: before, commandsAtIntervals: earlier } = server.workBefore;
  if (now?.kind !== "value" || before?.kind !== "value" || earlier?.kind !== "value") return null;
  const logged = server.slowCalls?.kind === "value" ? server.slowCalls.value : [];
  const measure = (since: Totals) => {
    const slow = subtractTotals(now.value, since.value)
      .filter(isClientCommand)
      // One large key makes a command slow, although its mean over all keys is low.
      .filter(
        ({ name, busyMs, requests }) =>
          busyMs / requests >= slowCommandMs ||
          logged.filter(({ command }) => command === name).length > logged.length / 2,
      )
      .toSorted((one, other) => other.busyMs - one.busyMs);
    const elapsedMs = now.evidence.takenAt - since.evidence.takenAt;
    // The time of a script or transaction includes that of its commands.
    const outer = slow.filter(({ name }) => /^(?:EXEC|EVAL|FCALL)/.test(name));
    const outerMs = sumTotals(outer, "busyMs");
    return { slow, elapsedMs, ratio: Math.min(1, Math.max(outerMs, sumTotals(slow, "busyMs") - outerMs) / elapsedMs) };
  };
  const { slow, elapsedMs, ratio } = measure(earlier);
  const [heaviest] = slow;
  if (heaviest === undefined || heaviest.requests < minCallCount) return null;
  if (ratio < minBusyRatio || measure(before).ratio < minBusyRatio / 2) return null;

  const calls = logged.filter(({ command }) => command === heaviest.name);
  const loggedMs = calls.reduce((sum, { microseconds }) => sum + microseconds / 1_000, 0);
  const clients = [...new Set(calls.map(getClientHost))].toSorted().slice(0, 3).join(", ");
  return {
    level: elapsedMs >= 15_000 ? "degraded" : "watch",
    facts: {
      member: server.member,
      ratio,
      command: calls[0]?.shape ?? heaviest.name,
      meanMs: Math.round(calls.length > 0 ? loggedMs / calls.length : heaviest.busyMs / heaviest.requests),
      clients,
      sender: `${engine}/slow-commands.${clients === "" ? "unlogged" : "from"}`,
      advice: `${engine}/slow-commands.${heaviest.name === "KEYS" ? "scan" : "split"}`,
    },
    evidence: [now.evidence.id],
  };
}
