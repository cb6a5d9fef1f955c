import type { UnreadData } from "../../api/data-position";
import { formatTruncatedList } from "./name-lists";
import type { KafkaSnapshot } from "../snapshot";

export function listUnreadMessages({ groups }: Pick<KafkaSnapshot, "groups">): readonly UnreadData[] {
  return groups.flatMap(({ name, deleted }) =>
    deleted === null
      ? []
      : { reader: name, deletedCount: deleted.count, places: formatTruncatedList(deleted.partitions) },
  );
}
