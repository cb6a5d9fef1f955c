import { createMessage, type Message, type MessageCode } from "../../../../contract/i18n/message";
import type { Condition, SecretLookupQuery, Step, StepRollback } from "../../api/recovery";
import { addPrerequisites } from "../../shared/control/prerequisites";
import { createStopStartStepBuilders } from "../../shared/process/member-process";
import type { IntendedRole } from "../../api/start-checks";
import { buildWrongRoleStop } from "../../shared/start/next-start/wrong-role";
import { createRoleCheck } from "../../shared/start/next-start/checks";
import type { ReplicationChannel } from "../reading/channels";
import { type MysqlServer, type RunningServer, listClusterChannels } from "../snapshot";
import { describeBackupLock } from "../model/locks";
import { getProcessMatcher } from "../settings";
import { conditions } from "./conditions";
import { getHeartbeatOption, type ReplicationLogin } from "./logins";
import {
  buildChangeSourceStatement,
  buildReplicaStatement,
  buildSetStatements,
  buildSqlEffect,
  buildStopAllStatement,
  getReadOnlyValues,
  limitLockWaitStatement,
  type Dialect,
  type GlobalValues,
  type SourceOptions,
  getStrictReadOnlyValues,
} from "./sql";
import { getGtidOptions } from "./log-start";
import { listResetStatements } from "./relay-log";

/** A server writes out its buffer pool before it exits, and applies its redo log after a crash. */
export const processSteps = createStopStartStepBuilders("mysql", conditions, { stopMs: 600_000, startMs: 180_000 });

/** STOP REPLICA waits for up to a minute if a parallel applier has only a part of a transaction. */
const statementDeadlineMs = 90_000;

export function declareIrreversible(code: MessageCode, member: string): StepRollback {
  return { kind: "none", reason: createMessage(code, { member }) };
}

export interface SqlStepOptions extends Pick<
  Step,
  "preconditions" | "postconditions" | "undo" | "awaited" | "rollsBackOnFailure" | "independentPart" | "promotes"
> {
  readonly secret?: SecretLookupQuery;
}

export function buildSqlStep(
  server: MysqlServer,
  title: Message,
  statements: readonly string[],
  { secret, ...rest }: SqlStepOptions,
): Step {
  const effect = buildSqlEffect(server, statements, secret);
  return { title, node: server.node, effect, changes: true, deadlineMs: statementDeadlineMs, ...rest };
}

/** The write permission comes last, so that the server is the primary only if every other statement has succeeded. */
export function listMakeWritableStatements(dialect: Dialect, values: GlobalValues): readonly string[] {
  return [
    ...buildSetStatements(values),
    ...(dialect.flavor === "mariadb" ? ["SET GLOBAL TRANSACTION READ WRITE"] : []),
    ...buildSetStatements(getReadOnlyValues(dialect, "OFF")),
  ];
}

export function buildMakeReadOnlyStep(
  server: MysqlServer,
  dialect: Dialect,
  preconditions: readonly Condition[],
  values: GlobalValues = getStrictReadOnlyValues(dialect, server.lastState),
): Step {
  const { member } = server;
  const statements = [
    limitLockWaitStatement,
    ...buildSetStatements({ ...getReadOnlyValues(dialect, "ON"), ...values }),
  ];
  return buildSqlStep(server, createMessage("mysql/step.stop-writes", { member }), statements, {
    preconditions,
    postconditions: [conditions.readOnly(member)],
    undo: { kind: "needless", reason: createMessage("mysql/no-undo.read-only", { member }) },
  });
}

function getAddressOptions({ memberConfig: { settings } }: MysqlServer): SourceOptions {
  return { HOST: settings.peerHost, PORT: settings.peerPort };
}

