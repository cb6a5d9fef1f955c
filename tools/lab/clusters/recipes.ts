import { postgresqlBackups } from "./postgresql-backups";
import { postgresqlWithSentinel } from "./postgresql-sentinel";
import { postgresqlRepmgr } from "./postgresql-repmgr";
import { blank, blankFlink, blankMysql } from "./blank";
import { cassandra, cassandra4, cassandraSingle } from "./cassandra";
import { cassandra3, cassandraPasswords } from "./cassandra-java8";
import type { ClusterRecipe } from "./cluster-recipe";
import { elasticsearch, elasticsearch8, opensearch } from "./elasticsearch";
import { etcd } from "./etcd";
import { flink, flink1 } from "./flink";
import { flinkYarn } from "./flink-yarn";
import { hadoop } from "./hadoop";
import { hadoop2 } from "./hadoop-2";
import { hbase, hbaseZooKeeper } from "./hbase";
import { hdfs } from "./hdfs";
import { hdfsByHand } from "./hdfs-by-hand";
import { hdfsFederated } from "./hdfs-federated";
import { hdfsKerberos } from "./hdfs-kerberos";
import { hive } from "./hive";
import { kafka, kafka2, kafkaCombined, kafkaZooKeeper } from "./kafka";
import { galera, mariadb, mariadbCopies, mariadbWithPercona } from "./mariadb";
import { monitoring } from "./monitoring";
import { mysql, mysqlGroup } from "./mysql";
import { patroni, patroni4 } from "./patroni";
import { postgresql, postgresqlExporters } from "./postgresql";
import { redisCluster } from "./redis-cluster";
import { redisReplication } from "./redis-replication";
import { redisSentinel } from "./redis-sentinel";
import { redisSupervised } from "./redis-supervised";
import { redisTls } from "./redis-tls";
import { sentinelTls } from "./sentinel-tls";
import { spark, spark2, sparkWithJob, sparkYarn } from "./spark";
import { yarn } from "./yarn";
import { yarnMapReduce } from "./yarn-mapreduce";
import { yearRecipes } from "./year";
import { zookeeper } from "./zookeeper";

/** All cluster recipes that the lab can start. */
export const clusterRecipes: readonly ClusterRecipe[] = [
  redisCluster,
  redisReplication,
  redisSentinel,
  redisSupervised,
  redisTls,
  sentinelTls,
  postgresql,
  postgresqlBackups,
  postgresqlExporters,
  postgresqlRepmgr,
  postgresqlWithSentinel,
  patroni,
  patroni4,
  mariadb,
  mariadbWithPercona,
  ...mariadbCopies,
  galera,
  mysql,
  mysqlGroup,
  zookeeper,
  etcd,
  elasticsearch,
  elasticsearch8,
  opensearch,
  kafka,
  kafkaCombined,
  kafkaZooKeeper,
  kafka2,
  cassandra,
  cassandra4,
  cassandraSingle,
  cassandraPasswords,
  cassandra3,
  hdfs,
  hdfsByHand,
  hdfsFederated,
  hdfsKerberos,
  yarn,
  yarnMapReduce,
  hadoop,
  hadoop2,
  hbase,
  hbaseZooKeeper,
  hive,
  flink,
  flink1,
  flinkYarn,
  spark,
  spark2,
  sparkWithJob,
  sparkYarn,
  ...yearRecipes,
  blank,
  blankMysql,
  blankFlink,
  monitoring,
];

/** Returns the recipe with this name, or throws an error that lists the valid names. */
export function getClusterRecipe(name: string): ClusterRecipe {
  const recipe = clusterRecipes.find((one) => one.name === name);
  if (recipe !== undefined) return recipe;
  throw new Error(`there is no cluster "${name}"; there are: ${clusterRecipes.map((one) => one.name).join(", ")}`);
}

export function toRecipe(cluster: string | ClusterRecipe): ClusterRecipe {
  return typeof cluster === "string" ? getClusterRecipe(cluster) : cluster;
}
