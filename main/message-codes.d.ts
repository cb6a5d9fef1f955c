import type alerts from "./alerts/messages.en.json";
import type assess from "./assess/messages.en.json";
import type backups from "./backups/messages.en.json";
import type platform from "./platform/messages.en.json";
import type cli from "./cli/messages.en.json";
import type discover from "./discover/messages.en.json";
import type cassandra from "./engine/cassandra/messages.en.json";
import type etcd from "./engine/etcd/messages.en.json";
import type daemons from "./engine/shared/daemons/messages.en.json";
import type { DaemonEngine } from "./engine/shared/daemons/messages";
import type spark from "./engine/spark/messages.en.json";
import type flink from "./engine/flink/messages.en.json";
import type flinkRecovery from "./engine/flink/recovery/messages.en.json";
import type kafka from "./engine/kafka/messages.en.json";
import type hdfs from "./engine/hdfs/messages.en.json";
import type linux from "./engine/linux/messages.en.json";
import type mysql from "./engine/mysql/messages.en.json";
import type mysqlClustered from "./engine/mysql/clustered/messages.en.json";
import type mysqlRecovery from "./engine/mysql/recovery/messages.en.json";
import type patroni from "./engine/patroni/messages.en.json";
import type postgresql from "./engine/postgresql/messages.en.json";
import type redisCluster from "./engine/redis-cluster/messages.en.json";
import type redisReplication from "./engine/redis-replication/messages.en.json";
import type redisSentinel from "./engine/redis-sentinel/messages.en.json";
import type advertisedAddresses from "./engine/shared/advertised-addresses/messages.en.json";
import type { AdvertisingEngineId } from "./engine/shared/advertised-addresses/with-address-check";
import type clientRouting from "./engine/shared/client-routing/messages.en.json";
import type { ClientRoutingEngineId } from "./engine/shared/client-routing/routing";
import type control from "./engine/shared/control/messages.en.json";
import type hadoop from "./engine/shared/hadoop/messages.en.json";
import type { ServerEngineId } from "./engine/shared/messages";
import type shared from "./engine/shared/messages.en.json";
import type postgresqlServer from "./engine/shared/postgresql-server/messages.en.json";
import type redisServer from "./engine/shared/redis-server/messages.en.json";
import type outage from "./engine/shared/start/cold-start/messages.en.json";
import type safety from "./engine/shared/safety/messages.en.json";
import type yarn from "./engine/yarn/messages.en.json";
import type zookeeper from "./engine/zookeeper/messages.en.json";
import type files from "./files/messages.en.json";
import type imports from "./import/messages.en.json";
import type logs from "./logs/messages.en.json";
import type probe from "./probe/messages.en.json";
import type recovery from "./recovery/messages.en.json";
import type load from "./engine/shared/load/messages.en.json";
import type incident from "./incidents/messages.en.json";
import type report from "./report/messages.en.json";
import type ssh from "./ssh/messages.en.json";
import type store from "./store/messages.en.json";
import type verify from "./verify/messages.en.json";
import type view from "../renderer/i18n/en.json";
import type request from "./core/messages.en.json";
import type team from "./team/messages.en.json";

type Under<E extends string, M> = { readonly [K in keyof M & string as `${E}/${K}`]: string };

type OfParts = typeof alerts &
  typeof assess &
  typeof platform &
  typeof backups &
  typeof cli &
  typeof control &
  typeof discover &
  typeof files &
  typeof imports &
  typeof logs &
  typeof outage &
  typeof probe &
  typeof recovery &
  typeof report &
  typeof incident &
  typeof load &
  typeof request &
  typeof safety &
  typeof ssh &
  typeof store &
  typeof team &
  typeof verify &
  typeof view;

type OfEngines = typeof cassandra &
  typeof etcd &
  typeof flink &
  typeof flinkRecovery &
  typeof hdfs &
  typeof linux &
  typeof mysql &
  typeof mysqlClustered &
  typeof mysqlRecovery &
  typeof patroni &
  typeof postgresql &
  typeof redisCluster &
  typeof redisReplication &
  typeof redisSentinel &
  typeof yarn &
  typeof zookeeper &
  typeof kafka &
  typeof spark &
  Under<DaemonEngine, typeof daemons> &
  Under<ServerEngineId, typeof shared> &
  Under<ClientRoutingEngineId, typeof clientRouting> &
  Under<AdvertisingEngineId, typeof advertisedAddresses> &
  Under<"hdfs" | "yarn", typeof hadoop> &
  Under<"patroni" | "postgresql", typeof postgresqlServer> &
  Under<"redis-cluster" | "redis-replication" | "redis-sentinel", typeof redisServer>;

// Adds the codes of all message catalogues to the `MessageCodeRegistry` type, so that using a misspelled code or a code with no
// text is a compile error.
declare module "../contract/i18n/message" {
  interface MessageCodeRegistry extends OfParts, OfEngines {}
}
