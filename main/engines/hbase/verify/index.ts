import type { EngineComparison } from "../../shared/verify/api";
import { createHadoopSettingSource } from "../../shared/verify/hadoop-settings";
import { buildWebLogin } from "../settings";
import type { HbaseSnapshot } from "../snapshot";

export const hbaseComparison: EngineComparison<HbaseSnapshot> = {
  settings: {
    // A Master sets the default file system and adds its own cleaners when it becomes active.
    hidden: /^(?:yarn|mapreduce|mapred)\.|^fs\.default|cleaner\.plugins$/,
    unsafeValues: /^hbase\.(?:unsafe\.stream\.capability\.enforce|table\.sanity\.checks|security\.authorization)=0$/,
    consequences: {
      data: /^dfs\.replication$|^hbase\.(?:wal\.|unsafe\.stream)/,
      failover: /^zookeeper\.session\.timeout$/,
      security: /^hbase\.(?:security\.|superuser$|ssl\.enabled$)/,
      behaviour: /^hbase\.(?:coprocessor\.|hregion\.max\.filesize$|regionserver\.codecs$)/,
      capacity: /handler\.count$|memstore|block\.cache\.size$|blockingStoreFiles$/,
    },
  },
  listSettingSources: ({ daemons }, send) =>
    daemons.map((daemon) =>
      createHadoopSettingSource(["hbase-site.xml"], daemon, buildWebLogin(daemon.memberConfig), send),
    ),
};
