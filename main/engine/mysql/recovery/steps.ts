import { createMessage, type Message, type MessageCode } from "../../../../contract/i18n/message";
import type { Condition, SecretLookupQuery, Step, StepRollback } from "../../api/recovery";
import { addPrerequisites } from "../../shared/control/prerequisites";
import { createStopStartStepBuilders } from "../../shared/process/member-process";
import type { ReplicationChannel } from "../readings/channels";
import type { MysqlServer, RunningServer } from "../snapshot";
import { conditions } from "./conditions";
import { getHeartbeatOption, listLoginPrerequisites, type ReplicationLogin } from "./logins";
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
} from "./sql";

/** A server writes out its buffer pool before it exits, and applies its redo log after a crash. */
export const processSteps = createStopStartStepBuilders("mysql", conditions, { stopMs: 600_000, startMs: 180_000 });

/** STOP REPLICA waits for up to a minute if a parallel applier has only a part of a transaction. */
const statementDeadlineMs = 90_000;

export function declareIrreversible(code: MessageCode, member: string): StepRollback {
  return { kind: "none", reason: createMessage(code, { member }) };
}

export interface SqlStepOptions extends Pick<
  Step,
  "preconditions" | "postconditions" | "undo" | "awaited" | "rollsBackOnFailure"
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
): Step {
  const { member } = server;
  const statements = [limitLockWaitStatement, ...buildSetStatements(getReadOnlyValues(dialect, "ON"))];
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
export function willReceive({ memberState }: RunningServer): boolean {
  return memberState.state.channels.every((channel) => listWantedThreads(channel).includes("IO_THREAD"));
}

export function willReplicate({ memberState }: RunningServer): boolean {
  return memberState.state.channels.every((channel) => listWantedThreads(channel).length === 2);
}

/** Returns the condition for a replica whose source is `primary` and whose threads run if they ran before. */
export function getFollowCondition(replica: RunningServer, primary: MysqlServer): Condition {
  const params = { member: replica.member, primary: primary.member };
  return willReplicate(replica) ? conditions.follows(params) : conditions.pointsAt(params);
}

/**
 * Changes only the source's address, so the channel keeps its login, its TLS options, its delay and its filters. The
 * server discards its relay log and fetches those transactions again from the new source.
 *
 * Like the other steps that connect a replica, it does not wait for the connection; the plan's goal does. A replica that
 * is cut off would otherwise keep the later steps from running, such as the one that moves the client address.
 */
export function buildRepointStep(replica: RunningServer, primary: MysqlServer, threads: "as-before" | "both"): Step {
  const { state } = replica.memberState;
  const params = { member: replica.member, primary: primary.member };
  const statements = state.channels.flatMap((channel) => {
    const { name } = channel;
    const wanted = listWantedThreads(channel);
    return [
      buildReplicaStatement(state, "STOP", name),
      buildChangeSourceStatement(state, name, { ...getAddressOptions(primary), ...getHeartbeatOption(replica, name) }),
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
  /** The same login as it can be read while the plan is made. */
  readonly testedLogin?: ReplicationLogin;
  readonly values: GlobalValues;
  /** Statements to run before replication starts. */
  readonly statements?: readonly string[];
}

/** Makes a running, read-only server a replica of the primary, provided that it has no transaction of its own. */
export function buildAttachStep(
  server: MysqlServer,
  primary: RunningServer,
  { dialect, login, testedLogin = login, values, statements = [] }: AttachOptions,
): Step {
  const params = { member: server.member, primary: primary.member };
  const isMariadb = dialect.flavor === "mariadb";
  const { name: channel = login.channel, delaySeconds = 0 } = server.lastState?.channels[0] ?? {};
  const options = {
    ...getAddressOptions(primary),
    USER: login.user,
    ...(isMariadb ? { USE_GTID: "slave_pos" } : { AUTO_POSITION: 1 }),
    ...login.options,
    ...(delaySeconds > 0 && { DELAY: delaySeconds }),
  };
  const all = [
    // MariaDB's applier takes its access mode from the global setting, which a switchover changes.
    ...(isMariadb ? ["SET SESSION TRANSACTION READ WRITE", "SET GLOBAL TRANSACTION READ WRITE"] : []),
    buildStopAllStatement(dialect),
    ...statements,
    ...buildSetStatements(values),
    // The position of a former primary does not include what it wrote itself.
    ...(isMariadb ? ["SET GLOBAL gtid_slave_pos = @@global.gtid_current_pos"] : []),
    buildChangeSourceStatement(dialect, channel, options, true),
    buildReplicaStatement(dialect, "START", channel),
  ];
  const step = buildSqlStep(server, createMessage("mysql/step.attach", params), all, {
    secret: login.secret,
    preconditions: [
      conditions.solePrimary(primary.member),
      conditions.readOnly(server.member),
      conditions.notDiverged(params),
      conditions.canCatchUp(params),
    ],
    postconditions: [conditions.pointsAt(params)],
    undo: declareIrreversible("mysql/no-undo.attached", server.member),
  });
  return addPrerequisites(step, listLoginPrerequisites(server, primary, testedLogin));
}

/**
 * Has a replica connect at once to a primary that has restarted. By default it would try only once a minute. The
 * applier keeps running meanwhile, so MariaDB keeps its relay log.
 */
export function buildReconnectStep(replica: RunningServer, primary: MysqlServer): Step {
  const { member, memberState } = replica;
  const statements = memberState.state.channels.flatMap(({ name }) =>
    (["STOP", "START"] as const).map((verb) => buildReplicaStatement(memberState.state, verb, name, "IO_THREAD")),
  );
  const params = { member, primary: primary.member };
  return buildSqlStep(replica, createMessage("mysql/step.reconnect", params), statements, {
    preconditions: [conditions.solePrimary(primary.member)],
    postconditions: [conditions.pointsAt(params)],
    undo: { kind: "needless", reason: createMessage("mysql/no-undo.reconnected") },
  });
}
