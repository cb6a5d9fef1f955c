import { describe, expect, it } from "vitest";
import { listExitedMembers, selectExitCauseLines } from "../../../contract/logic/exit-cause";
import { catalogues } from "../../../main/catalogue";
import { kafka } from "../../../main/engines/kafka";
import { engines } from "../../../tools/setup/all-engines";
import { parseLogLines } from "../../../main/monitor/logs/explain-lines";
import { editCase, explainLogLine } from "../../support/field-cases";

const java = {
  "port-in-use": "java.net.BindException: Address already in use",
  "file-denied": "java.io.FileNotFoundException: /data/current/VERSION (Permission denied)",
  "disk-full": "java.io.IOException: No space left on device",
  "read-only-disk": "java.nio.file.FileSystemException: /data/lock: Read-only file system",
  "too-many-files": "java.io.IOException: Too many open files",
  "no-memory": "java.lang.OutOfMemoryError: Java heap space",
  "java-option": "Unrecognized VM option 'UseConcMarkSweepGC'",
  "wrong-java": "Error: Could not find or load main class kafka.Kafka",
};
const postgresql = {
  "port-in-use": 'LOG:  could not bind IPv4 address "0.0.0.0": Address already in use',
  "file-denied": 'FATAL:  could not open file "global/pg_filenode.map": Permission denied',
  "disk-full": 'FATAL:  could not write lock file "postmaster.pid": No space left on device',
  "bad-configuration": 'FATAL:  configuration file "/etc/postgresql/postgresql.conf" contains errors',
  "data-locked": 'FATAL:  lock file "postmaster.pid" already exists',
  "cannot-load": "PANIC:  could not locate a valid checkpoint record",
};
const redis = {
  "port-in-use": "# Warning: Could not create server TCP listening socket *:6379: bind: Address already in use",
  "file-denied": "# Can't open the append-only file: Permission denied",
  "bad-configuration": "*** FATAL CONFIG FILE ERROR (Redis 7.0.15) ***",
  "file-damaged": "# Fatal error loading the DB: Invalid argument. Exiting.",
};

/** What each server logs when it cannot start, by the explanation that the line must get. */
const linesByEngine: Record<string, Record<string, string>> = {
  postgresql,
  patroni: postgresql,
  mysql: {
    "port-in-use": "[ERROR] Can't start server: Bind on TCP/IP port. Got error: 98: Address already in use",
    "file-denied": "mysqld: File './binlog.index' not found (OS errno 13 - Permission denied)",
    "disk-full":
      "[ERROR] [MY-000035] [Server] Disk is full writing './binlog.000007' (OS errno 28 - No space left on device)",
    "bad-configuration": "[ERROR] [MY-000067] [Server] unknown variable 'expire_logs_days=7'.",
    "data-locked": "[ERROR] [MY-012574] [InnoDB] Unable to lock ./ibdata1 error: 11",
  },
  "redis-replication": redis,
  "redis-sentinel": redis,
  "redis-cluster": { ...redis, "bad-configuration": "# Unrecoverable error: corrupted cluster config file." },
  etcd: {
    "port-in-use": "C | etcdmain: listen tcp 127.0.0.1:2380: bind: address already in use",
    "file-denied": '{"level":"fatal","error":"open /var/lib/etcd/member/snap/db: permission denied"}',
    "bad-configuration": "E | etcdmain: error verifying flags, expected IP in URL for binding",
    "data-locked": "C | etcdserver: open wal error: fileutil: file already locked",
    "cannot-load": "C | etcdserver: read wal error (walpb: crc mismatch) and cannot be repaired",
    "data-missing": "C | etcdmain: member 8ecc3f251dea0ec0 has already been bootstrapped",
  },
  zookeeper: {
    ...java,
    "bad-configuration": "Caused by: java.lang.IllegalArgumentException: myid file is missing",
    "cannot-load": "java.io.IOException: The current epoch, 7, is older than the last zxid, 34359738370",
  },
  kafka: {
    ...java,
    "bad-configuration": "org.apache.kafka.common.config.ConfigException: Invalid value x for configuration node.id",
    "data-locked": "org.apache.kafka.common.KafkaException: Failed to acquire lock on file .lock in /data.",
  },
  cassandra: {
    ...java,
    "bad-configuration":
      "org.apache.cassandra.exceptions.ConfigurationException: Invalid yaml. Please remove properties",
  },
  hdfs: {
    ...java,
    "bad-configuration": "ERROR org.apache.hadoop.conf.Configuration: error parsing conf hdfs-site.xml",
    "data-locked": "java.io.IOException: Cannot lock storage /data/name. The directory is already locked",
    "cannot-load":
      "java.io.IOException: There appears to be a gap in the edit log.  We expected txid 1, but got txid 44.",
  },
  elasticsearch: {
    ...java,
    "bad-configuration":
      "Caused by: java.lang.IllegalArgumentException: unknown setting [node.masterr] did you mean [node.master]?",
    "data-locked":
      "Caused by: java.lang.IllegalStateException: failed to obtain node locks, tried [[/var/lib/elasticsearch]]",
    "map-count":
      "bootstrap check failure [1] of [1]: max virtual memory areas vm.max_map_count [65530] is too low, increase to at least [262144]",
  },
  hive: { ...java, "bad-configuration": "Caused by: com.ctc.wstx.exc.WstxParsingException: Illegal character entity" },
  hbase: { ...java, "bad-configuration": "ERROR [main] conf.Configuration: error parsing conf hbase-site.xml" },
  spark: { ...java, "bad-configuration": "org.apache.spark.SparkException: Invalid master URL: spark://sp1" },
  flink: {
    ...java,
    "bad-configuration":
      "org.apache.flink.configuration.IllegalConfigurationException: JobManager memory configuration failed",
  },
  yarn: {
    ...java,
    "bad-configuration": "java.lang.IllegalArgumentException: Illegal capacity of 1.1 for children of queue root",
    "data-locked":
      "NativeDB$DBException: IO error: lock /var/lib/yarn/yarn-nm-state/LOCK: Resource temporarily unavailable",
  },
};

