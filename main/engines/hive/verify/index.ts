import type { EngineComparison } from "../../shared/verify/api";
import { createHadoopSettingSource } from "../../shared/verify/hadoop-settings";
import type { HiveSnapshot } from "../snapshot";

/** Only the files are compared. A metastore has no web server, and HiveServer2 changes its settings for each session. */
export const hiveComparison: EngineComparison<HiveSnapshot> = {
  settings: { consequences: { capacity: /threads$|[sS]ize$/, failover: /timeout/, behaviour: /compactor|txn/ } },
  listSettingSources: ({ daemons }, send) =>
    daemons.flatMap((daemon) => {
      const { configFile, control } = daemon.memberConfig.settings;
      const [, configurationDirectory, name] = /^(.*)\/([^/]+)$/.exec(configFile) ?? [];
      if (configurationDirectory === undefined || name === undefined) return [];
      const memberConfig = { settings: { configurationDirectory, control } };
      return createHadoopSettingSource([name], { ...daemon, memberConfig }, null, send);
    }),
};
