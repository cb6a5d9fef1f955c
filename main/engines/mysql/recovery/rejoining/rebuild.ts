import { createMessage, type Message } from "../../../../../contract/i18n/message";
import { createWarning } from "../../../../../contract/model/warning";
import { quoteMysqlString } from "../../../../remote/probe/parse/mysql-quote";
import { parseSqlRows } from "../../../../remote/probe/parse/rows";
import type { HostPrerequisite, PlanLookup, PlannedSteps, Step, StepResult } from "../../../api/recovery";
import { emptyRecoveryPlan, listMemberStopStartBlockers } from "../../../shared/process/member-process";
import { defineMemberAction } from "../../../shared/plans/member-action";
import { mergePartialRecoveryPlans, stateEffect } from "../../../api/plan-parts";
import { filterGtidsByServer } from "../../model/gtid";
import { buildMysqlLogin } from "../../settings";
import {
  findChannelSource,
  findSolePrimary,
  isRunning,
  listReplicas,
  type MysqlServer,
  type MysqlSnapshot,
  type RunningServer,
  assignsGtids,
} from "../../snapshot";
import { conditions, copyUser, listSolePrimaryBlockers } from "../conditions";
import { buildFenceStep, buildFinalStopStep, canWriteFence, planEndStartAttempts } from "../fence";
import { hasSource, isKeptDown } from "../history";
import { buildDataDirectoryCommand, buildProgramCommand } from "../host-files";
import { asSavedLogin, buildSaveLoginStep, findLoginFor, listClientArguments, type ReplicationLogin } from "../logins";
import { buildSqlEffect, isMysqlFrom, formatSourceOptions, positionPlaceholder } from "../sql";
import { buildSqlStep, declareIrreversible, processSteps } from "../steps";
import {
  copyScripts,
  hasUnsafeTablesScript,
  installCopyScript,
  lacksSpaceScript,
  missingProgramScript,
  type CopyMethod,
} from "./rebuild-scripts";
import { planJoin } from "./rejoin";
import { getPositionOptions } from "../log-start";
import { listBinlogFilters } from "../safety/filters";

const copyDeadlineMs = 24 * 60 * 60_000;
const dumpPrivileges = "SELECT, SHOW VIEW, TRIGGER, EVENT, LOCK TABLES, RELOAD, PROCESS, REPLICATION CLIENT";
/** The account for the copy is no business of the replicas, so its statements stay out of the binary log. */
const unloggedStatement = "SET SESSION sql_log_bin = 0";

/** Replaces a server's data with a copy of the primary's. The old data is kept, and is moved only once the copy is complete. */
export const rebuildFromPrimary = defineMemberAction<MysqlSnapshot, MysqlServer>({
  action: "mysql/rebuild-from-primary",
  traits: ["rebuild"],
  baseEffect: "possible-loss",
  preparesMembers: true,
  answers: [
    "mysql/ErrantTransactions",
    "mysql/ReplicaAhead",
    "mysql/BinaryLogsPurged",
    "mysql/ServerStopped",
    "verify/DataDiffers",
    "mysql/FollowsAnother",
    "mysql/ReplicaDetached",
  ],
  verifyWithinMs: 60_000,

  blockers: listSolePrimaryBlockers,
  listMembers: ({ servers }) =>
    servers.filter(
      (server) => ["stopped", "replica", "read-only"].includes(server.memberState.kind) || isKeptDown(server),
    ),
  listMemberBlockers: (snapshot, server) => [
    ...listMemberStopStartBlockers("mysql", server),
    ...listLayoutBlockers(server),
    ...listFollowerBlockers(snapshot, server),
  ],

  plan: (snapshot, server, _options, lookUp = () => null) => {
    const primary = findSolePrimary(snapshot);
    if (primary === null) return {};
    const plan = planRebuild(snapshot, server, primary);
    const blockers = plan.steps.length === 0 ? [] : listVersionedTableBlockers(primary, lookUp);
    return blockers.length === 0 ? plan : { blockers };
  },
});

const versionedTablesStatement = `SELECT CONCAT(TABLE_SCHEMA, '.', TABLE_NAME) AS name FROM information_schema.TABLES
WHERE TABLE_TYPE = 'SYSTEM VERSIONED' ORDER BY 1 LIMIT 5`;

/** A dump has only the current rows of a system-versioned table. The query opens every table, so no poll sends it. */
function listVersionedTableBlockers(primary: RunningServer, lookUp: PlanLookup): readonly Message[] {
  const { member, node, memberConfig, memberState } = primary;
  if (memberState.state.flavor !== "mariadb") return [];
  const tables = lookUp(node, {
    ask: { kind: "mysql", login: buildMysqlLogin(memberConfig.settings), statement: versionedTablesStatement },
    deadlineMs: 120_000,
    parse: (text) => parseSqlRows("the system-versioned tables", text).map((row) => row.text("name")),
  });
  if (tables === null) return [];
  if (tables.kind !== "value") return [tables.reason];
  const names = tables.value.join(", ");
  return names === "" ? [] : [createMessage("mysql/rebuild.versioned-tables", { primary: member, tables: names })];
}