/** A thread that an operator has stopped stays stopped, unlike a receiver that has given up. */
function listWantedThreads({ receiver, receiverError, applier }: ReplicationChannel) {
  return [
    ...(receiver !== "stopped" || receiverError !== null ? (["IO_THREAD"] as const) : []),
    ...(applier === "running" ? (["SQL_THREAD"] as const) : []),
  ];
}

/** The receiver alone acknowledges a semi-synchronous commit, whether or not the applier runs. */
export function willReceive(replica: RunningServer): boolean {
  return listClusterChannels(replica).every((channel) => listWantedThreads(channel).includes("IO_THREAD"));
}

export function willReplicate(replica: RunningServer): boolean {
  return listClusterChannels(replica).every((channel) => listWantedThreads(channel).length === 2);
}

/** Returns the condition for a replica whose source is `primary` and whose threads run if they ran before. */
export function getFollowCondition(replica: RunningServer, primary: MysqlServer): Condition {
  const params = { member: replica.member, primary: primary.member };
  return willReplicate(replica) ? conditions.follows(params) : conditions.pointsAt(params);
}

/**
 * Changes only the source's address and `start`, so the channel keeps its login, its TLS options, its delay and its filters. The
 * server discards its relay log and fetches those transactions again from the new source.
 *
 * Like the other steps that connect a replica, it does not wait for the connection; the plan's goal does. A replica that
 * is cut off would otherwise keep the later steps from running, such as the one that moves the client address.
 */
export function buildRepointStep(
  replica: RunningServer,
  primary: MysqlServer,
  threads: "as-before" | "both",
  start: SourceOptions = {},
): Step {
  const { state } = replica.memberState;
  const params = { member: replica.member, primary: primary.member };
  // Under a backup lock MySQL cannot stop the applier, but it can change the address while only the receiver is stopped.
  const stopped = state.flavor === "mysql" && describeBackupLock(replica) !== null ? "IO_THREAD" : "";
  const statements = listClusterChannels(replica).flatMap((channel) => {
    const { name } = channel;
    const wanted = listWantedThreads(channel);
    return [
      buildReplicaStatement(state, "STOP", name, stopped),
      ...listResetStatements(replica, channel),
      buildChangeSourceStatement(state, name, {
        ...getAddressOptions(primary),
        ...start,
        ...getHeartbeatOption(replica, name),
      }),
      ...(threads === "both" || wanted.length === 2 ? ([""] as const) : wanted).map((thread) =>
        buildReplicaStatement(state, "START", name, thread),
      ),
    ];
  });
  return buildSqlStep(replica, createMessage("mysql/step.repoint", params), statements, {
    preconditions: [conditions.solePrimary(primary.member), conditions.notDiverged(params)],
    awaited: [conditions.canCatchUp(params)],
    postconditions: [conditions.pointsAt(params)],
    undo: declareIrreversible("mysql/no-undo.repointed", replica.member),
  });
}

export interface AttachOptions {
  readonly dialect: Dialect;
  readonly login: ReplicationLogin;
  readonly values: GlobalValues;
  /** Statements to run before replication starts. */
  readonly statements?: readonly string[];
  /** Variables to set once it has started. */
  readonly finalValues: GlobalValues;
  /** For replication without GTIDs: where it starts. The caller must have proved that the data matches that position. */
  readonly position?: SourceOptions | "unchanged" | undefined;
}

