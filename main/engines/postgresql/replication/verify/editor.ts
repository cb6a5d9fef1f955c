// Changes a parameter with ALTER SYSTEM on each server, because the statement is not replicated.
import { createMessage, type Message } from "../../../../../contract/i18n/message";
import type { RecoveryStepCommand } from "../../../api/recovery";
import { buildRewriteFileArgv } from "../../../shared/plans/rewrite-file";
import type { EditedServer, SavedEntries, SettingEditor } from "../../../shared/settings/api";
import { replaceLinesProgram } from "../../../shared/settings/replace-lines";
import { commonEditorRules } from "../../server/verify/settings/rules";
import {
  quotedListPattern,
  quoteLiteral,
  readParameter,
  splitList,
  type Parameter,
} from "../../server/verify/settings/parameter";
import { listPatroniBlockers } from "../recovery/patroni-guard";
import { buildSqlCall } from "../recovery/steps";
import { buildPostgresLogin } from "../settings";
import type { PostgresClusterSnapshot, PostgresServerSnapshot } from "../snapshot";
import { buildCommandAsPostgresUser, translateContainerPathToHost } from "../reading/tools";

export const postgresqlEditor: SettingEditor<PostgresClusterSnapshot> = {
  ...commonEditorRules,
  restartAction: "postgresql/restart-server",
  listServers: (snapshot) => listPatroniBlockers(snapshot)[0] ?? snapshot.servers.map(describeServer),
};

function describeServer(server: PostgresServerSnapshot): EditedServer {
  const { member, node, memberConfig, memberState } = server;
  return {
    member,
    node,
    isLeader: memberState.kind === "primary",
    read: (key, lookUp) => {
      const parameter = readParameter({ member, node, login: buildPostgresLogin(memberConfig) }, key, lookUp);
      const { name, file, altered, state, show } = parameter;
      const path = file && translateContainerPathToHost(memberConfig, file);
      return {
        ...state,
        saved: altered,
        source:
          file === null ? createMessage("setting/source.default") : createMessage("setting/source.file", { file }),
        refusal: state.refusal ?? findRefusal(member, parameter),
        file: path === null ? undefined : { path, owner: memberConfig.settings.account },
        check: (value) =>
          // ALTER SYSTEM writes an empty list as one empty name, with which the server does not start.
          quotedListPattern.test(name) && splitList(value).length === 0
            ? createMessage("setting/value.empty-list", { setting: name })
            : state.check(value),
        writes: [
          {
            sets: state.needsRestart ? "saved" : "both",
            build: ({ saved = null }) => ({
              kind: "calls",
              calls: [
                buildSqlCall(server, formatAlterSystem(name, saved)),
                buildSqlCall(server, "SELECT pg_reload_conf()"),
              ],
            }),
          },
        ],
        restart: { show, buildFallback: (entries) => editAutoConf(server, entries) },
      };
    },
  };
}

function findRefusal(member: string, { name: setting, source, allowsAlterSystem }: Parameter): Message | null {
  if (source === "command line") return createMessage("verify/correction.command-line", { member });
  return allowsAlterSystem ? null : createMessage("setting/refused.alter-system-off", { member, setting });
}

export function formatAlterSystem(name: string, value: string | null): string {
  const elements = value === null ? [] : quotedListPattern.test(name) ? splitList(value) : [value];
  return elements.length === 0
    ? `ALTER SYSTEM RESET ${name}`
    : `ALTER SYSTEM SET ${name} = ${elements.map(quoteLiteral).join(", ")}`;
}

function editAutoConf({ memberConfig }: PostgresServerSnapshot, entries: SavedEntries): RecoveryStepCommand {
  const file = `${memberConfig.settings.dataDirectory}/postgresql.auto.conf`;
  const words = [...entries].flatMap(([name, value]) => [
    name.toLowerCase(),
    value === null ? "" : `${name} = '${value.replace(/['\\]/g, "$&$&")}'`,
  ]);
  const argv = buildRewriteFileArgv(file, replaceLinesProgram, words);
  return { kind: "run", command: buildCommandAsPostgresUser(memberConfig, argv, "stopped") };
}
