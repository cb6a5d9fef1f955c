import { createMessage } from "../../../../contract/i18n/message";
import { ValueUnavailableError } from "../../../remote/probe/probe";
import { quoteShellArgs } from "../../../remote/ssh/quote";
import type { EngineComparison, SendQuery, SettingValues } from "../../shared/verify/api";
import { formatProperty } from "../../shared/verify/hadoop-settings";
import { correctInFile, formatPropertyLine } from "../../shared/verify/instructions";
import { filterSettings, parsePropertyLines, locateFile, readSettingLines } from "../../shared/verify/setting-values";
import { hbaseSiteFilter, parseHbaseSite, propertyPrefix } from "../reading/hbase-site";
import { buildFourLetterCommand, type ZookeeperMemberConfig } from "../settings";
import type { EnsembleSnapshot } from "../snapshot";
import { planZookeeperData } from "./data";

async function readConfigFile(memberConfig: ZookeeperMemberConfig, send: SendQuery): Promise<SettingValues> {
  const { node, settings } = memberConfig;
  const path = locateFile(memberConfig, settings.configFile);
  if (!settings.isRunByHbase) return parsePropertyLines(await readSettingLines(send, node, [path]));
  const text = await send(node, { kind: "read", script: `${hbaseSiteFilter}\nhx_read "" ${quoteShellArgs([path])}` });
  if (/^unread /m.test(text)) throw new ValueUnavailableError(createMessage("verify/drift.file-unread", { path }));
  return filterSettings(parseHbaseSite(text), (_, value) => !value.includes("${"));
}

function formatHbaseProperty(name: string, value: string): string {
  return formatProperty(propertyPrefix + name, value);
}

export const zookeeperComparison: EngineComparison<EnsembleSnapshot> = {
  planData: planZookeeperData,
  settings: {
    hidden: /(Port|Address|DirSize|LogSize|Id|URL)$|^(server\.|version$|peerType$|membership)/,
    omitsDefaults: true,
    unsafeValues: /^((forceSync|syncEnabled)=0|skipACL=1)$/,
    uncopied: /^(sslQuorum|electionAlg|reconfigEnabled)$/,
    consequences: {
      data: /^(forceSync|syncEnabled|jute\.maxbuffer)$/,
      failover: /^(tickTime|initLimit|syncLimit|electionAlg|reconfigEnabled|standaloneEnabled)$/,
      security: /^(skipACL|sslQuorum|4lw\.)/,
      behaviour: /SessionTimeout$|^maxClientCnxns$/,
      capacity: /^(autopurge|snapCount|globalOutstandingLimit|preAllocSize)/,
    },
  },
  listSettingSources: ({ servers }, send) =>
    servers.map(({ member, node, memberConfig }) => {
      const readFile = () => readConfigFile(memberConfig, send);
      const formatLine = memberConfig.settings.isRunByHbase ? formatHbaseProperty : formatPropertyLine;
      return {
        member,
        group: "server",
        // `conf` reports only a few settings, and only if the word is allowed. The file stands in for the others.
        readRunning: async () => {
          const reported = parsePropertyLines(
            (await send(node, buildFourLetterCommand(memberConfig, "conf")))
              .split("\n")
              .filter((line) => line.includes("=")),
          );
          // If `conf` has answered, the comparison with the file reports that it is unreadable.
          const written = reported.size === 0 ? await readFile() : await readFile().catch(() => []);
          return new Map([...written, ...reported]);
        },
        readFile: async () => filterSettings(await readFile(), (_, value) => value !== "-1"),
        correct: (change) => correctInFile(node, memberConfig.settings.configFile, change, formatLine),
      };
    }),
};
