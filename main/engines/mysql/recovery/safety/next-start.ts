// The validator accepts options that are valid in themselves, but with which this server would lose its data, clients or replicas.
import { createWarning } from "../../../../../contract/model/warning";
import { type PartialRecoveryPlan, mergePartialRecoveryPlans } from "../../../api/plan-parts";
import type { PlanLookup } from "../../../api/recovery";
import { isLoopback } from "../../../shared/network/loopback";
import {
  refuseDisruptiveSettings,
  requireDataInPlace,
  requireFiles,
  requireSameSetting,
} from "../../../shared/start/server-files/configuration";
import { hasEntry, listDirectory, locateOnHost, readOnHost } from "../../../shared/start/server-files/read";
import { normalizeSettingValue } from "../../../shared/verify/setting-values";
import { type BootOptions, createBootOptionsProbe, isOptionOn } from "../../reading/option-files";
import { type NamedValues, buildShowStatement, parseNamedValues } from "../../reading/server-state";
import { createSqlProbe } from "../../reading/sql-probe";
import { hasSource } from "../history";
import { isMysqlFrom } from "../sql";
import { type MysqlServer, type MysqlSnapshot, type RunningServer, findServer, isRunning } from "../../snapshot";
import { warnOfMemoryTables } from "./memory-tables";
import { findLocalOnlySetting } from "./differences";
import { warnOfFailedCheck } from "../../../shared/safety/failed-check";

type Options = BootOptions["options"];

const certificateNames = ["ssl_cert", "ssl_key", "ssl_ca"];
const optionNames = [
  ...`datadir tmpdir port bind_address skip_networking server_id log_bin gtid_mode innodb_force_recovery innodb_read_only
innodb_page_size lower_case_table_names persisted_globals_load defaults_group_suffix`.split(/\s/),
  ...certificateNames,
];

export function inspectMysqlConfiguration(
  snapshot: MysqlSnapshot,
  member: string,
  lookUp: PlanLookup,
): PartialRecoveryPlan {
  const server = findServer(snapshot, member);
  if (server === null) return {};
  const warnings = isRunning(server) ? warnOfMemoryTables(server, lookUp) : [];
  return mergePartialRecoveryPlans(inspectOptions(snapshot, server, lookUp), { warnings });
}

function inspectOptions(snapshot: MysqlSnapshot, server: MysqlServer, lookUp: PlanLookup): PartialRecoveryPlan {
  const { member } = server;
  const options = lookUpOptions(server, lookUp);
  if (options === null) return {};
  if (options === "unread")
    return { warnings: [createWarning("mysql/warning.options-unread", ["start-fails unchecked"], { member })] };
  const data = checkDataDirectory(server, options, lookUp);
  if (!isRunning(server)) return data;
  const running = lookUp(
    server.node,
    createSqlProbe(server.memberConfig.settings, [buildShowStatement("VARIABLES", optionNames)], (text) =>
      parseNamedValues("the server's variables", text),
    ),
  );
  return mergePartialRecoveryPlans(
    data,
    { warnings: warnOfFailedCheck("safety/check.next-start", member, running) },
    refuseDisruptiveSettings(server, [
      ...listClientChanges(server, options),
      ...listReplicationChanges(snapshot, server, options),
    ]),
    running?.kind === "value" ? checkFormat(server, options, running.value) : {},
    running?.kind === "value" ? requireFiles(server, lookUp, listNeededPaths(server, options, running.value)) : {},
  );
}

/** One unreadable file, or an unreadable command line, may override any option. Returns null if there is nothing to read. */
export function lookUpOptions(
  server: MysqlServer,
  lookUp: PlanLookup,
  wanted: readonly string[] = optionNames,
): Options | "unread" | null {
  const { settings } = server.memberConfig;
  if (settings.optionFiles === "" || server.reachability.state !== "reachable") return null;
  const launchOptions = lookUpLaunchOptions(server, lookUp, wanted);
  if (launchOptions === null) return "unread";
  for (const fileAccount of new Set([settings.fileAccount, settings.account])) {
    const reading = lookUp(
      server.node,
      createBootOptionsProbe({ ...settings, fileAccount, launchOptions, optionNames: wanted }),
    );
    if (reading?.kind !== "value") return reading && "unread";
    if (reading.value.unreadableFiles.length === 0) return reading.value.options;
  }
  return "unread";
}

