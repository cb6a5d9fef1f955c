import type { MarkedLine } from "../../api/logs";
import { zooKeeperSessionMarks } from "../../shared/quorum/log-marks";

export const zookeeperLogMarks: readonly MarkedLine[] = [
  {
    mark: "start",
    pattern: /Reading configuration from: /,
    sample: "Reading configuration from: /etc/zookeeper/conf/zoo.cfg",
  },
  {
    mark: "monitoring",
    pattern: /Unable to read additional data from client.{0,200}session(?: =|id) 0x0\b/,
    sample:
      "EndOfStreamException: Unable to read additional data from client, it probably closed the socket: address = /10.0.0.2:47594, session = 0x0",
  },
  {
    mark: "monitoring",
    pattern: /Exception reading or writing challenge/,
    beside: /java\.io\.EOFException/,
    sample: "Exception reading or writing challenge\njava.io.EOFException",
  },
  // A follower that stops causes the same lines, but has told its ID.
  {
    mark: "monitoring",
    pattern: /Unexpected exception in LearnerHandler|\* GOODBYE /,
    beside: /closing socket to learner 0\./,
    sample: "Unexpected exception in LearnerHandler:\nSynchronously closing socket to learner 0.",
  },
  ...zooKeeperSessionMarks,
];