export function listLayoutBlockers({ member, memberConfig, bootOptions, lastState }: MysqlServer): readonly Message[] {
  if ((lastState?.channels.length ?? 0) > 1) return [createMessage("mysql/has-several-sources", { member })];
  if (lastState?.hasInnodbBinaryLog === true) return [createMessage("mysql/rebuild.innodb-binary-log", { member })];
  const options = bootOptions.kind === "value" ? bootOptions.value.options : {};
  const inside = ["", ".", memberConfig.settings.dataDirectory.replace(/\/$/, "")];
  return ["innodb_data_home_dir", "innodb_log_group_home_dir", "innodb_undo_directory"]
    .filter((option) => !inside.includes(options[option]?.value.replace(/\/$/, "") ?? ""))
    .map((option) => createMessage("mysql/rebuild.files-elsewhere", { member, option }));
}

/**
 * A rebuilt server numbers its binary logs from the start. A replica that follows it by file and position would fail, or
 * resume without an error at an unrelated transaction once a log of the same name is long enough. The primary of a pair
 * would find only its own transactions there, which it skips.
 */
function listFollowerBlockers(snapshot: MysqlSnapshot, server: MysqlServer): readonly Message[] {
  return listReplicas(snapshot)
    .filter((replica) =>
      replica.memberState.state.channels.some(
        (one) => one.positioning === "file" && findChannelSource(snapshot.servers, replica, one) === server,
      ),
    )
    .map(({ member }) => createMessage("mysql/rebuild.followed-by-position", { member, source: server.member }));
}

function chooseMethod(
  { lastState }: MysqlServer,
  { memberState: { state } }: RunningServer,
  hasClonePlugin: boolean,
): CopyMethod {
  if (state.flavor === "mariadb") return "mariadb-dump";
  if (!assignsGtids(state)) return "positioned-dump";
  return hasClonePlugin && (lastState?.version ?? state.version) === state.version ? "clone" : "mysql-dump";
}

function planRebuild(snapshot: MysqlSnapshot, server: MysqlServer, primary: RunningServer): PlannedSteps {
  const { member } = server;
  const { copySettings, privileges } = primary;
  const refuse = (...blockers: readonly Message[]): PlannedSteps => ({ ...emptyRecoveryPlan, blockers });
  if (primary.memberState.state.hasInnodbBinaryLog)
    return refuse(createMessage("mysql/rebuild.innodb-binary-log", { member: primary.member }));
  if (copySettings.kind !== "value") return refuse(copySettings.reason);
  if (privileges.kind !== "value") return refuse(privileges.reason);
  if (server.dataFiles.kind !== "value")
    return refuse(createMessage("mysql/files-not-read", { member }), server.dataFiles.reason);
  const { absence } = server.dataFiles.value;
  if (absence?.kind === "unmounted")
    return refuse(createMessage("safety/start.unmounted", { member, path: absence.path }));
  const found = findLoginFor(snapshot, server, primary);
  if (found === null) return refuse(createMessage("mysql/login-unknown", { member, primary: primary.member }));
  // The server's own login is part of the data that is replaced.
  const saveLogin = found.holder === member && isRunning(server) ? [buildSaveLoginStep(server, found)] : [];
  const login = saveLogin.length > 0 ? asSavedLogin(server, found) : found;
  const hosts = privileges.value
    .filter(({ user, privilege }) => user === login.user && privilege === "REPLICATION SLAVE")
    .map(({ host }) => host);
  const accounts = (hosts.length > 0 ? hosts : ["%"]).map((host) => `${copyUser}@${quoteMysqlString(host)}`);
  const drop = `DROP USER IF EXISTS ${accounts.join(", ")}`;
  const isMysql = primary.memberState.state.flavor === "mysql";
  const method = chooseMethod(server, primary, copySettings.value.hasClonePlugin);
  const join = planJoin(snapshot, server, primary, {
    isStopped: true,
    position:
      method === "positioned-dump" ? getPositionOptions(primary.memberState.state, { POSITION_CLAUSE: 1 }) : undefined,
    login,
    // The copy includes the account that made it.
    statements: [
      unloggedStatement,
      ...(isMysql ? ["SET GLOBAL super_read_only = OFF", drop, "SET GLOBAL super_read_only = ON"] : [drop]),
      ...listRestoreHistoryStatements(server, primary),
    ],
  });
  if (join.steps.length === 0) return join;
  const hasPrimary = [conditions.solePrimary(primary.member)];
  const [create, remove] = planCopyAccount(primary, accounts, login, method);
  // What a former primary kept out of its log is not among the transactions that a comparison counts.
  const filters = hasSource(server) === true ? "" : listBinlogFilters(server).join(", ");
  return mergePartialRecoveryPlans(
    stateEffect(
      "missing-data",
      filters === "" ? null : createMessage("mysql/primary-filters", { primary: member, filters }),
    ),
    stateEffect(
      "possible-loss",
      createMessage("mysql/warning.keeps-old-data", { member, directory: server.memberConfig.settings.dataDirectory }),
    ),
    {
      steps: [
        ...saveLogin,
        ...planStop(server, hasPrimary),
        create,
        buildCopyStep(server, primary, login, method, copySettings.value.options),
        remove,
        ...(canWriteFence(server) ? [buildFenceStep(server, hasPrimary)] : []),
        buildInstallStep(server, hasPrimary),
      ],
      warnings: [
        createWarning(method === "clone" ? "mysql/warning.clone-load" : "mysql/warning.dump-load", [], {
          primary: primary.member,
        }),
      ],
    },
    join,
  );
}

