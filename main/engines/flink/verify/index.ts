import { createMessage } from "../../../../contract/i18n/message";
import { parseHttpResponse } from "../../../remote/probe/parse/http-response";
import { parseSqlRows } from "../../../remote/probe/parse/rows";
import { ValueUnavailableError } from "../../../remote/probe/probe";
import { quoteShellArgs } from "../../../remote/ssh/quote";
import type { EngineComparison, SettingChange, SettingSource } from "../../shared/verify/api";
import { correctInFile, formatYamlLine } from "../../shared/verify/instructions";
import { filterSettings, parseYamlLines, locateFile, readSettingLines } from "../../shared/verify/setting-values";
import type { FlinkSnapshot } from "../model/types";
import { buildRestLogin } from "../settings";

export const flinkComparison: EngineComparison<FlinkSnapshot> = {
  settings: {
    omitsDefaults: true,
    unsafeValues:
      /^(high-availability(\.type)?=none|(execution\.checkpointing\.(interval|dir)|state\.checkpoints\.dir)=default|security\.ssl\.[\w.]*enabled=0)$/,
    uncopied: /^high-availability($|\.(type|storageDir|cluster-id))/,
    consequences: {
      data: /^(state\.backend(\.type)?|state\.(check|save)points\.dir|execution\.checkpointing\.[\w.-]+)$/,
      failover: /^(high-availability($|\.(type|storageDir|cluster-id|zookeeper\.quorum))|restart-strategy|heartbeat\.)/,
      security: /^security\.ssl\.[\w.]*enabled$/,
      behaviour: /^(parallelism\.default|classloader\.)/,
      capacity: /\.memory\.|numberOfTaskSlots/,
    },
  },
  // On YARN there are no such members: every container gets the settings of the submission.
  listSettingSources: ({ jobManagers, taskManagers }, send) =>
    [...jobManagers, ...taskManagers].map(({ member, node, kind, memberConfig }): SettingSource => {
      const paths = ["flink-conf.yaml", "config.yaml"].map(
        (name) => `${memberConfig.settings.configurationDirectory}/${name}`,
      );
      const readFile = async () =>
        parseYamlLines(
          await readSettingLines(
            send,
            node,
            paths.map((path) => locateFile(memberConfig, path)),
          ),
        );
      const correct = async (change: SettingChange) => {
        const [older = "", newer = ""] = paths;
        const script = `[ ! -e ${quoteShellArgs([locateFile(memberConfig, older)])} ] || echo found`;
        const hasOlder = (await send(node, { kind: "read", script })).includes("found");
        return correctInFile(node, hasOlder ? older : newer, change, formatYamlLine);
      };
      if (kind === "taskmanager") return { member, group: kind, readFile, correct };
      return {
        member,
        group: kind,
        correct,
        readRunning: async () => {
          const { status, body } = parseHttpResponse(
            "the settings",
            await send(node, {
              kind: "http",
              login: buildRestLogin(memberConfig),
              method: "GET",
              path: "/jobmanager/config",
            }),
          );
          if (status !== 200) throw new ValueUnavailableError(createMessage("probe/answered-status", { status }));
          return new Map(
            parseSqlRows("the settings", body).map((row) => [row.text("key"), row.textOrNull("value") ?? ""]),
          );
        },
        // The start script computes the overhead, and passes it on the command line.
        readFile: async () =>
          filterSettings(await readFile(), (name) => !name.startsWith("jobmanager.memory.jvm-overhead.")),
      };
    }),
};
