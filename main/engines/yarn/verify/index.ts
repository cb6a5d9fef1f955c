import type { EngineComparison } from "../../shared/verify/api";
import { createHadoopSettingSource } from "../../shared/verify/hadoop-settings";
import { buildYarnHttpLogin } from "../settings";
import type { YarnSnapshot } from "../snapshot";

export const yarnComparison: EngineComparison<YarnSnapshot> = {
  settings: {
    hidden: /^dfs\./,
    unsafeValues: /(recovery\.enabled|^yarn\.acl\.enable|^hadoop\.security\.authorization)=0$/,
    // A NodeManager's resources are those of its host.
    uncopied: /^yarn\.nodemanager\.resource\.(memory-mb|cpu-vcores)$|\.ha\.enabled$|store\.class$/,
    consequences: {
      data: /recovery\.enabled$|store\.class$/,
      failover: /automatic-failover|\.ha\.enabled$|scheduler\.class$|max-attempts$|expiry-interval/,
      security: /^hadoop\.(security\.auth(entication|orization)$|proxyuser)|\.acl|container-executor\.class$/,
      behaviour: /-allocation-|aux-services$|mem-check-enabled$|log-aggregation-enable$/,
      capacity: /\.resource\.|thread-count$/,
    },
  },
  listSettingSources: ({ daemons }, send) =>
    daemons.map((daemon) =>
      createHadoopSettingSource(
        ["core-site.xml", "yarn-site.xml"],
        daemon,
        buildYarnHttpLogin(daemon.memberConfig),
        send,
      ),
    ),
};
