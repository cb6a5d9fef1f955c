import { sentence, type Sentence } from "../../../../contract/i18n/message";
import type { CassandraSnapshot } from "../snapshot";
import type { Stream } from "../streams";

/**
 * Returns a message with the streaming progress, or `what` if nothing is streaming. Uses the larger of the senders' and
 * receivers' totals, because a joining node cannot be queried.
 */
export function whileCopying({ nodes }: CassandraSnapshot, what: Sentence): Sentence {
  const open = nodes.flatMap(({ readings: { streams } }) =>
    streams.kind === "value" ? streams.value.filter(({ isOver }) => !isOver) : [],
  );
  const sum = (bytesOf: (one: Stream) => number): number => open.reduce((all, one) => all + bytesOf(one), 0);
  const sent = { done: sum((one) => one.sentBytes), all: sum((one) => one.toSendBytes) };
  const received = { done: sum((one) => one.receivedBytes), all: sum((one) => one.toReceiveBytes) };
  const { done, all } = sent.all > received.all ? sent : received;
  return all === 0
    ? what
    : sentence("cassandra/copying", { doneBytes: done, allBytes: all, member: what.facts["member"] ?? "" });
}
