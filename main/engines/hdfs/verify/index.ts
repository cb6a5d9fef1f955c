import type { EngineComparison } from "../../shared/verify/api";
import { createHadoopSettingSource } from "../../shared/verify/hadoop-settings";
import { buildHdfsHttpLogin } from "../settings";
import type { HdfsSnapshot } from "../snapshot";
import { planHdfsData } from "./data";

export const hdfsComparison: EngineComparison<HdfsSnapshot> = {
  planData: planHdfsData,
  settings: {
    // A NameNode replaces the default file system with its own address.
    hidden: /^(yarn|mapred(uce)?)\.|^fs\.defaultFS$|\.startup$/,
    unsafeValues:
      /^(dfs\.replication=1|(fs\.trash\.interval|dfs\.permissions\.enabled|hadoop\.security\.authorization)=0|dfs\.datanode\.scan\.period\.hours=-\d+)$/,
    uncopied: /failed\.volumes\.tolerated$|automatic-failover\.enabled|^dfs\.(nameservices|ha\.namenodes)/,
    discarding: /^fs\.trash\./,
    consequences: {
      data: /^dfs\.(namenode\.)?replication(\.min)?$|^fs\.trash|failed\.volumes\.tolerated|scan\.period|synconclose/,
      failover: /automatic-failover|^ha\.|^dfs\.(heartbeat|qjournal|namenode\.(heartbeat|safemode))/,
      security: /^hadoop\.(security\.auth(entication|orization)$|proxyuser)|^dfs\.(permissions|encrypt|namenode\.acls)/,
      behaviour: /^dfs\.blocksize$|fs-limits/,
      capacity: /count$|threads$|bandwidth|reserved/,
    },
  },
  listSettingSources: ({ daemons }, send) =>
    daemons.map((daemon) =>
      createHadoopSettingSource(
        ["core-site.xml", "hdfs-site.xml"],
        daemon,
        daemon.kind === "zkfc" ? null : buildHdfsHttpLogin(daemon.memberConfig),
        send,
      ),
    ),
};
