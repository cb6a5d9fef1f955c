import { setTimeout as pause } from "node:timers/promises";
import { createMessage } from "../../../contract/i18n/message";
import type { Clock } from "../../clock";
import type { StepOutcome } from "../ports";
import type { Command, DurableState, LeaseRequest, NodeAccess } from "../../ssh/access";
import { SshError } from "../../ssh/ssh-error";
import { describeProbeError } from "../../probe/run-probes";

const maxOutputBytes = 64 << 10;
/**
 * After a connection is lost, this is the extra time beyond the command's timeout for reconnecting and fetching the
 * result.
 */
const reconnectGraceMs = 60_000;
/**
 * The first status check comes quickly, because most connections recover at once. Later checks back off exponentially.
 */
const firstPollDelayMs = 200;
const maxPollDelayMs = 2_000;
/**
 * A command starts within milliseconds of being claimed. One that stays claimed this long was killed before it started.
 */
const staleClaimMs = 5_000;

export interface DurableCommandDeps {
  readonly access: NodeAccess;
  readonly clock: Clock;
  /** Retries a broken connection immediately, skipping its backoff. */
  readonly retryNow: () => void;
  /** Set if the command reboots its host. It then succeeds only once the host reports a new boot. */
  readonly reboots?: true | undefined;
}

/** Runs a command on its node at most once, and tracks it across reconnects until the node reports how it ended. */
export async function performDurably(
  deps: DurableCommandDeps,
  id: string,
  command: Command,
  deadlineMs: number,
  lease?: Pick<LeaseRequest, "id" | "livesMs">,
): Promise<StepOutcome> {
  const until = deps.clock.monotonicMs() + deadlineMs + reconnectGraceMs;
  try {
    const state = await deps.access.runDurably(id, command, { deadlineMs, maxBytes: maxOutputBytes }, lease);
    return await waitForOutcome(deps, id, state, until);
  } catch (error) {
    // `runDurably` rejects only if nothing was sent.
    return { kind: "not-sent", reason: describeProbeError(error, deps.access.node) };
  }
}

/**
 * Fetches the outcome of a command that was sent earlier, possibly before the app was restarted. Sends nothing that
 * changes the cluster.
 */
export async function fetchCommandOutcome(
  deps: DurableCommandDeps,
  id: string,
  withinMs: number,
): Promise<StepOutcome> {
  return waitForOutcome(deps, id, { kind: "unseen" }, deps.clock.monotonicMs() + withinMs);
}

/** Polls the node until it reports the command's outcome. The outcome is unknown if the deadline passes first. */
async function waitForOutcome(
  deps: DurableCommandDeps,
  id: string,
  first: DurableState,
  until: number,
): Promise<StepOutcome> {
  const { node } = deps.access;
  let state = first;
  let claimedSinceMs: number | null = null;
  let pollDelayMs = firstPollDelayMs;
  let hasSkippedBackoff = false;
  for (;;) {
    const performed = (deps.reboots ? toRebootOutcome : toCommandOutcome)(node, state);
    if (performed !== null) return performed;
    const nowMs = deps.clock.monotonicMs();
    if (nowMs > until)
      return {
        kind: "unknown",
        reason: deps.reboots ? createMessage("recovery/not-rebooted", { node }) : describeUnknownOutcome(node, state),
      };
    claimedSinceMs = state.kind === "claimed" ? (claimedSinceMs ?? nowMs) : null;
    const isStuck = claimedSinceMs !== null && nowMs - claimedSinceMs > staleClaimMs;
    if (state.kind !== "none" && !isStuck) {
      await pause(pollDelayMs);
      pollDelayMs = Math.min(maxPollDelayMs, 2 * pollDelayMs);
    }
    // Skip the backoff only once. Most connections recover immediately, and repeated fast retries would trigger
    // fail2ban or sshd's rate limits.
    if (!hasSkippedBackoff) deps.retryNow();
    hasSkippedBackoff = true;
    // The script may still be buffered in a suspended server and arrive later. After the withdrawal it finds its ID
    // taken and does nothing.
    try {
      state = await (state.kind === "none" || isStuck ? deps.access.withdraw(id) : deps.access.reattach(id));
    } catch (error) {
      // The connection leads to a different host, which can neither report on the command nor withdraw it.
      if (error instanceof SshError && error.kind === "way-changed")
        return { kind: "unknown", reason: createMessage("probe/end-elsewhere", { node, ...error.facts }) };
      // The node is unreachable, so the state is unknown until the next poll.
      state = { kind: "unseen" };
    }
  }
}

/** Converts the node's command state into an outcome, or returns null if the outcome is not known yet. */
function toCommandOutcome(node: string, state: DurableState): StepOutcome | null {
  switch (state.kind) {
    case "none":
    case "claimed":
    case "alive":
    case "unseen":
      return null;
    case "refused":
      return { kind: "not-sent", reason: describeProbeError(state.error, node), isRefused: true };
    case "dead":
      return {
        kind: "unknown",
        reason: createMessage(state.isRebooted ? "probe/end-rebooted" : "probe/end-unknowable", { node }),
      };
    case "done":
      return { kind: "answered", output: state.output, problem: describeCommandFailure(node, state) };
  }
}

/**
 * Returns the outcome of a reboot command. A shutdown can kill the command or its supervisor in any way, so only an
 * error from the command itself counts as a failure.
 */
function toRebootOutcome(node: string, state: DurableState): StepOutcome | null {
  if (state.kind !== "dead" && state.kind !== "done") return toCommandOutcome(node, state);
  if (state.isRebooted === true) return { kind: "answered", output: state.output, problem: null };
  const hasFailed =
    state.kind === "done" && state.ending.kind !== "killed" && describeCommandFailure(node, state) !== null;
  return hasFailed ? toCommandOutcome(node, state) : null;
}

function describeUnknownOutcome(node: string, state: DurableState): ReturnType<typeof createMessage> {
  return state.kind === "alive"
    ? createMessage("probe/still-running", { node })
    : createMessage("probe/end-not-seen", { node });
}

function describeCommandFailure(
  node: string,
  { ending, by, output }: DurableState & { kind: "done" },
): ReturnType<typeof createMessage> | null {
  if (by !== "itself") return createMessage(by === "deadline" ? "probe/ended-late" : "probe/ended-by-cancel", { node });
  switch (ending.kind) {
    case "exited":
      return ending.code === 0
        ? null
        : createMessage("probe/exit-code", { node, code: ending.code, said: findErrorLine(output) });
    case "killed":
      return createMessage("probe/killed", { node, signal: ending.signal });
    case "start-failed":
      return createMessage("probe/start-failed", { node, said: findErrorLine(output) });
  }
}

/** Returns the last line that is not part of a stack trace, because Java tools print the error before the trace. */
function findErrorLine(text: string): string {
  const lines = text.trim().split("\n");
  return lines.findLast((line) => !/^\s+at |^\s+\.\.\. \d+ more|^-- StackTrace --/.test(line)) ?? "";
}