/** If the copy fails, a replica is started again. A server without a source might start writable, so it stays down. */
function planStop(server: MysqlServer, preconditions: Step["preconditions"]): readonly Step[] {
  if (!isRunning(server)) return planEndStartAttempts(server, preconditions);
  return [
    server.memberState.kind === "replica"
      ? processSteps.stop(server, preconditions)
      : buildFinalStopStep(server, preconditions),
  ];
}

/**
 * A MariaDB dump has only the current position. Without the entries of earlier primaries, their transactions would look
 * errant on the other servers once the rebuilt one is promoted.
 */
function listRestoreHistoryStatements(
  { lastState, bootOptions }: MysqlServer,
  { memberState: { state } }: RunningServer,
): readonly string[] {
  const hasBinaryLog =
    lastState?.hasBinaryLog ?? (bootOptions.kind !== "value" || "log_bin" in bootOptions.value.options);
  if (state.flavor !== "mariadb" || !hasBinaryLog) return [];
  const earlier = quoteMysqlString(filterGtidsByServer(state.gtids.history, (origin) => origin !== state.serverId));
  // MariaDB 10.11 deadlocks if the expression assigned to `gtid_binlog_state` reads a global variable.
  return [
    `SET @history = CONCAT_WS(',', NULLIF(${earlier}, ''), NULLIF(@@global.gtid_slave_pos, ''))`,
    "SET GLOBAL gtid_binlog_state = @history",
  ];
}

/**
 * The replication user may not read tables, and Evenkeel's own login may work only through a socket. So the copy has an
 * account of its own while it runs, with the replication user's password and hosts.
 */
function planCopyAccount(
  primary: RunningServer,
  accounts: readonly string[],
  login: ReplicationLogin,
  method: CopyMethod,
): readonly [Step, Step] {
  const { member, node, memberConfig } = primary;
  const list = accounts.join(", ");
  const drop = [unloggedStatement, `DROP USER IF EXISTS ${list}`];
  const create = [
    ...drop,
    ...accounts.map((account) => `CREATE USER ${account} IDENTIFIED BY ?`),
    ...(login.options["SSL"] === 1 ? [`ALTER USER ${list} REQUIRE SSL`] : []),
    `GRANT ${method === "clone" ? "BACKUP_ADMIN, RELOAD" : dumpPrivileges} ON *.* TO ${list}`,
  ];
  const removal = {
    title: createMessage("mysql/step.drop-copy-account", { member }),
    preconditions: [],
    postconditions: [conditions.noCopyAccount(member)],
  };
  const step = buildSqlStep(primary, createMessage("mysql/step.create-copy-account", { member }), create, {
    secret: login.secret,
    preconditions: [conditions.solePrimary(member)],
    postconditions: [conditions.copyAccount(member)],
    rollsBackOnFailure: true,
    undo: { kind: "by", ...removal, node, effect: buildSqlEffect(primary, drop), deadlineMs: 30_000 },
  });
  const unsafeTables: HostPrerequisite = {
    kind: "finds-nothing",
    command: buildDataDirectoryCommand(memberConfig.settings, hasUnsafeTablesScript),
    blocker: createMessage("mysql/rebuild.unsafe-tables", { primary: member }),
  };
  return [
    { ...step, effect: { ...step.effect, prerequisites: [unsafeTables] } },
    buildSqlStep(primary, removal.title, drop, {
      ...removal,
      undo: { kind: "needless", reason: createMessage("mysql/no-undo.account-dropped") },
    }),
  ];
}