describe.each(engines.map((engine) => ({ id: engine.id, engine })))("$id", ({ id, engine }) => {
  it("explains the usual reasons why a server does not start", () => {
    const lines = Object.entries(linesByEngine[id]!);
    expect(lines.map(([, line]) => explainLogLine(engine, line))).toEqual(lines.map(([cause]) => `${id}/log.${cause}`));
  });

  it("has an explanation for every critical log line", () => {
    const codes = engine.open(({ health }) =>
      health.logs!.patterns.flatMap(({ code, level }) => (level === "critical" ? [code] : [])),
    );
    expect(codes.filter((code) => catalogues.en[code] === undefined)).toEqual([]);
  });

  it("offers the log of any member that has exited", () => {
    const cluster = editCase(engine, "healthy");
    const silent = cluster
      .names()
      .filter((name) =>
        cluster.attempt(
          () => !listExitedMembers(cluster.kill(new RegExp(`^${name}$`)).assess().findings).includes(name),
        ),
      );
    expect(silent).toEqual([]);
  });
});

describe("the lines that say why a server exited", () => {
  const zone = [{ fromMs: 0, offsetMs: 0, name: "UTC" }];
  const select = (...lines: string[]) =>
    selectExitCauseLines(
      kafka.open(({ health }) =>
        parseLogLines(lines.join("\n"), health.logs!, {
          member: "k1",
          node: "k1",
          kind: "file",
          clockOffsetMs: 0,
          zone,
        }),
      ),
    ).map(({ text }) => text);
  const yesterday = "[2026-12-16 09:00:00,000] ERROR java.io.IOException: No space left on device";
  const error = "[2026-12-17 09:14:02,118] ERROR Exiting Kafka due to fatal exception";
  const end = "[2026-12-17 09:14:03,000] INFO shutting down";

  it("are the explained ones, also inside a stack trace", () => {
    expect(select(yesterday, error, java["port-in-use"], "\tat kafka.Kafka.main", end)).toEqual([java["port-in-use"]]);
  });

  it("are the root cause, not the general line that follows it", () => {
    const cause = `Caused by: ${java["port-in-use"]}`;
    expect(select(error, cause, java["port-in-use"], end)).toEqual([cause]);
  });

  it("are the last errors if none is explained", () => expect(select(yesterday, error, end)).toEqual([error]));

  it("do not include an error that the server is known to survive", () =>
    expect(select("[2026-12-17 09:14:02,118] ERROR Unable to send a heartbeat", end)).toEqual([]));

  it("do not include the error of an earlier day", () => expect(select(yesterday, end)).toEqual([]));
});
