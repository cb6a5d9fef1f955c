import { buildGetCall } from "../../shared/rest/details";
import type { EngineComparison, SettingSource } from "../../shared/verify/api";
import { correctInFile, formatYamlLine } from "../../shared/verify/instructions";
import { filterSettings, locateFile, parseYamlLines, readSettingLines } from "../../shared/verify/setting-values";
import { buildSettingsRequest, describeSettings, searchEditor } from "./editor";
import { parseClusterSettings } from "../reading/cluster-settings";
import { nodeSettingsPath, parseNodeSettings } from "../reading/node";
import { buildLogin } from "../settings";
import { type SearchSnapshot, getTier, isMasterEligible } from "../snapshot";

/** Only the settings of each node can drift. Those that are set through the API are the same on all nodes. */
export const searchComparison: EngineComparison<SearchSnapshot> = {
  settings: {
    omitsDefaults: true,
    hidden:
      /^(?:node\.(?:name|attr\.|pidfile|roles)|pidfile|path\.|client\.type|network\.|cluster\.initial_|(?:http|transport)\.(?:type|features|port|host|publish))|\.ssl\..*(?:key|certificate|path)$/,
    unsafeValues: /^(?:xpack\.security\.(?:\w+\.ssl\.)?enabled=0|plugins\.security\.disabled=1)$/,
    uncopied: /^(?:cluster\.name|discovery\.type)$/,
    consequences: {
      failover: /^(?:cluster\.(?:name|fault_detection\.|election\.|routing\.)|discovery\.|gateway\.)/,
      security: /^(?:xpack|plugins)\.security\.|^action\.destructive_requires_name$|^http\.cors\./,
      capacity: /^(?:thread_pool|indices|indexing_pressure)\.|^node\.processors$|^bootstrap\.memory_lock$/,
      behaviour: /^(?:action|search|script|reindex)\./,
    },
  },
  editor: searchEditor,
  listSettingSources: ({ nodes }, send) =>
    nodes.map((one): SettingSource => {
      const { member, node, memberConfig } = one;
      const { configFile, account } = memberConfig.settings;
      return {
        member,
        group: [isMasterEligible(one) ? "master" : [], getTier(one) || []].flat().join(" ") || "coordinating",
        readRunning: async () =>
          parseNodeSettings(await send(node, buildGetCall(buildLogin(memberConfig.settings), nodeSettingsPath))),
        readFile: async () => {
          const lines = await readSettingLines(send, node, [locateFile(memberConfig, configFile)], account);
          // The server does not report the sensitive settings of its security features, so they cannot be compared.
          return filterSettings(
            parseYamlLines(lines),
            (name, value) => !value.includes("${") && !/^(?:xpack\.security\..+|plugins\.security)\./.test(name),
          );
        },
        readDetails: async (own) =>
          describeSettings(parseClusterSettings(await send(node, buildSettingsRequest(one))), own),
        correct: (change) => correctInFile(node, configFile, change, formatYamlLine),
      };
    }),
};
