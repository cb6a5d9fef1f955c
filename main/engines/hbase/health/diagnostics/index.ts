import { getNamedMember } from "../../../../../contract/i18n/facts";
import { createMessage } from "../../../../../contract/i18n/message";
import type { Check, CheckResult, EngineDiagnostics, Inquiry, InvestigatedServer } from "../../../api/investigation";
import { listLogDirectory, listZooKeeperLinks } from "../../../shared/hadoop/investigations";
import { createCause, selectLeaders, selectNamedIn } from "../../../shared/investigate/causes";
import { checkExit } from "../../../shared/investigate/check-exit";
import { checkHostReachable } from "../../../shared/investigate/check-host";
import { checkLinks, type Link } from "../../../shared/investigate/check-link";
import { checkLogs, type LogSign } from "../../../shared/investigate/check-logs";
import { checkPortConflict } from "../../../shared/network/port-conflict";
import { findOutputBesideLog, listExitChecks } from "../../../shared/process/exit-checks";
import { abortReasons, hdfsErrors, longPausePattern } from "../logs";
import { getValue } from "../../reading/probes";
import { parseStartupStage } from "../../reading/rpc";
import { buildRpcCall, getSiteFile, type hbaseSettings } from "../../settings";
import { findDaemon, isLostUnnoticed, type HbaseSnapshot } from "../../snapshot";
import { checkAbort } from "./abort";

type HbaseInquiry = Inquiry<HbaseSnapshot>;

const state = (...causes: Parameters<typeof createCause>): Promise<CheckResult> =>
  Promise.resolve({ causes: [createCause(...causes)] });

/** No recovery of HBase helps until HDFS works again. */
export const hdfsSigns = hdfsErrors.map((sign): LogSign => ({ ...sign, describe: () => ({ recoveries: [] }) }));
const openingSigns: readonly LogSign[] = [
  ...hdfsSigns,
  {
    // `java.io.FileNotFoundException: File does not exist: /hbase/data/default/orders/b2b2…/f/a1a1…`
    code: "hbase/cause.store-file-missing",
    pattern:
      /FileNotFoundException: [^/]{0,80}\S{0,200}?(?<path>\/data\/[^/\s]+\/[^/\s]+\/[\da-f]{32}\/[^/\s]+\/(?<file>[\da-f]{32}))/,
    // Every RegionServer that tried logs it. Without the server's name, their causes are one.
    describe: ({ path = "", file = "" }) => ({
      message: createMessage("hbase/cause.store-file-missing", { path }),
      repair: createMessage("hbase/cause.store-file-missing.remedy", { file }),
      recoveries: [],
    }),
  },
  ...abortReasons.filter(({ code }) => /coprocessor|corrupt-file|codec|class-missing/.test(code)),
];

export function selectRunning(kind: "master" | "regionserver") {
  return ({ snapshot, servers }: HbaseInquiry): readonly InvestigatedServer[] =>
    servers.filter(({ member, isStopped }) => !isStopped && findDaemon(snapshot, member)?.kind === kind);
}

export function checkAllStopped(daemons: "masters" | "servers") {
  return ({ snapshot }: HbaseInquiry): Promise<CheckResult> =>
    snapshot[daemons].every(({ memberState }) => memberState.kind === "stopped")
      ? state(`hbase/cause.${daemons}-stopped`, {}, { repair: null })
      : Promise.resolve({});
}

/** A backup takes over only when the session of the Master that died has expired. */
export function checkElectionWait({ snapshot: { masters }, finding, nowMs }: HbaseInquiry): Promise<CheckResult> {
  const backup = masters.find(({ memberState }) => memberState.kind === "standby");
  const timeoutMs = backup?.memberConfig.settings.sessionTimeoutMs ?? 0;
  const isWaiting =
    masters.some(({ memberState: { kind } }) => kind === "stopped" || kind === "hung") &&
    nowMs - finding.firstSeenAt < timeoutMs;
  return backup !== undefined && isWaiting
    ? state("hbase/cause.election-wait", { member: backup.member, timeoutMs })
    : Promise.resolve({});
}

export function listZooKeeperLinksOfSubject({ snapshot, finding }: HbaseInquiry): readonly Link[] {
  const daemon = findDaemon(snapshot, getNamedMember(finding.facts) ?? "");
  return daemon === null ? [] : listZooKeeperLinks(daemon.member, daemon.memberConfig.settings.zooKeepers);
}

function listMasterLink({ snapshot: { leader }, finding }: HbaseInquiry): readonly Link[] {
  const [host, port] = leader?.addresses[0]?.split(",") ?? [];
  const from = getNamedMember(finding.facts) ?? "";
  return host === undefined
    ? []
    : [{ from, to: leader?.member, host, port: Number(port), listenSetting: "hbase.master.ipc.address" }];
}

/** The stage is no cause, but shows whether a slow start advances. */
async function reportStartupStage({ snapshot: { starting }, read }: HbaseInquiry): Promise<CheckResult> {
  if (starting === null || starting.master.memberConfig.settings.kerberos) return {};
  const { member, node, memberConfig } = starting.master;
  const ask = buildRpcCall(memberConfig, "GetClusterStatus", { tasks: true });
  const stage = await read(node, { ask, parse: parseStartupStage, maxBytes: 64 << 20 });
  return stage.kind === "value"
    ? { lastErrors: [{ member, at: null, text: stage.value }] }
    : { unread: [stage.reason] };
}

