import { createMessage, type Message } from "../../../../contract/i18n/message";
import type { PlannedSteps, RecoveryAction, Step } from "../../api/recovery";
import { emptyRecoveryPlan, listMemberStopStartBlockers } from "../../shared/process/member-process";
import { filterGtidsByServer, type Gtids } from "../gtid";
import {
  findServer,
  findSolePrimary,
  isRunning,
  listDirectReplicas,
  listPrimaries,
  listReplicas,
  listRunningServers,
  type MysqlServer,
  type MysqlSnapshot,
} from "../snapshot";
import { checks, conditions, listRoleAssumptions } from "./conditions";
import { findUnmonitoredSource } from "./failover";
import { formatUnfenceCommand } from "./fence";
import {
  countExtraTransactions,
  findDataFiles,
  findKnownGtids,
  findLastPrimary,
  getReplicatedGtids,
  hasSource,
  isFenced,
  joinNames,
  listConnectedReplicas,
  listFormerPrimaries,
} from "./history";
import { willStartReadOnly } from "./saved-role";
import { acknowledges } from "./semi-sync";
import { disconnectClientsStatement, type Dialect, type GlobalValues } from "./sql";
import {
  buildMakeReadOnlyStep,
  buildReconnectStep,
  buildSqlStep,
  declareIrreversible,
  listMakeWritableStatements,
  processSteps,
  willReplicate,
} from "./steps";

/** A refused login, and logs that the source lacks. A receiver with another error only needs its source to be back. */
const lastingErrorCodes = [1045, 1236, 13114];

/** Brings back the last primary, whether it is stopped or has come back read-only. No data is lost. */
export const startPrimary: RecoveryAction<MysqlSnapshot> = {
  action: "mysql/start-primary",
  baseEffect: "interruption",
  answers: ["mysql/NoPrimary", "mysql/PrimaryReadOnly", "mysql/ServerStopped"],
  verifyWithinMs: 60_000,
  automatic: { kind: "start", answers: ["mysql/ServerStopped"] },

  blockers: (snapshot) => {
    const [primary] = listPrimaries(snapshot);
    if (primary !== undefined) return [createMessage("mysql/is-the-primary-now", { primary: primary.member })];
    const unmonitored = findUnmonitoredSource(snapshot);
    if (unmonitored !== null) return [unmonitored];
    return listStartTargets(snapshot).length > 0 ? [] : [createMessage("mysql/last-primary-unknown")];
  },
  targets: (snapshot) =>
    listStartTargets(snapshot).map((server) => ({
      target: server.member,
      blockers: listPrimaryBlockers(snapshot, server),
    })),

  plan: (snapshot, targetName) => {
    const server = findServer(snapshot, targetName);
    if (server === null) return emptyRecoveryPlan;
    const { member, node } = server;
    const alone = [conditions.noOtherPrimary(member)];
    const start = {
      ...processSteps.start(server, [conditions.runs(member)]),
      preconditions: [...alone, conditions.unfenced(member)],
    };
    const resume = planResumeAsPrimary(snapshot, server, isRunning(server) || willStartReadOnly(server) !== false);
    const isUnreadable = !isRunning(server) && findDataFiles(server) === null;
    return {
      ...resume,
      steps: [...(isRunning(server) ? [] : [start]), ...resume.steps],
      assumptions: listRoleAssumptions(snapshot.servers),
      blockers: isUnreadable ? [createMessage("mysql/role-not-seen", { member, node })] : [],
    };
  },
};

/** An interrupted switchover can leave two read-only servers with the same data. Either may then become the primary. */
function listStartTargets(snapshot: MysqlSnapshot): readonly MysqlServer[] {
  const [last, former] = [findLastPrimary(snapshot), listFormerPrimaries(snapshot)];
  return last === null ? (former.every(isRunning) ? former : []) : [last];
}

function listPrimaryBlockers(snapshot: MysqlSnapshot, server: MysqlServer): readonly Message[] {
  const { member, node, memberState } = server;
  if (!isRunning(server) && memberState.kind !== "stopped")
    return [createMessage("mysql/not-proven-stopped", { member })];
  const rivals = listFormerPrimaries(snapshot).filter(
    (one) => one !== server && !isRunning(one) && !isFenced(one) && willStartReadOnly(one) !== true,
  );
  const own = findKnownGtids(server);
  const ahead = listReplicas(snapshot).flatMap((replica) => {
    const count =
      own === null ? 0 : countExtraTransactions(selectComparable(server, getReplicatedGtids(snapshot, replica)), own);
    return count === 0 ? [] : [createMessage("mysql/is-behind", { member, other: replica.member, count })];
  });
  const others = joinNames(listRunningServers(snapshot, "read-only").filter((one) => one.member !== member));
  return [
    checks.noOtherPrimary(snapshot, server),
    isFenced(server)
      ? createMessage("mysql/was-replaced", { member, node, command: formatUnfenceCommand(server) })
      : null,
    rivals.length > 0 && isRunning(server)
      ? createMessage("mysql/may-be-primary", { members: joinNames(rivals) })
      : null,
    others !== "" && isRunning(server) ? checks.holdsAllOf(snapshot, { member, others }) : null,
    ...ahead,
    ...(isRunning(server) ? [] : listMemberStopStartBlockers("mysql", server)),
  ].filter((one) => one !== null);
}

