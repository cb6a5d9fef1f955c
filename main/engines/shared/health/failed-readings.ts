import { createMessage, type Message } from "../../../../contract/i18n/message";
import type { Reachability } from "../../../../contract/model/health";
import type { Reading } from "../../../remote/probe/probe";
import { isMemberStateUnknown } from "../process/member-process";
import type { ServerEngineId } from "../messages";

/** The values that a blocker can name. Each has a shared message `unread.<name>`. */
type NeededValue =
  | "process"
  | "status"
  | "replay"
  | "slots"
  | "tablespaces"
  | "zooKeeper"
  | "members"
  | "configuration"
  | "fencing"
  | "data";

export interface ReadMember {
  readonly member: string;
  readonly reachability: Reachability;
  readonly memberState: { readonly kind: string };
}

/**
 * Returns true if a query was sent and failed. A recording that is older than a probe replays that probe as failed with
 * the reason "not reported", which does not count.
 */
export function hasReadingFailed(reading: Reading<unknown> | null): boolean {
  return reading?.kind === "failed" && reading.reason.code !== "probe/not-told";
}

/** Creates the blocker for an action whose safety depends on a value that could not be read from a member. */
export function createUnreadBlocker(engine: ServerEngineId, member: string, value: NeededValue): Message {
  return createMessage(`${engine}/needed-value-unread`, { member, value: `${engine}/unread.${value}` });
}

/**
 * Returns a blocker if a reading failed on a member that is running. A member that is stopped, hung or unreachable does
 * not count, because all its readings fail and each action has its own rules for such a member. Nor does a value that
 * the member reports as not available, for example because of its version.
 */
export function checkReadingSucceeded(
  engine: ServerEngineId,
  { member, reachability, memberState }: ReadMember,
  value: NeededValue,
  reading: Reading<unknown> | null,
): Message | null {
  const isRunning = reachability.state !== "unreachable" && !["stopped", "hung", "unseen"].includes(memberState.kind);
  return isRunning && hasReadingFailed(reading) ? createUnreadBlocker(engine, member, value) : null;
}

/**
 * Returns true if a member on a reachable host does not respond and the reading of its process failed. Such a member may
 * be stopped or hung, although its peers still count it as live until their timeouts expire.
 */
export function mayBeDownUnnoticed({ reachability, memberState }: ReadMember, process: Reading<unknown>): boolean {
  return reachability.state !== "unreachable" && isMemberStateUnknown(memberState) && hasReadingFailed(process);
}

interface ReadProcess extends ReadMember {
  readonly readings: { readonly liveness: Reading<unknown>; readonly activity: Reading<unknown> };
}

/** Returns a blocker if a member that its peers count as live does not respond, and may be stopped or hung. */
export function checkProcessRead(engine: ServerEngineId, one: ReadProcess): Message | null {
  const { liveness, activity } = one.readings;
  const deciding = one.memberState.kind === "silent" ? activity : liveness;
  return mayBeDownUnnoticed(one, deciding) ? createUnreadBlocker(engine, one.member, "process") : null;
}
