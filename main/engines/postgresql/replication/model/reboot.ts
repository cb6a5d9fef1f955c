import { createMessage } from "../../../../../contract/i18n/message";
import { toRemarks, type RebootInspection, type RebootRemark } from "../../../api/reboot";
import type { PlanLookup } from "../../../api/recovery";
import { quoteShellArgs } from "../../../../remote/ssh/quote";
import { getUnderlyingProcessControl, parseServiceControl } from "../../../shared/control/service-control";
import { parseNameColumn } from "../../server/reading/probes";
import { listTablespaceDirectories, remarkOnConfiguration } from "../../server/model/reboot";
import { filterFile, locateOnHost, readOnHost } from "../../../shared/start/server-files/read";
import { buildPostgresLogin } from "../settings";
import { type PostgresClusterSnapshot, type PostgresServerSnapshot } from "../snapshot";

export function inspectPostgresqlReboot(
  snapshot: PostgresClusterSnapshot,
  member: string,
  lookUp: PlanLookup,
): RebootInspection {
  const server = snapshot.servers.find((one) => one.member === member);
  if (server?.state.kind !== "value")
    return { remarks: toRemarks("unread", createMessage("safety/start.configuration-unread", { member })) };
  const { dataDirectory } = server.memberConfig.settings;
  const isStandby = server.memberState.kind === "standby";
  return {
    role: { role: isStandby ? "follower" : "leader", dataDirectory },
    directories: listTablespaceDirectories(server),
    remarks: [
      ...remarkOnConfiguration(server),
      ...inspectSignalFiles(server, lookUp),
      ...inspectStartConf(server, lookUp),
      ...(isStandby ? inspectUpstream(server, lookUp) : []),
    ],
  };
}

/** The poll cannot see these files with a login that needs sudo to enter the data directory. */
function inspectSignalFiles(server: PostgresServerSnapshot, lookUp: PlanLookup): readonly RebootRemark[] {
  const { member, memberState, memberConfig } = server;
  const directory = locateOnHost(server, memberConfig.settings.dataDirectory);
  if (directory === null) return toRemarks("limit", createMessage("safety/start.path-unknown", { member }));
  const script = `cd ${quoteShellArgs([directory])} && cat PG_VERSION && ls || echo closed`;
  const text = readOnHost(server, lookUp, script);
  if (typeof text !== "string") return toRemarks("unread", text.reason);
  const [version, ...files] = text.split("\n");
  const usesSignal = Number(version) >= 12;
  if (usesSignal && files.includes("recovery.conf"))
    return toRemarks("start-fails", createMessage("prediction/boot.recovery-conf", { member }));
  const startsAs = files.includes(usesSignal ? "standby.signal" : "recovery.conf") ? "standby" : "primary";
  if (startsAs === memberState.kind) return [];
  return toRemarks("start-fails", createMessage(`postgresql/would-start-as-${startsAs}`, { member }));
}

/** Debian's generator reads start.conf at boot, so systemd does not show an edit yet. An enabled unit starts anyway. */
function inspectStartConf(server: PostgresServerSnapshot, lookUp: PlanLookup): readonly RebootRemark[] {
  const { control, configFile } = server.memberConfig.settings;
  const parsed = getUnderlyingProcessControl(parseServiceControl(control));
  if (parsed?.kind !== "systemd" || !parsed.unit.startsWith("postgresql@")) return [];
  const path = configFile.replace(/[^/]*$/, "start.conf");
  const filter = `sed 's/#.*//'; echo; echo "unit=$(systemctl is-enabled ${quoteShellArgs([parsed.unit])})"`;
  const file = filterFile(server, lookUp, path, filter);
  if (file.kind === "unread") return toRemarks("unread", file.reason);
  if (file.kind === "absent" || /^\s*auto\s*$/m.test(file.text)) return [];
  // A disabled unit is reported as such.
  if (!/^\s*disabled\s*$|^unit=enabled-runtime$/m.test(file.text)) return [];
  return toRemarks("returns-changed", createMessage("prediction/boot.start-conf", { member: server.member, path }));
}

/** Drift leaves these settings out. Only their names leave the server, because a value may hold a password. */
const changedUpstreamSql = `SELECT name FROM pg_settings s
WHERE name IN ('primary_conninfo', 'primary_slot_name') AND source <> 'command line' AND setting <>
 coalesce((SELECT f.setting FROM pg_file_settings f WHERE lower(f.name) = s.name ORDER BY seqno DESC LIMIT 1), '')`;

function inspectUpstream(server: PostgresServerSnapshot, lookUp: PlanLookup): readonly RebootRemark[] {
  const { member, node, memberConfig, configurationErrors } = server;
  // A role that may not read the view has been reported.
  if (configurationErrors.kind !== "value") return [];
  const ask = { kind: "postgres", login: buildPostgresLogin(memberConfig), statement: changedUpstreamSql } as const;
  const changed = lookUp(node, { ask, parse: parseNameColumn });
  if (changed?.kind !== "value") return toRemarks("unread", changed?.reason ?? null);
  if (changed.value.length === 0) return [];
  const settings = changed.value.join(", ");
  return toRemarks("returns-changed", createMessage("prediction/boot.other-upstream", { member, settings }));
}