/** Of a stopped server, only the end of its binary log is known exactly, and with it the server that wrote last. */
function selectComparable(server: MysqlServer, gtids: Gtids): Gtids {
  if (isRunning(server)) return gtids;
  const newest = server.storedLogs.kind === "value" ? (server.storedLogs.value.newest ?? "") : "";
  // MySQL's tagged transactions are numbered apart, and are not read from the log.
  const untagged = gtids.split(",").filter((entry) => !/:[a-z_]/.test(entry));
  return filterGtidsByServer(
    untagged.join(","),
    (origin) => filterGtidsByServer(newest, (one) => one === origin) !== "",
  );
}

/** Returns the server's own dialect, or else that of the servers that it replicates with. */
export function findDialect(snapshot: MysqlSnapshot, server: MysqlServer): Dialect {
  const known = server.lastState ?? listRunningServers(snapshot)[0]?.memberState.state;
  if (known !== undefined) return known;
  const isMysql = findDataFiles(server)?.hasDataDictionary === true;
  return isMysql ? { flavor: "mysql", version: "8.0.0" } : { flavor: "mariadb", version: "10.5.0" };
}

/** Plans what follows the start of a primary: its settings and write permission if `needsSettings`, then its replicas. */
export function planResumeAsPrimary(
  snapshot: MysqlSnapshot,
  server: MysqlServer,
  needsSettings: boolean,
  values: GlobalValues = {},
): PlannedSteps {
  const { member } = server;
  const replicas = listDirectReplicas(snapshot, server).filter(
    (replica) =>
      willReplicate(replica) &&
      replica.memberState.state.channels.every(
        ({ receiverError }) => !lastingErrorCodes.includes(receiverError?.code ?? 0),
      ),
  );
  const writable: Step = buildSqlStep(
    server,
    createMessage("mysql/step.make-writable", { member }),
    [
      ...listMakeWritableStatements(findDialect(snapshot, server), values),
      // The sessions that began during an interrupted switchover would stay read-only.
      ...(isRunning(server) && server.lastState?.flavor === "mariadb" && server.lastState.hasReadOnlySessions
        ? [disconnectClientsStatement]
        : []),
    ],
    {
      preconditions: [conditions.noOtherPrimary(member)],
      postconditions: [conditions.solePrimary(member)],
      undo: declareIrreversible("mysql/no-undo.promoted", member),
    },
  );
  const source = (server.lastState ?? server.remembered)?.semiSyncSource;
  const count = source?.isEnabled === true && source.waitsWithoutReplicas ? source.requiredReplicaCount : 0;
  const hasTooFew = replicas.filter(acknowledges).length < count;
  return {
    steps: [...(needsSettings ? [writable] : []), ...replicas.map((replica) => buildReconnectStep(replica, server))],
    warnings: hasTooFew
      ? [createMessage("mysql/warning.commits-will-wait", { member, timeoutMs: source?.timeoutMs ?? 0 })]
      : [],
    assumptions: [],
    goal: [
      conditions.solePrimary(member),
      // Only connected replicas must return. One that reports a connection to a server that is down may be cut off from it.
      ...(isRunning(server) ? listConnectedReplicas(snapshot, server) : [])
        .filter((replica) => replicas.includes(replica))
        .map((replica) => conditions.follows({ member: replica.member, primary: member })),
      ...(hasTooFew ? [] : [conditions.commitsComplete(member)]),
    ],
  };
}

/** Starts a stopped server that has a source. A former primary must rejoin instead, because it would accept writes. */
export const startReplica: RecoveryAction<MysqlSnapshot> = {
  action: "mysql/start-replica",
  baseEffect: "change",
  answers: ["mysql/ServerStopped"],
  verifyWithinMs: 60_000,
  automatic: { kind: "start", answers: ["mysql/ServerStopped"] },

  blockers: () => [],
  targets: (snapshot) =>
    snapshot.servers
      .filter((server) => server.memberState.kind === "stopped" && hasSource(server) === true && !isFenced(server))
      .map((server) => ({ target: server.member, blockers: listMemberStopStartBlockers("mysql", server) })),

  plan: (snapshot, targetName) => {
    const server = findServer(snapshot, targetName);
    if (server === null) return emptyRecoveryPlan;
    const { member } = server;
    const goal = [conditions.standing({ member, standing: "mysql/role.replica" })];
    const mustRestore = willStartReadOnly(server) !== true && server.lastState?.isReadOnly === true;
    return {
      steps: [
        processSteps.start(server, goal),
        ...(mustRestore ? [buildMakeReadOnlyStep(server, findDialect(snapshot, server), [])] : []),
      ],
      warnings: [
        ...(findSolePrimary(snapshot) === null
          ? [createMessage("mysql/warning.start-discards-relay-log", { member })]
          : []),
        ...(willStartReadOnly(server) === false ? [createMessage("mysql/warning.starts-writable", { member })] : []),
      ],
      assumptions: [conditions.stopped(member)],
      goal,
    };
  },
};
