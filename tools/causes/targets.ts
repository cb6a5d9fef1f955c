// What the injector must know about the servers of each lab cluster. Evenkeel gets none of these facts.
import { redisTlsCliCommand, redisTlsLogin } from "../lab/clusters/redis-tls";

export interface Target {
  readonly recipe: string;
  /** Tells the cluster from others that `add` finds on the same hosts. */
  readonly engine: string;
  readonly unit: string;
  /** How long a slow server may need to start, or to fail at it. */
  readonly startMs?: number;
  readonly program: string;
  readonly configFile: string;
  readonly dataDirectories: readonly [string, ...string[]];
  /** The port that the other members connect to. */
  readonly port: number;
  /** Returns the command that adds a setting to the configuration file. */
  readonly set: (name: string, value: string) => string;
  readonly numericSetting: string;
  /** Makes the server listen on loopback only. */
  readonly loopbackSetting: readonly [name: string, value: string];
  /** Succeeds on a host whose server does its part. It is the referee of whether a fault does harm. */
  readonly serves: string;
  /** The certificate that the server shows to its peers. Its key, `ca.crt` and `ca.key` are beside it. */
  readonly certificate?: string;
  readonly login?: { readonly user: string; readonly password: string };
}

function inFile(configFile: string, separator: string): Pick<Target, "configFile" | "set"> {
  return { configFile, set: (name, value) => `echo "${name}${separator}${value}" >>${configFile}` };
}

function inSiteFile(configFile: string): Pick<Target, "configFile" | "set"> {
  const set: Target["set"] = (name, value) =>
    `sed -i 's|</configuration>|<property><name>${name}</name><value>${value}</value></property>\\n&|' ${configFile}`;
  return { configFile, set };
}

const isPrimaryOrStreaming = `cd /; runuser -u postgres -- psql -XAtc "select not pg_is_in_recovery() or exists (select from pg_stat_wal_receiver where status = 'streaming')" | grep -x t`;

const redis = {
  unit: "redis-server",
  program: "/usr/bin/redis-check-rdb",
  ...inFile("/etc/redis/redis.conf", " "),
  dataDirectories: ["/var/lib/redis"],
  port: 6379,
  numericSetting: "maxclients",
  loopbackSetting: ["bind", "127.0.0.1"],
  serves: "redis-cli info | grep -cE '^(role:master|master_link_status:up|rdb_last_bgsave_status:ok)' | grep -x 2",
} as const;

const mariadb = {
  engine: "mysql",
  unit: "mariadb",
  program: "/usr/sbin/mariadbd",
  ...inFile("/etc/mysql/mariadb.conf.d/90-lab.cnf", " = "),
  dataDirectories: ["/var/lib/mysql"],
  port: 3306,
  numericSetting: "max_connections",
  loopbackSetting: ["bind_address", "127.0.0.1"],
  serves: String.raw`state=$(mysql -e 'SHOW SLAVE STATUS\G') && { [ -z "$state" ] || [ "$(echo "$state" | grep -c '_Running: Yes')" = 2 ]; }`,
} as const;

