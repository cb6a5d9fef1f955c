// Which test files `npm run test:all` leaves to the parts of `npm run test:matrix`.

/**
 * Two cores cannot run these files within the limit of `test:all`. They use the current version of each engine, so CI
 * and `npm run test:lab` still select them. Each entry is the start of a path under `test/`.
 */
const deferredFiles: Readonly<Record<string, readonly string[]>> = {
  "every-step": ["live/fail-every-step/mysql", "live/fail-every-step/postgresql", "live/planted/", "live/traces/"],
  installations: [
    "live/changing-servers",
    "live/installations/add",
    "live/installations/discovery",
    "live/installations/etcd",
    "live/installations/mysql",
    "live/installations/patroni",
    "live/installations/postgresql-alarms",
    "live/installations/postgresql-hazards",
    "live/installations/postgresql-salvage",
    "live/installations/postgresql.",
    "live/installations/redis-",
    "live/installations/zookeeper",
    "live/mysql-",
    "live/mysql/recoveries-8",
    "live/mysql/reported-cases",
    "live/mysql/topologies",
    "live/redis-tls",
    "live/without-forwarding",
  ],
  "jvm-installations": [
    "live/elasticsearch-clusters",
    "live/flink-on-yarn",
    "live/hadoop-lost-host",
    "live/hbase-zookeeper",
    "live/hdfs-kerberos",
    "live/jobs/",
    "live/spark-on-yarn",
  ],
  "lost-hosts": [
    "app/lost-host",
    "live/canary/mysql",
    "live/canary/redis",
    "live/canary/servers",
    "live/early-alarm",
    "live/lost-host-cli",
    "live/lost-leader-host",
    "live/redis-stranded-keys",
    "live/team/configuration",
    "live/team/start-check",
    "live/team/unattended",
  ],
  months: ["live/month/"],
  outages: [
    "live/cassandra-starts",
    "live/flink-platform",
    "live/hadoop-platform",
    "live/kafka-starts",
    "live/outage/cassandra",
    "live/outage/kafka",
    "live/outage/mysql",
    "live/outage/zookeeper",
    "live/zookeeper-starts",
  ],
  pages: ["app/every-page", "app/views", "app/statements"],
  "patch-faults": [
    "live/patch/ansible",
    "live/patch/failures",
    "live/patch/outage",
    "live/patch/outranked",
    "live/patch/rolling-gives-way",
    "live/patch/second-leader",
    "live/patch/server",
  ],
  probes: [
    "live/backups",
    "live/causes/etcd",
    "live/causes/patroni",
    "live/causes/redis-replication",
    "live/causes/zookeeper",
    "live/client-activity",
    "live/crashes",
    "live/new-log-errors",
    "live/postgresql-backup",
    "live/postgresql-frozen-disk",
    "live/readiness/",
    "live/restore/postgresql-",
    "live/restore/rebuild-barman",
    "live/restore/second-repository",
    "live/routine-polls",
    "live/start-prerequisites",
    "live/verify/guides",
    "live/verify/mysql",
    "live/work-in-flight",
  ],
  tools: [
    "app/killed",
    "app/mcp",
    "app/practise",
    "integration/import/ansible-differential",
    "integration/lab/",
    "integration/ssh/system-ssh-conformance",
    "integration/tools/write-engine",
  ],
  "window-jobs": [
    "app/activity",
    "app/bad-input",
    "app/causes",
    "app/changing-servers",
    "app/consistency-and-balance",
    "app/discover-again",
    "app/first-start",
    "app/incident",
    "app/kafka-offsets",
    "app/live-pages",
    "app/mysql",
    "app/new-user",
    "app/record.",
    "app/restore-mariadb",
    "app/search-and-logs",
    "app/server-settings",
    "app/terminal",
    "app/transport",
    "app/window-place",
  ],
};

export const deferredPrefixes = Object.entries(deferredFiles).flatMap(([part, starts]) =>
  starts.map((start) => ({ part, prefix: `test/${start}` })),
);

/** Returns the part whose folder holds a file. Only the matrix runs such a file, because it needs other versions or takes long. */
export function getMatrixFolder(file: string): string | null {
  return /^test\/\w+\/matrix\/([^/]+)\//.exec(file)?.[1] ?? null;
}

/** Returns the part of the matrix that a file belongs to, or null for a file of `npm run test:all`. */
export function getMatrixPart(file: string): string | null {
  return getMatrixFolder(file) ?? deferredPrefixes.find(({ prefix }) => file.startsWith(prefix))?.part ?? null;
}
