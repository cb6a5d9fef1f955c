import { createMessage, type Message } from "../../../../contract/i18n/message";
import type { ReplicaPosition } from "../../api/data-position";

export type CatchUpCheck = (replicas: readonly ReplicaPosition[]) => Message | null;

/** How long planned work waits for replicas to catch up. */
export const maxCatchUpMs = 30 * 60_000;

/**
 * A replica is in sync once it has applied what its source had when the check first saw the two together. A lag of zero is
 * no test, because a busy replica never has it. The check returns who is still behind, or null.
 */
export function createCatchUpCheck(): CatchUpCheck {
  const marks = new Map<string, string>();
  return (replicas) => {
    const behind = replicas.filter((replica) => {
      const key = JSON.stringify([replica.member, replica.source]);
      const mark = marks.get(key) ?? replica.sourcePosition;
      marks.set(key, mark);
      return !replica.hasReached(mark);
    });
    const [first] = behind;
    return first === undefined
      ? null
      : createMessage("safety/catching-up", { member: first.member, source: first.source });
  };
}
