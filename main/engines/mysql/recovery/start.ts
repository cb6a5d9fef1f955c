import { createMessage, type Message } from "../../../../contract/i18n/message";
import { createWarning } from "../../../../contract/model/warning";
import type { PlannedSteps, Step } from "../../api/recovery";
import { listMemberStopStartBlockers } from "../../shared/process/member-process";
import { createRestartAction } from "../../shared/plans/restart-action";
import { defineMemberAction } from "../../shared/plans/member-action";
import { mergePartialRecoveryPlans } from "../../api/plan-parts";
import {
  assignsGtids,
  findSolePrimary,
  isRunning,
  listDirectReplicas,
  listPrimaries,
  listRunningServers,
  type MysqlServer,
  type MysqlSnapshot,
  listClusterChannels,
} from "../snapshot";
import { listReadOnlyPair } from "../model/pair";
import { findUnmonitoredSource } from "./safety/outage";
import { checks, conditions, findSource, listRoleAssumptions } from "./conditions";
import { formatUnfenceCommand } from "./fence";
import {
  findDataFiles,
  findLastPrimary,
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
  buildPrimaryStartStep,
  buildReplicaStartStep,
} from "./steps";

/** A refused login, and logs that the source lacks. A receiver with another error only needs its source to be back. */
const lastingErrorCodes = [1045, 1236, 13114];

/** Brings back the last primary, whether it is stopped or has come back read-only. No data is lost. */
export const startPrimary = defineMemberAction<MysqlSnapshot, MysqlServer>({
  action: "mysql/start-primary",
  traits: ["leader-start"],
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
  listMembers: listStartTargets,
  listMemberBlockers: listPrimaryBlockers,
  describeTarget: (_snapshot, { member }) => ({ starts: member }),

  plan: (snapshot, server) => {
    const { member, node } = server;
    const start = buildPrimaryStartStep(server, [conditions.noOtherPrimary(member), conditions.unfenced(member)]);
    const resume = planResumeAsPrimary(snapshot, server, isRunning(server) || willStartReadOnly(server) !== false);
    const isUnreadable = !isRunning(server) && findDataFiles(server) === null;
    return mergePartialRecoveryPlans(
      {
        steps: isRunning(server) ? [] : [start],
        assumptions: listRoleAssumptions(snapshot.servers),
        blockers: isUnreadable ? [createMessage("mysql/role-not-seen", { member, node })] : [],
      },
      resume,
    );
  },
});

/** An interrupted switchover can leave two read-only servers with the same data. Either may then become the primary. */
function listStartTargets(snapshot: MysqlSnapshot): readonly MysqlServer[] {
  const pair = listReadOnlyPair(snapshot);
  if (pair.length > 0) {
    // This recovery moves no clients, and they still point at the side that was active.
    const active = pair.filter((one) => one.wasLastLeader && checkHoldsAll(snapshot, one) === null);
    return active.length > 0 ? active : pair;
  }
  const [last, former] = [findLastPrimary(snapshot), listFormerPrimaries(snapshot)];
  return last === null ? (former.every(isRunning) ? former : []) : [last];
}

/** Compares a running server with the others that may have taken writes last. */
function checkHoldsAll(snapshot: MysqlSnapshot, server: MysqlServer): Message | null {
  if (!isRunning(server)) return null;
  const { member } = server;
  const source = findSource(snapshot, server);
  if (source !== null && !server.wasLastLeader && !assignsGtids(server.memberState.state))
    return checks.appliedLogOf(snapshot, { member, primary: source.member });
  const others = joinNames(
    [...listRunningServers(snapshot, "read-only"), ...listReadOnlyPair(snapshot)].filter((one) => one !== server),
  );
  return others === "" ? null : checks.holdsAllOf(snapshot, { member, others });
}

function listPrimaryBlockers(snapshot: MysqlSnapshot, server: MysqlServer): readonly Message[] {
  const { member, node, memberState } = server;
  if (!isRunning(server) && memberState.kind !== "stopped")
    return [createMessage("mysql/not-proven-stopped", { member })];
  const rivals = listFormerPrimaries(snapshot).filter(
    (one) => one !== server && !isRunning(one) && !isFenced(one) && willStartReadOnly(one) !== true,
  );
  return [
    checks.noOtherPrimary(snapshot, server),
    isFenced(server)
      ? createMessage("mysql/was-replaced", { member, node, command: formatUnfenceCommand(server) })
      : null,
    rivals.length > 0 && isRunning(server)
      ? createMessage("mysql/may-be-primary", { members: joinNames(rivals) })
      : null,
    checkHoldsAll(snapshot, server),
    ...(isRunning(server) ? [] : listMemberStopStartBlockers("mysql", server)),
  ].filter((one) => one !== null);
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
      listClusterChannels(replica).every(({ receiverError }) => !lastingErrorCodes.includes(receiverError?.code ?? 0)),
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
      ? [
          createWarning("mysql/warning.commits-will-wait", ["clients-refused during-run"], {
            member,
            timeoutMs: source?.timeoutMs ?? 0,
          }),
        ]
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
export const startReplica = createRestartAction<MysqlSnapshot, MysqlServer>({
  engine: "mysql",
  action: "mysql/start-replica",
  baseEffect: "change",
  answers: ["mysql/ServerStopped"],
  verifyWithinMs: 60_000,
  automatic: { kind: "start", answers: ["mysql/ServerStopped"] },

  // One of a pair of masters may be meant to accept writes.
  steps: {
    ...processSteps,
    start: (server, recovered) => (server.isInRing ? processSteps.start : buildReplicaStartStep)(server, recovered),
  },
  listMembers: ({ servers }) =>
    servers.filter(
      (server) => server.memberState.kind === "stopped" && hasSource(server) === true && !isFenced(server),
    ),

  describeRestart: (snapshot, server) => {
    const { member, isInRing } = server;
    const mustRestore = willStartReadOnly(server) !== true && server.lastState?.isReadOnly === true;
    return {
      safeToStop: [],
      recovered: [isInRing ? conditions.runs(member) : conditions.standing({ member, standing: "mysql/role.replica" })],
      afterStart: mustRestore ? [buildMakeReadOnlyStep(server, findDialect(snapshot, server), [])] : [],
      warnings: [
        ...(findSolePrimary(snapshot) === null
          ? [createWarning("mysql/warning.start-discards-relay-log", ["data-lost unchecked"], { member })]
          : []),
        ...(willStartReadOnly(server) === false
          ? [createWarning("mysql/warning.starts-writable", ["data-lost eventually"], { member })]
          : []),
      ],
      assumptions: [conditions.stopped(member)],
    };
  },
});
