import { createMessage } from "../../../../contract/i18n/message";
import { ValueUnavailableError, ParseError } from "../../../remote/probe/probe";
import { quoteShellArgs } from "../../../remote/ssh/quote";
import { parseKafkaResponse, formatPartitionName } from "./parsers";
import type { PartitionOffsets } from "./group-parsers";

/** For each leaderless partition, the brokers that Kafka would elect as leader if they came back. */
export type EligibleLeaders = ReadonlyMap<string, readonly number[]>;

/**
 * Parses the brokers eligible to lead each partition from a `DescribeTopicPartitions` response:
 * `{"topics":[{"name":"drafts","partitions":[{"isrNodes":[],"eligibleLeaderReplicas":[1],"lastKnownElr":[1]}]}]}`
 */
export function parseEligibleLeaders(text: string): EligibleLeaders {
  return new Map(
    parseKafkaResponse("the leader candidates of offline partitions", text)
      .objects("topics")
      .flatMap((topic) =>
        topic.objects("partitions").map((partition) => {
          const name = formatPartitionName({ topic: topic.text("name"), index: partition.count("partitionIndex") });
          const ids = [...partition.numbers("isrNodes"), ...partition.numbers("eligibleLeaderReplicas")];
          // Fall back to the last known leader (`lastKnownElr`) only if no replica is eligible, because that broker may
          // have lost unflushed data.
          return [name, ids.length > 0 ? ids : partition.numbers("lastKnownElr")] as const;
        }),
      ),
  );
}

/**
 * Builds a script that reads the high watermarks, which a broker checkpoints every five seconds. The script uses only
 * shell builtins.
 */
export function buildReadHighWatermarksScript(directories: readonly string[]): string {
  const files = directories.map((one) => quoteShellArgs([`${one}/replication-offset-checkpoint`]));
  return `for f in ${files.join(" ")}; do
 [ -r "$f" ] && while read -r topic index offset; do [ "$offset" ] && echo "$topic-$index $offset"; done <"$f"
done 2>/dev/null; :`;
}

/** Parses lines of partition name and high watermark, such as `drafts-0 10`. */
export function parseHighWatermarks(text: string): PartitionOffsets {
  if (text.trim() === "") throw new ValueUnavailableError(createMessage("probe/not-told"));
  return new Map(
    text
      .trim()
      .split("\n")
      .map((line) => {
        const [, partition, offset] = /^(\S+-\d+) (\d+)$/.exec(line) ?? [];
        if (partition === undefined) throw new ParseError("up to where the partitions were acknowledged", line);
        return [partition, Number(offset)];
      }),
  );
}
