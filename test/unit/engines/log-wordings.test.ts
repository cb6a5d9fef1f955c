// Lines whose wording differs between versions, and lines that resemble an error and are none. They were filled in from the
// format strings of the releases named.
import { expect, it } from "vitest";
import { cassandra } from "../../../main/engines/cassandra";
import { kafka } from "../../../main/engines/kafka";
import { redisClusterEngine as redis } from "../../../main/engines/redis/cluster";
import { spark } from "../../../main/engines/spark";
import { yarn } from "../../../main/engines/yarn";
import { zookeeper } from "../../../main/engines/zookeeper";
import { parseLog } from "../../support/inquiry";

const engines = { cassandra, kafka, redis, spark, yarn, zookeeper };

it.each([
  ["yarn 2.10", "memory-exceeded", "Container [pid=7,containerID=c] is running beyond physical memory limits. "],
  [
    "yarn 3.4",
    "memory-exceeded",
    "Container [pid=7,containerID=c] is running 4096B beyond the 'PHYSICAL' memory limit. ",
  ],
  ["zookeeper 3.4", "packet-too-large", "java.io.IOException: Len error 2097152"],
  ["zookeeper 3.9", "packet-too-large", "Len error. A message from /10.0.0.7:40112 with advertised length of 2097152"],
  [
    "zookeeper 3.9",
    "leader-lost",
    "Shutdown called. For the reason Not sufficient followers synced, only synced with sids: [ [3] ]",
  ],
  ["zookeeper 3.9", "digest", "Digests are not matching. Value is Zxid."],
  ["zookeeper 3.9", null, "Digest version not the same on zxid."],
  ["zookeeper 3.9", null, "Last transaction was partial."],
  ["cassandra 5.0", "no-seeds", "java.lang.RuntimeException: Unable to gossip with any peers"],
  ["cassandra 5.0", null, "Unable to gossip with any peers but continuing anyway since node is in its own seed list"],
  ["kafka 2.8", "unclean-stop", "Attempting recovery for all logs in /data since no clean shutdown file was found"],
  ["kafka 4.4", "unclean-stop", "Recovering 6 logs from /data since no clean shutdown file was found"],
  [
    "kafka 4.4",
    "offsets-topic",
    "Auto topic creation failed for __consumer_offsets with error 'INVALID_REPLICATION_FACTOR': Unable",
  ],
  [
    "kafka 3.9",
    "id-mismatch",
    "Stored node id 3 doesn't match previous node id 2 in /var/lib/kafka/a/meta.properties.",
  ],
  ["kafka on Java 17", "java-option", "Initial heap size set to a larger value than the maximum heap size"],
  ["redis 7.0", "log-unopened", "Can't open the log file: No such file or directory"],
  ["spark 4.3", "registration-failed", "Worker registration failed: Duplicate worker ID"],
  ["spark 4.3", null, "Worker registration failed. Attempted to re-register worker at same address: sp2:41233"],
  ["redis 7.0", "append-fails", "Can't recover from AOF write error when the AOF fsync policy is 'always'. Exiting..."],
  ["redis 7.0", null, "AOF write error looks solved, Redis can write again."],
  ["redis 7.0", "file-damaged", "Short read or OOM loading DB. Unrecoverable error, aborting now."],
  ["redis 7.0", "file-damaged", "Wrong RDB checksum expected: (1f) but got (2e). Aborting now."],
  ["redis 7.0", null, "Fatal error loading the DB: Permission denied. Exiting."],
  ["redis 8", null, "Fatal error loading the DB, check server logs. Exiting."],
  ["redis 8", "file-denied", "Fatal error: can't open the RDB file dump.rdb for reading: Permission denied"],
  ["redis 8", "file-damaged", "Wrong signature trying to load DB from file"],
  ["redis (Valkey) 9", "failover-won", "Failover election won: I'm the new primary."],
])("%s: %s: %s", (release, name, text) => {
  const engine = engines[release.split(" ")[0]];
  const [{ explanation }] = parseLog(engine, "a", text);
  expect(explanation?.code ?? null).toBe(name && `${engine.id}/log.${name}`);
});