/** Makes a running, read-only server a replica of the primary, provided that it has no transaction of its own. */
export function buildAttachStep(
  server: MysqlServer,
  primary: RunningServer,
  { dialect, login, values, statements = [], finalValues, position }: AttachOptions,
): Step {
  const params = { member: server.member, primary: primary.member };
  const isMariadb = dialect.flavor === "mariadb";
  const { name: channel = login.channel, delaySeconds = 0 } = server.lastState?.channels[0] ?? {};
  const options = {
    ...getAddressOptions(primary),
    USER: login.user,
    ...(typeof position === "object" ? position : getGtidOptions(dialect)),
    ...login.options,
    ...(delaySeconds > 0 && { DELAY: delaySeconds }),
  };
  const all = [
    // MariaDB's applier takes its access mode from the global setting, which a switchover changes.
    ...(isMariadb ? ["SET SESSION TRANSACTION READ WRITE", "SET GLOBAL TRANSACTION READ WRITE"] : []),
    // The applier of a former master of a pair cannot stop while it waits for replicas that have moved away.
    ...Object.keys(values).flatMap((name) =>
      /_(?:source|master)_enabled$/.test(name) ? buildSetStatements({ [name]: "OFF" }) : [],
    ),
    buildStopAllStatement(dialect),
    ...statements,
    ...buildSetStatements(values),
    // The position of a former primary does not include what it wrote itself.
    ...(isMariadb ? ["SET GLOBAL gtid_slave_pos = @@global.gtid_current_pos"] : []),
    ...(position === "unchanged" ? [] : [buildChangeSourceStatement(dialect, channel, options, true)]),
    buildReplicaStatement(dialect, "START", channel),
    ...buildSetStatements(finalValues),
  ];
  const step = buildSqlStep(server, createMessage("mysql/step.attach", params), all, {
    secret: login.secret,
    preconditions: [
      conditions.solePrimary(primary.member),
      conditions.readOnly(server.member),
      ...(position === undefined ? [conditions.notDiverged(params), conditions.canCatchUp(params)] : []),
    ],
    postconditions: [conditions.pointsAt(params)],
    undo: declareIrreversible("mysql/no-undo.attached", server.member),
  });
  return { ...step, joins: { member: server.member, source: primary.member } };
}

/**
 * Has a replica connect at once to a primary that has restarted. By default it would try only once a minute. The
 * applier keeps running meanwhile, so MariaDB keeps its relay log.
 */
export function buildReconnectStep(replica: RunningServer, primary: MysqlServer): Step {
  const { member, memberState } = replica;
  const statements = listClusterChannels(replica).flatMap(({ name }) =>
    (["STOP", "START"] as const).map((verb) => buildReplicaStatement(memberState.state, verb, name, "IO_THREAD")),
  );
  const params = { member, primary: primary.member };
  return buildSqlStep(replica, createMessage("mysql/step.reconnect", params), statements, {
    preconditions: [conditions.solePrimary(primary.member)],
    postconditions: [conditions.pointsAt(params)],
    undo: { kind: "needless", reason: createMessage("mysql/no-undo.reconnected") },
    independentPart: member,
  });
}

/** Marks steps whose failure must not keep the rest of a plan from running. */
export function markIndependent(independentPart: string, steps: readonly Step[]): readonly Step[] {
  return steps.map((step) => ({ ...step, independentPart }));
}

/** Checks that the server's entry script or unit agrees with the role that the step gives it. */
export function addRoleCheck(step: Step, server: MysqlServer, intended: IntendedRole): Step {
  return addPrerequisites(step, [
    createRoleCheck(server, { dataDirectory: server.memberConfig.settings.dataDirectory, ...intended }),
  ]);
}

/** Builds the start of a server that is stopped again if it comes up as a primary. */
export function buildReplicaStartStep(server: MysqlServer, postconditions: readonly Condition[]): Step {
  const { member, memberConfig } = server;
  const stop = buildWrongRoleStop(server, conditions.stopped(member), getProcessMatcher(memberConfig.settings));
  const step = {
    ...processSteps.start(server, postconditions),
    wrongRole: { when: [conditions.primary(member)], stop },
  };
  return addRoleCheck(step, server, { role: "follower", occasion: "start", isAssignedAfterStart: true });
}

export function buildPrimaryStartStep(server: MysqlServer, preconditions: readonly Condition[]): Step {
  const step = { ...processSteps.start(server, [conditions.runs(server.member)]), preconditions };
  return addRoleCheck(step, server, { role: "leader", occasion: "start" });
}
