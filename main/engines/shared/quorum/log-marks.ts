import type { MarkedLine } from "../../api/logs";

/** Both ends of a ZooKeeper session log this when the other closes it. */
export const zooKeeperSessionMarks: readonly MarkedLine[] = [
  {
    mark: "connection",
    pattern: /EndOfStreamException/,
    sample: "EndOfStreamException: Unable to read additional data from client, it probably closed the socket",
  },
];