const startSigns: readonly LogSign[] = [
  ...hdfsSigns,
  {
    code: "hbase/cause.system-table-offline",
    pattern:
      /(?<table>hbase:(?:meta|namespace))\S* is NOT online; state=\{(?<region>\w+) .{0,300}ServerCrashProcedures=false/,
  },
  {
    code: "hbase/cause.waits-for-servers",
    pattern: /Waiting on regionserver count=(?<count>\d+);.{0,40}min=(?<wanted>\d+)/,
    describe: ({ count, wanted }) => (Number(count) < Number(wanted) ? {} : null),
  },
];

export function checkSessionWait({ snapshot }: HbaseInquiry): Promise<CheckResult> {
  const lost = snapshot.servers.filter(isLostUnnoticed);
  const [first] = lost;
  if (first === undefined) return Promise.resolve({});
  const members = lost.map(({ member }) => member).join(", ");
  return state("hbase/cause.session-wait", { members, timeoutMs: first.memberConfig.settings.sessionTimeoutMs });
}

/** A recovery that has logged no known error and is not overdue needs no other explanation. */
export function checkReplayInTime({ finding }: HbaseInquiry): Promise<CheckResult> {
  return finding.level === "critical" ? Promise.resolve({}) : state("hbase/cause.replaying", {}, { repair: null });
}

function listProcedures({ snapshot: { procedures } }: HbaseInquiry): Promise<CheckResult> {
  const unread = (procedures ?? [])
    .slice(0, 3)
    .map(({ type, id }) => createMessage("hbase/procedure-runs", { type, id: String(id) }));
  return Promise.resolve({ unread });
}

export function checkStoreFiles({ snapshot, finding }: HbaseInquiry): Promise<CheckResult> {
  const server = findDaemon(snapshot, getNamedMember(finding.facts) ?? "");
  const [files, limit] = [
    getValue(server?.readings.server)?.maxStoreFiles ?? 0,
    server?.memberConfig.settings.blockingStoreFiles ?? 0,
  ];
  return files > limit ? state("hbase/cause.store-files", { ...finding.facts, files, limit }) : Promise.resolve({});
}

const exitChecks = [
  checkAbort,
  ...listExitChecks<HbaseSnapshot>("hbase", [checkExit()], {
    findOutputFile: (snapshot, member) =>
      findOutputBesideLog(findDaemon(snapshot, member)?.memberConfig.settings.logFile),
  }),
];

export const regionChecks = [
  checkLogs({
    of: selectRunning("regionserver"),
    signs: openingSigns,
    failure: /Failed (?:to )?open|Failed log splitting|log splitting of \S+ failed/,
  }),
  checkLogs({ of: selectLeaders, signs: openingSigns, failure: /STUCK Region-In-Transition/ }),
  listProcedures,
];

export const masterStartingChecks: readonly Check<HbaseSnapshot>[] = [
  checkLogs({
    signs: startSigns,
    endedBy:
      /Finished waiting on RegionServer count|Starting the Region procedure store|Recovered RegionProcedureStore/,
  }),
  checkLogs({ of: selectRunning("regionserver"), signs: openingSigns }),
  reportStartupStage,
];

export const regionServerDeadChecks: readonly Check<HbaseSnapshot>[] = [
  checkHostReachable,
  checkPortConflict("hbase"),
  checkAbort,
  checkLinks(listZooKeeperLinksOfSubject),
];

export const regionServerNotRegisteredChecks: readonly Check<HbaseSnapshot>[] = [
  checkLinks(listZooKeeperLinksOfSubject),
  checkLinks(listMasterLink),
  checkLogs({
    signs: [...hdfsSigns, ...abortReasons],
    failure: /error telling master we are up|reportForDuty failed/,
  }),
];

export const longPauseChecks: readonly Check<HbaseSnapshot>[] = [
  checkLogs({
    signs: [
      { code: "hbase/cause.paused", pattern: longPausePattern, within: /GC pool '.{1,60}' had collection/ },
      { code: "hbase/cause.host-paused", pattern: longPausePattern, within: /No GCs detected/ },
    ],
    failure: longPausePattern,
    isLoggedOnce: true,
  }),
];

export const replicationBehindChecks: readonly Check<HbaseSnapshot>[] = [
  checkLogs({
    of: selectNamedIn("members"),
    signs: [
      {
        code: "hbase/cause.peer-table-missing",
        pattern: /(?:TableNotFound|NoSuchColumnFamily)Exception/,
        within: /[Rr]eplicat/,
      },
      {
        code: "hbase/cause.peer-zookeeper",
        pattern:
          /replicationSource.{0,400}(?:Connection refused|ConnectionLoss|Could not connect to Peer ZK|Unable to (?:read|get) .{0,40}cluster)/,
      },
    ],
    failure: /Can't replicate|replicationSource/,
  }),
];

export const hbaseDiagnostics: EngineDiagnostics<typeof hbaseSettings, HbaseSnapshot> = {
  exitChecks,
  listFiles: (memberConfig) => ({
    directories: listLogDirectory(memberConfig.settings),
    configuration: [getSiteFile(memberConfig), `${memberConfig.settings.configurationDirectory}/hbase-env.sh`],
  }),
};
