import { setTimeout as pause } from "node:timers/promises";
import { sentence } from "../../../contract/i18n/message";
import type { Clock } from "../../clock";
import type { Performed } from "../ports";
import type { Command, DurableState, LeaseAsk, NodeAccess } from "../../ssh/access";
import { SshError } from "../../ssh/ssh-error";
import { reasonOf } from "../../probe/run-probes";

const keptOutputBytes = 64 << 10;
/**
 * After a connection is lost, this is the extra time beyond the command's timeout for reconnecting and fetching the
 * result.
 */
const patienceMs = 60_000;
/**
 * The first status check comes quickly, because most connections recover at once. Later checks back off exponentially.
 */
const firstLookMs = 200;
const longestLookMs = 2_000;
/**
 * A command starts within milliseconds of being claimed. One that stays claimed this long was killed before it started.
 */
const claimedForMs = 5_000;

export interface DurableParts {
  readonly access: NodeAccess;
  readonly clock: Clock;
  /** Retries a broken connection immediately, skipping its backoff. */
  readonly retryNow: () => void;
  /** Set if the command reboots its host. It then succeeds only once the host reports a new boot. */
  readonly reboots?: true | undefined;
}

/** Runs a command on its node at most once, and tracks it across reconnects until the node reports how it ended. */
export async function performDurably(
  parts: DurableParts,
  id: string,
  command: Command,
  deadlineMs: number,
  lease?: Pick<LeaseAsk, "id" | "livesMs">,
): Promise<Performed> {
  const until = parts.clock.monotonicMs() + deadlineMs + patienceMs;
  try {
    const state = await parts.access.runDurably(id, command, { deadlineMs, maxBytes: keptOutputBytes }, lease);
    return await follow(parts, id, state, until);
  } catch (error) {
    // `runDurably` rejects only if nothing was sent.
    return { kind: "not-sent", reason: reasonOf(error, parts.access.node) };
  }
}

/**
 * Fetches the outcome of a command that was sent earlier, possibly before the app was restarted. Sends nothing that
 * changes the cluster.
 */
export async function recallDurably(parts: DurableParts, id: string, withinMs: number): Promise<Performed> {
  return follow(parts, id, { kind: "unseen" }, parts.clock.monotonicMs() + withinMs);
}

/** Polls the node until it reports the command's outcome. The outcome is unknown if the deadline passes first. */
async function follow(parts: DurableParts, id: string, first: DurableState, until: number): Promise<Performed> {
  const { node } = parts.access;
  let state = first;
  let claimedSinceMs: number | null = null;
  let lookMs = firstLookMs;
  let isHurried = false;
  for (;;) {
    const performed = (parts.reboots ? rebootedBy : performedBy)(node, state);
    if (performed !== null) return performed;
    const nowMs = parts.clock.monotonicMs();
    if (nowMs > until)
      return {
        kind: "unknown",
        reason: parts.reboots ? sentence("recovery/not-rebooted", { node }) : unsettled(node, state),
      };
    claimedSinceMs = state.kind === "claimed" ? (claimedSinceMs ?? nowMs) : null;
    const isStuck = claimedSinceMs !== null && nowMs - claimedSinceMs > claimedForMs;
    if (state.kind !== "none" && !isStuck) {
      await pause(lookMs);
      lookMs = Math.min(longestLookMs, 2 * lookMs);
    }
    // Skip the backoff only once. Most connections recover immediately, and repeated fast retries would trigger
    // fail2ban or sshd's rate limits.
    if (!isHurried) parts.retryNow();
    isHurried = true;
    // The script may still be buffered in a suspended server and arrive later. After the withdrawal it finds its ID
    // taken and does nothing.
    try {
      state = await (state.kind === "none" || isStuck ? parts.access.withdraw(id) : parts.access.reattach(id));
    } catch (error) {
      // The connection leads to a different host, which can neither report on the command nor withdraw it.
      if (error instanceof SshError && error.kind === "way-changed")
        return { kind: "unknown", reason: sentence("probe/end-elsewhere", { node, ...error.facts }) };
      // The node is unreachable, so the state is unknown until the next poll.
      state = { kind: "unseen" };
    }
  }
}

/** Converts the node's command state into an outcome, or returns null if the outcome is not known yet. */
function performedBy(node: string, state: DurableState): Performed | null {
  switch (state.kind) {
    case "none":
    case "claimed":
    case "alive":
    case "unseen":
      return null;
    case "refused":
      return { kind: "not-sent", reason: reasonOf(state.error, node), isRefused: true };
    case "dead":
      return {
        kind: "unknown",
        reason: sentence(state.isRebooted ? "probe/end-rebooted" : "probe/end-unknowable", { node }),
      };
    case "done":
      return { kind: "answered", output: state.output, problem: problemOf(node, state) };
  }
}

/**
 * Returns the outcome of a reboot command. A shutdown can kill the command or its supervisor in any way, so only an
 * error from the command itself counts as a failure.
 */
function rebootedBy(node: string, state: DurableState): Performed | null {
  if (state.kind !== "dead" && state.kind !== "done") return performedBy(node, state);
  if (state.isRebooted === true) return { kind: "answered", output: state.output, problem: null };
  const hasFailed = state.kind === "done" && state.ending.kind !== "killed" && problemOf(node, state) !== null;
  return hasFailed ? performedBy(node, state) : null;
}

function unsettled(node: string, state: DurableState): ReturnType<typeof sentence> {
  return state.kind === "alive" ? sentence("probe/still-running", { node }) : sentence("probe/end-not-seen", { node });
}

function problemOf(
  node: string,
  { ending, by, output }: DurableState & { kind: "done" },
): ReturnType<typeof sentence> | null {
  if (by !== "itself") return sentence(by === "deadline" ? "probe/ended-late" : "probe/ended-by-cancel", { node });
  switch (ending.kind) {
    case "exited":
      return ending.code === 0
        ? null
        : sentence("probe/exit-code", { node, code: ending.code, said: lastLine(output) });
    case "killed":
      return sentence("probe/killed", { node, signal: ending.signal });
    case "start-failed":
      return sentence("probe/start-failed", { node, said: lastLine(output) });
  }
}

/** Returns the last line that is not part of a stack trace, because Java tools print the error before the trace. */
function lastLine(text: string): string {
  const lines = text.trim().split("\n");
  return lines.findLast((line) => !/^\s+at |^\s+\.\.\. \d+ more|^-- StackTrace --/.test(line)) ?? "";
}
