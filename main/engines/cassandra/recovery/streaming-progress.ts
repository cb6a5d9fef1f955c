import { getNamedMember } from "../../../../contract/i18n/facts";
import { createMessage, type Message } from "../../../../contract/i18n/message";
import type { CassandraSnapshot } from "../snapshot";
import type { StreamSession } from "../reading/streams";

/**
 * Returns a message with the bytes streamed so far, or `fallback` if nothing is streaming. It reports the larger of the
 * sent and received totals, because a joining node cannot be queried and its side of the transfer is missing.
 */
export function describeStreamingProgress({ nodes }: CassandraSnapshot, fallback: Message): Message {
  const open = nodes.flatMap(({ readings: { streams } }) =>
    streams.kind === "value" ? streams.value.filter(({ isOver }) => !isOver) : [],
  );
  const sum = (getBytes: (one: StreamSession) => number): number => open.reduce((all, one) => all + getBytes(one), 0);
  const sent = { done: sum((one) => one.sentBytes), all: sum((one) => one.toSendBytes) };
  const received = { done: sum((one) => one.receivedBytes), all: sum((one) => one.toReceiveBytes) };
  const { done, all } = sent.all > received.all ? sent : received;
  return all === 0
    ? fallback
    : createMessage("cassandra/copying", {
        doneBytes: done,
        allBytes: all,
        member: getNamedMember(fallback.facts) ?? "",
      });
}
