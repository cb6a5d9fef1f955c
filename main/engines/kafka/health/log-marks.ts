import type { MarkedLine } from "../../api/logs";
import { zooKeeperSessionMarks } from "../../shared/quorum/log-marks";

export const kafkaLogMarks: readonly MarkedLine[] = [
  {
    mark: "start",
    pattern: /Registered .?kafka:type=kafka\.Log4jController/,
    sample: "INFO Registered kafka:type=kafka.Log4jController MBean",
  },
  {
    mark: "ready",
    pattern: /Kafka Server started|\[KafkaServer id=\d+\] started/,
    sample: "INFO [KafkaRaftServer nodeId=1] Kafka Server started",
  },
  { mark: "stop-request", pattern: /due to signal SIGTERM/, sample: "INFO Terminating process due to signal SIGTERM" },
  {
    mark: "connection",
    pattern: /InvalidReceiveException/,
    sample: "org.apache.kafka.common.network.InvalidReceiveException: Invalid receive",
  },
  ...zooKeeperSessionMarks,
];