function listCopyArguments(primary: RunningServer, login: ReplicationLogin, method: CopyMethod): readonly string[] {
  const { state } = primary.memberState;
  const { peerHost, peerPort } = primary.memberConfig.settings;
  if (method === "clone") return [`${peerHost}:${peerPort}`, `${quoteMysqlString(peerHost)}:${peerPort}`];
  const source = listClientArguments(state, primary, { ...login.options, GET_PUBLIC_KEY: 1 }).join("\n");
  return method === "mariadb-dump"
    ? [source]
    : [source, isMysqlFrom(state, "8.0.26") ? "--source-data=2" : "--master-data=2"];
}

function buildCopyStep(
  server: MysqlServer,
  primary: RunningServer,
  login: ReplicationLogin,
  method: CopyMethod,
  options: readonly string[],
): Step {
  const { member, node, memberConfig } = server;
  const { settings } = memberConfig;
  const programs = [
    "mariadbd mysqld",
    "mariadb mysql",
    ...(method === "clone" ? [] : ["mariadb-dump mysqldump"]),
    ...(method === "mariadb-dump" ? ["mariadb-install-db mysql_install_db"] : []),
  ];
  const names = programs.map((pair) => pair.split(" ")[method === "mariadb-dump" ? 0 : 1]).join(", ");
  const prerequisites: readonly HostPrerequisite[] = [
    {
      kind: "finds-nothing",
      command: buildProgramCommand(settings, isRunning(server) ? "running" : "stopped", missingProgramScript, programs),
      blocker: createMessage("mysql/rebuild.programs-missing", { member, programs: names }),
    },
    {
      kind: "finds-nothing",
      command: buildDataDirectoryCommand(settings, lacksSpaceScript),
      blocker: createMessage("mysql/rebuild.no-space", { member }),
    },
  ];
  const args = [settings.dataDirectory, options.join("\n"), ...listCopyArguments(primary, login, method)];
  const dumpProgram = method === "mariadb-dump" ? "mariadb-dump" : "mysqldump";
  const command = { ...buildProgramCommand(settings, "stopped", copyScripts[method], args), stdin: "" };
  return {
    title: createMessage(method === "clone" ? "mysql/step.clone" : "mysql/step.dump", {
      member,
      primary: primary.member,
    }),
    node,
    effect: {
      kind: "run",
      command,
      essence:
        method === "clone" ? `CLONE INSTANCE FROM <${primary.member}>` : `${dumpProgram} --host=<${primary.member}>`,
      secretInput: login.secret,
      prerequisites,
      ...(method === "positioned-dump" && {
        yields: positionPlaceholder,
        readResult: (output) => readCopyPosition(server, primary, output),
      }),
    },
    changes: true,
    deadlineMs: copyDeadlineMs,
    preconditions: [conditions.solePrimary(primary.member), conditions.stopped(member)],
    postconditions: [conditions.copyComplete(member)],
    undo: { kind: "needless", reason: createMessage("mysql/no-undo.copied", { member }) },
  };
}

/** Reads a line such as `-- CHANGE MASTER TO MASTER_LOG_FILE='bin.000003', MASTER_LOG_POS=154;`. */
function readCopyPosition(server: MysqlServer, primary: RunningServer, output: string): StepResult | null {
  const [, file, offset] = /_LOG_FILE='(.+)', \w+_LOG_POS=(\d+);/.exec(output) ?? [];
  if (file === undefined) return null;
  return {
    value: formatSourceOptions(server.lastState ?? primary.memberState.state, {
      LOG_FILE: file,
      LOG_POS: Number(offset),
    }),
    description: createMessage("mysql/copy-position", { primary: primary.member, position: `${file}:${offset}` }),
  };
}

function buildInstallStep(
  { member, node, memberConfig: { settings }, bootOptions }: MysqlServer,
  preconditions: Step["preconditions"],
): Step {
  const options = bootOptions.kind === "value" ? bootOptions.value.options : {};
  const logs = [options["log_bin"], options["relay_log"]].flatMap((option) =>
    option?.value.includes("/") === true ? [option.value] : [],
  );
  return {
    title: createMessage("mysql/step.install-copy", { member }),
    node,
    effect: {
      kind: "run",
      command: buildProgramCommand(settings, "stopped", installCopyScript, [settings.dataDirectory, ...logs]),
      essence: `mv <the old data> <beside it>; mv <the copy> ${settings.dataDirectory}`,
    },
    overwrites: { member, keepsOldData: true },
    changes: true,
    deadlineMs: 10 * 60_000,
    preconditions: [...preconditions, conditions.stopped(member), conditions.copyComplete(member)],
    postconditions: [conditions.copyInstalled(member)],
    undo: declareIrreversible("mysql/no-undo.rebuilt", member),
  };
}
