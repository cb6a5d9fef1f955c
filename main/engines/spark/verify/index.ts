import { createMessage } from "../../../../contract/i18n/message";
import { quoteShellArgs } from "../../../remote/ssh/quote";
import type { EngineComparison, SettingSource } from "../../shared/verify/api";
import { correctInFile, formatPropertyLine } from "../../shared/verify/instructions";
import { filterSettings, locateFile, parsePropertyLines, readSettingLines } from "../../shared/verify/setting-values";
import type { SparkSnapshot } from "../snapshot";

/** The files are compared, because the only page with a daemon's settings also has its environment. */
export const sparkComparison: EngineComparison<SparkSnapshot> = {
  settings: {
    omitsDefaults: true,
    hidden: /^SPARK_(LOCAL|PUBLIC|IDENT)_|^SPARK_MASTER_(HOST|IP)$/,
    unsafeValues: /^spark\.(deploy\.recoveryMode=none|(authenticate|(acls|ssl|network\.crypto)\.enabled?)=0)$/,
    // A worker's resources are those of its host.
    uncopied: /^SPARK_WORKER_(CORES|MEMORY)$|^spark\.deploy\.(recovery|zookeeper)/,
    consequences: {
      failover: /^spark\.(deploy\.(recovery|zookeeper)|worker\.timeout$)/,
      security: /^spark\.(authenticate|(acls|ssl|network\.crypto)\.enabled?|ui\.killEnabled)$/,
      behaviour:
        /^spark\.(shuffle\.service|decommission|worker\.cleanup|eventLog|history\.fs\.cleaner)\.|^PYSPARK_PYTHON$/,
      capacity: /_(CORES|MEMORY)$|\.(memory|cores|defaultCores)$/,
    },
  },
  listSettingSources: ({ daemons }, send) =>
    daemons.map(({ member, node, kind, memberConfig, configuration }): SettingSource => {
      let fileNames: readonly string[] = [];
      return {
        member,
        group: kind,
        correct: (change) => {
          const { configFile, configurationDirectory } = memberConfig.settings;
          // These are compared as the daemon gets them, and a `-D` option overrides the file.
          if (Object.hasOwn(configuration?.next ?? {}, change.setting) && !fileNames.includes(change.setting))
            return createMessage("verify/correction.command-line", { member });
          if (change.setting.startsWith("spark.")) return correctInFile(node, configFile, change, formatPropertyLine);
          const formatExport = (name: string, value: string): string => `export ${name}=${quoteShellArgs([value])}`;
          return correctInFile(node, `${configurationDirectory}/spark-env.sh`, change, formatExport);
        },
        readFile: async () => {
          const { configFile, configurationDirectory, account } = memberConfig.settings;
          const paths = [configFile, `${configurationDirectory}/spark-env.sh`].filter(
            (path) => configuration?.absentFiles.some((absent) => absent.endsWith(path)) !== true,
          );
          const lines = await Promise.all(
            paths.map((path) => readSettingLines(send, node, [locateFile(memberConfig, path)], account)),
          );
          const values = parsePropertyLines(
            lines.flat().map((line) => line.replace(/^\s*export\s+/, "").replaceAll(/["']/g, "")),
          );
          fileNames = [...values.keys()];
          return new Map([
            ...filterSettings(values, (name) => /^(?:py)?spark[._]/i.test(name)),
            ...Object.entries(configuration?.next ?? {}),
          ]);
        },
      };
    }),
};