export const targets: readonly Target[] = [
  {
    recipe: "postgresql",
    engine: "postgresql",
    unit: "postgresql@15-main",
    program: "/usr/lib/postgresql/15/bin/postgres",
    ...inFile("/etc/postgresql/15/main/conf.d/lab.conf", " = "),
    dataDirectories: ["/var/lib/postgresql/15/main"],
    port: 5432,
    numericSetting: "max_connections",
    loopbackSetting: ["listen_addresses", "localhost"],
    serves: isPrimaryOrStreaming,
  },
  {
    recipe: "mariadb",
    ...mariadb,
  },
  {
    recipe: "redis-replication",
    engine: "redis-replication",
    ...redis,
  },
  {
    recipe: "etcd",
    engine: "etcd",
    unit: "etcd",
    program: "/usr/bin/etcd",
    ...inFile("/etc/default/etcd", "="),
    dataDirectories: ["/var/lib/etcd"],
    port: 2380,
    numericSetting: "ETCD_SNAPSHOT_COUNT",
    loopbackSetting: ["ETCD_LISTEN_PEER_URLS", "http://127.0.0.1:2380"],
    serves: "ETCDCTL_API=3 etcdctl --endpoints $(hostname -I | cut -d ' ' -f 1):2379 endpoint health",
  },
  {
    recipe: "zookeeper",
    engine: "zookeeper",
    unit: "zookeeper",
    startMs: 10_000,
    program: "/usr/share/java/zookeeper.jar",
    ...inFile("/etc/zookeeper/conf/zoo.cfg", "="),
    dataDirectories: ["/var/lib/zookeeper"],
    port: 3888,
    numericSetting: "maxClientCnxns",
    loopbackSetting: ["clientPortAddress", "127.0.0.1"],
    serves: "echo mntr | nc -N $(hostname -i) 2181 | grep -E 'leader|follower'",
  },

  { recipe: "redis-sentinel", engine: "redis-sentinel", ...redis },
  {
    recipe: "sentinel-tls",
    engine: "redis-sentinel",
    ...redis,
    serves: redis.serves.replace("redis-cli", redisTlsCliCommand),
    certificate: "/etc/redis/tls/r.crt",
    login: redisTlsLogin,
  },
  {
    recipe: "redis-cluster",
    engine: "redis-cluster",
    ...redis,
    port: 16379,
    serves: `${redis.serves} && redis-cli cluster info | grep cluster_state:ok && ! redis-cli cluster nodes | grep fail`,
  },
  {
    recipe: "mysql",
    ...mariadb,
    unit: "mysqld",
    startMs: 15_000,
    program: "/usr/sbin/mysqld",
    ...inFile("/etc/my.cnf", " = "),
    serves: mariadb.serves.replace("SLAVE", "REPLICA"),
  },
  {
    recipe: "galera",
    ...mariadb,
    startMs: 20_000,
    port: 4567,
    loopbackSetting: ["wsrep_provider_options", "gcache.size=16M;gmcast.listen_addr=tcp://127.0.0.1:4567"],
    serves: `mysql -e "SHOW STATUS LIKE 'wsrep_local_state_comment'" | grep Synced`,
  },
  {
    recipe: "patroni",
    engine: "patroni",
    unit: "patroni",
    startMs: 20_000,
    program: "/usr/bin/patroni",
    configFile: "/etc/patroni/config.yml",
    set: (name, value) => `echo "  ${name}: ${value}" >>/etc/patroni/config.yml`,
    dataDirectories: ["/var/lib/postgresql/15/patroni"],
    port: 5432,
    numericSetting: "pg_ctl_timeout",
    loopbackSetting: ["listen", "127.0.0.1:5432"],
    serves: `curl -sf localhost:8008/health || exit; ${isPrimaryOrStreaming}`,
  },
  {
    recipe: "kafka-combined",
    engine: "kafka",
    unit: "kafka",
    startMs: 35_000,
    program: "/usr/bin/java",
    ...inFile("/opt/kafka-3.9.2/config/server.properties", "="),
    dataDirectories: ["/var/lib/kafka/a", "/var/lib/kafka/b"],
    port: 9092,
    numericSetting: "num.io.threads",
    loopbackSetting: ["listeners", "PLAINTEXT://127.0.0.1:9092,CLIENTS://127.0.0.1:9094,CONTROLLER://127.0.0.1:9093"],
    // The bytes are an ApiVersions request. A broker repeats its correlation ID, and another program on the port does not.
    serves: String.raw`for host in m1 m2 m3; do printf '\0\0\0\12\0\22\0\0\0\0\0\1\0\0' | nc -w 1 $host 9092 | od -An -j4 -N4 -tx1 | grep -q '00 00 00 01' || exit 1; done`,
  },
  {
    recipe: "cassandra",
    engine: "cassandra",
    unit: "cassandra",
    startMs: 45_000,
    program: "/usr/bin/java",
    ...inFile("/opt/cassandra-5.0.9/conf/cassandra.yaml", ": "),
    dataDirectories: ["/var/lib/cassandra/data"],
    port: 7000,
    numericSetting: "max_hints_delivery_threads",
    loopbackSetting: ["rpc_address", "127.0.0.1"],
    // The bytes are an OPTIONS request.
    serves: String.raw`for host in cs1 cs2 cs3; do nc -zw 2 $host 7000 && printf '\4\0\0\0\5\0\0\0\0' | nc -w 3 $host 9042 | grep -qa CQL || exit 1; done`,
  },
  {
    recipe: "elasticsearch",
    engine: "elasticsearch",
    unit: "elasticsearch",
    startMs: 45_000,
    program: "/opt/elasticsearch-7.17.28/bin/elasticsearch",
    ...inFile("/etc/elasticsearch/elasticsearch.yml", ": "),
    dataDirectories: ["/var/lib/elasticsearch"],
    port: 9300,
    numericSetting: "thread_pool.write.queue_size",
    loopbackSetting: ["transport.bind_host", "127.0.0.1"],
    serves: `api GET '_cluster/health?master_timeout=1s' | grep '"number_of_nodes":3'`,
  },
  {
    recipe: "hdfs",
    engine: "hdfs",
    unit: "hadoop-hdfs-datanode",
    startMs: 30_000,
    program: "/opt/hadoop/bin/hdfs",
    ...inSiteFile("/etc/hadoop/conf/hdfs-site.xml"),
    dataDirectories: ["/data/1/hdfs", "/data/2/hdfs"],
    port: 9866,
    numericSetting: "dfs.datanode.handler.count",
    loopbackSetting: ["dfs.datanode.address", "127.0.0.1:9866"],
    serves: `for host in h1 h2 h3; do nc -zw 1 $host 9866 || exit 1; done; curl -s 'localhost:9864/jmx?qry=Hadoop:service=DataNode,name=DataNodeInfo' | grep -o RUNNING | grep -c . | grep -x 2`,
  },
  {
    recipe: "yarn",
    engine: "yarn",
    unit: "hadoop-yarn-nodemanager",
    startMs: 30_000,
    program: "/opt/hadoop/bin/yarn",
    ...inSiteFile("/etc/hadoop/conf/yarn-site.xml"),
    dataDirectories: ["/data/1/yarn/local"],
    port: 8041,
    numericSetting: "yarn.nodemanager.container-manager.thread-count",
    loopbackSetting: ["yarn.nodemanager.bind-host", "127.0.0.1"],
    serves: `for host in y1 y2 y3; do nc -zw 1 $host 8041 || exit 1; done; curl -sL y1:8088/ws/v1/cluster/metrics | grep '"activeNodes":3'`,
  },
];