/** The inventory keeps only some options of the command line, so those of a running server are read again. */
function lookUpLaunchOptions(server: MysqlServer, lookUp: PlanLookup, wanted: readonly string[]): string | null {
  const { liveness, memberConfig } = server;
  if (liveness.kind !== "value" || liveness.value.kind !== "running") return memberConfig.settings.launchOptions;
  const names = wanted.map((name) => name.replaceAll("_", ".")).join("|");
  const file = `/proc/${liveness.value.pid}/cmdline`;
  const script = String.raw`[ -r ${file} ] || echo closed; tr '\0' '\n' <${file} | grep -E '^--(loose.|skip.|disable.|enable.)?(${names})(=|$)'`;
  const text = readOnHost(server, lookUp, script);
  return typeof text === "string" ? (text.match(/^--\S+$/gm) ?? []).join(" ") : null;
}

/** The start scripts of some packages and images create a new, empty server in a directory that has no data. */
function checkDataDirectory(server: MysqlServer, options: Options, lookUp: PlanLookup): PartialRecoveryPlan {
  const saved = server.memberConfig.settings.dataDirectory.replace(/\/+$/, "");
  const configured = options["datadir"]?.value.replace(/\/+$/, "") ?? saved;
  return requireDataInPlace(server, "datadir", { configured: [configured], saved: [saved] }, (path) =>
    hasEntry(listDirectory(server, lookUp, locateOnHost(server, path)), /^mysql$/),
  );
}

function listClientChanges({ memberState: { state } }: RunningServer, options: Options): readonly string[] {
  const isReachable = findLocalOnlySetting(state) === null;
  const isUnrestricted = state.innodbRestriction === null;
  return formatChanges(options, {
    // The port is 0 both on a server without TCP, and as an option that asks for the default.
    port: (value) => state.port !== 0 && ![0, state.port].includes(Number(value)),
    bind_address: (value) => isReachable && value.split(",").every(isLoopback),
    skip_networking: () => isReachable && isOptionOn(options["skip_networking"]) === true,
    innodb_force_recovery: (value) => isUnrestricted && Number(value) > 0,
    innodb_read_only: () => isUnrestricted && isOptionOn(options["innodb_read_only"]) === true,
  });
}

function listReplicationChanges(
  { servers }: MysqlSnapshot,
  server: RunningServer,
  options: Options,
): readonly string[] {
  if (servers.length === 1 || server.clustering === "galera") return [];
  const { state } = server.memberState;
  // A line may have been removed, and SET GLOBAL turns GTIDs on only until the restart.
  const withDefaults: Options = {
    gtid_mode: { value: isMysqlFrom(state, "9.5") ? "ON" : "OFF", file: null },
    log_bin: { value: isMysqlFrom(state, "8.0") ? "ON" : "OFF", file: null },
    ...options,
  };
  return formatChanges(withDefaults, {
    server_id: (value) => value !== state.serverId && servers.some(({ lastState }) => lastState?.serverId === value),
    log_bin: (value) => value === "OFF" && state.hasBinaryLog && hasSource(server) !== true,
    gtid_mode: (value) => state.gtidMode === "ON" && /^(off|0|off_permissive|1)$/i.test(value),
  });
}

function formatChanges(
  options: Options,
  tests: Readonly<Record<string, (value: string) => boolean>>,
): readonly string[] {
  return Object.entries(tests).flatMap(([name, isHarmful]) => {
    const value = options[name]?.value;
    return value !== undefined && isHarmful(value) ? [`${name} = ${value}`] : [];
  });
}

/** These settings are fixed when the data directory is created; the second one only from MySQL 8. */
function checkFormat(server: RunningServer, options: Options, running: NamedValues): PartialRecoveryPlan {
  const names = [
    "innodb_page_size",
    ...(isMysqlFrom(server.memberState.state, "8.0") ? ["lower_case_table_names"] : []),
  ];
  return mergePartialRecoveryPlans(
    ...names.map((name) => {
      const value = normalizeSettingValue(options[name]?.value ?? "");
      return requireSameSetting(server, name, /^\d+$/.test(value) ? value : null, running.find(name));
    }),
  );
}

/** MariaDB exits without its certificates, and MySQL starts without TLS. Paths that the server does without now are left out. */
function listNeededPaths(server: RunningServer, options: Options, running: NamedValues): readonly string[] {
  const usesTls = server.memberState.state.compared.have_ssl === "YES";
  return [
    ...certificateNames.flatMap((name) => {
      const path = options[name]?.value;
      return path !== undefined && (usesTls || path !== running.find(name)) ? [path] : [];
    }),
    ...(options["tmpdir"]?.value.split(":") ?? []),
  ];
}
