import { createMessage } from "../../../../contract/i18n/message";
import { parseSqlRows } from "../../../remote/probe/parse/rows";
import type { EngineComparison, SettingChange } from "../../shared/verify/api";
import { correctInFile, formatYamlLine } from "../../shared/verify/instructions";
import { filterSettings, parseYamlLines, readSettingLines } from "../../shared/verify/setting-values";
import { buildCqlRequest } from "../settings";
import type { CassandraSnapshot } from "../snapshot";
import { planCassandraData } from "./data";

/** Since 4.1 a node reports these under a new name too, and does not start with both names in its file. */
const formerNamePattern = /_(in_(ms|kb|mb|minutes)|ms|kb|(mb|megabits)_per_sec)$|^enable_/;

export const cassandraComparison: EngineComparison<CassandraSnapshot> = {
  planData: planCassandraData,
  settings: {
    hidden: /^(auto_bootstrap|seed_provider|allocate_tokens)|(key|trust)store$/,
    unsafeValues: /^((hinted_handoff_enabled|auto_snapshot)=0|\w+_failure_policy=ignore)$/,
    // A name with a dot, and `..._options_...` in 4.0, is a part of a nested setting.
    uncopied:
      /^(num_tokens|initial_token|endpoint_snitch|partitioner|storage_compatibility_mode|commitlog_sync)$|\.|_options_/,
    consequences: {
      data: /^(commitlog_sync|\w+_failure_policy|hinted_handoff_enabled|max_hint_window|auto_snapshot|incremental_backups)/,
      failover: /^(endpoint_snitch|phi_convict_threshold|storage_compatibility_mode)$/,
      security: /^(authenticator|authorizer|role_manager)(\.class_name)?$|_options[._](enabled|internode_encryption)$/,
      behaviour: /_timeout|_threshold/,
      capacity: /^(concurrent_|num_tokens)|_throughput|_size|_space/,
    },
  },
  listSettingSources: ({ nodes }, send) =>
    nodes.map(({ member, node, local, memberConfig }) => {
      const { configFile, account } = memberConfig.settings;
      // Data centres often differ in hardware and purpose.
      const group = local.kind === "value" ? local.value.dataCentre : "";
      const hasNewNames = local.kind === "value" && !/^(3|4\.0)\./.test(local.value.release);
      const correct = (change: SettingChange) =>
        hasNewNames && !change.isFileOnly && formerNamePattern.test(change.setting)
          ? createMessage("verify/correction.alias")
          : correctInFile(node, configFile, { ...change, value: change.value || null }, formatYamlLine);
      const source = { member, group, correct };
      const readFile = async (owner?: string) =>
        parseYamlLines(await readSettingLines(send, node, [configFile], owner));
      if (local.kind === "value" && local.value.release.startsWith("3."))
        return { ...source, readFile: () => readFile() };
      return {
        ...source,
        readRunning: async () => {
          const rows = parseSqlRows(
            "the settings",
            await send(node, buildCqlRequest(memberConfig, "SELECT JSON name, value FROM system_views.settings")),
          );
          // Some values are printed as Java objects, with their place in memory.
          return filterSettings(
            new Map(rows.map((row) => [row.text("name"), row.textOrNull("value") ?? ""])),
            (_, value) => !/@[\da-f]+\b/.test(value),
          );
        },
        // The node replaces these with values that it computes.
        readFile: async () =>
          filterSettings(await readFile(account), (_, value) => !/^(auto|legacy|null)$/.test(value)),
      };
    }),
};
