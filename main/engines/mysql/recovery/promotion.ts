import { createMessage, type Message } from "../../../../contract/i18n/message";
import { createWarning, toWarnings, type Warning } from "../../../../contract/model/warning";
import type { Condition, Step } from "../../api/recovery";
import { type PartialRecoveryPlan, mergePartialRecoveryPlans } from "../../api/plan-parts";
import { assessHaManagers } from "../../shared/safety/other-managers";
import { isOptionOn } from "../reading/option-files";
import { isRunning, listReplicas, type MysqlServer, type MysqlSnapshot, type RunningServer } from "../snapshot";
import { describeBackupLock } from "../model/locks";
import { warnOfUncompared } from "./safety/differences";
import { listOlderServers, checkUsesGtids, canFeed, listStatementLoggers } from "./candidates";
import { conditions, findSource, checks } from "./conditions";
import { joinNames } from "./history";
import { buildSaveLoginStep, findOwnLogin } from "./logins";
import { planSaveRole } from "./saved-role";
import { acknowledges, planSourceSemiSync } from "./semi-sync";
import { buildReplicaStatement, type GlobalValues, buildSetStatements, limitLockWaitStatement } from "./sql";
import {
  buildRepointStep,
  buildSqlStep,
  getFollowCondition,
  listMakeWritableStatements,
  willReceive,
  addRoleCheck,
  markIndependent,
} from "./steps";
import { usesFilePositions } from "../model/positions";
import { getPositionOptions } from "./log-start";

/** Lists the replicas that need a new source. One that replicates from another replica keeps it. */
export function listFollowers(snapshot: MysqlSnapshot, target: RunningServer): readonly RunningServer[] {
  return listReplicas(snapshot).filter(
    (replica) => replica.member !== target.member && findSource(snapshot, replica)?.memberState.kind !== "replica",
  );
}

/** MariaDB must stop the applier to change the source, and would wait for a backup's lock to do so. */
export function canRepoint(replica: RunningServer): boolean {
  return (
    checkUsesGtids(replica) === null &&
    (replica.memberState.state.flavor === "mysql" || describeBackupLock(replica) === null)
  );
}

/** A MaxScale whose configuration shows that it only routes clients is no failover tool. */
export function assessOtherManagers({ servers }: MysqlSnapshot): PartialRecoveryPlan {
  const hosts = servers.map((server) => {
    const { managers, maxscaleOnlyRoutesAsRoot, maxscaleOnlyRoutes } = server;
    if (managers.kind !== "value" || !managers.value.includes("maxscale")) return { ...server, isUnread: false };
    const onlyRoutes = [maxscaleOnlyRoutesAsRoot, maxscaleOnlyRoutes].find((one) => one.kind === "value")?.value;
    const value = managers.value.filter((name) => name !== "maxscale" || onlyRoutes !== true);
    return { ...server, managers: { ...managers, value }, isUnread: onlyRoutes === undefined };
  });
  return mergePartialRecoveryPlans(
    assessHaManagers(hosts, { running: "mysql/warning.other-managers", unchecked: "mysql/warning.managers-not-seen" }),
    { warnings: hosts.some(({ isUnread }) => isUnread) ? [createWarning("mysql/maxscale-not-read", [])] : [] },
  );
}

/** A replica without GTIDs that can continue at the start of the new primary's new binary log. */
export interface PositionedFollower {
  readonly replica: RunningServer;
  readonly catchUp: readonly Step[];
  /** These prove that it has received exactly what the new primary had when that log was opened. */
  readonly preconditions: readonly Condition[];
}

function planRepoint(
  replica: RunningServer,
  target: RunningServer,
  positioned: PositionedFollower | undefined,
): readonly Step[] {
  if (positioned === undefined) return [buildRepointStep(replica, target, "as-before")];
  const repoint = {
    ...buildRepointStep(replica, target, "as-before", getPositionOptions(replica.memberState.state)),
    preconditions: [conditions.solePrimary(target.member), ...positioned.preconditions],
    awaited: [conditions.relayLogApplied(replica.member)],
  };
  return [...positioned.catchUp, repoint];
}

export interface PromotionOptions {
  readonly occasion: "switchover" | "failover";
  readonly old: MysqlServer | null;
  /** The followers that can replicate from the new primary. */
  readonly byGtid: readonly RunningServer[];
  readonly byPosition: readonly PositionedFollower[];
  /** True if the old primary will acknowledge the new one's commits. */
  readonly isOldAcknowledging: boolean;
  readonly preconditions: readonly Condition[];
  readonly awaited: readonly Condition[];
}

export interface PromotionPlan {
  /** The warnings, effects and goal. */
  readonly outcome: PartialRecoveryPlan;
  readonly saveLogin: readonly Step[];
  /** The promotion, and the steps that point the other replicas at the new primary. */
  readonly promote: readonly Step[];
  readonly saveRole: readonly Step[];
}

/** A demotion turns MariaDB's event scheduler off, because `read_only` does not stop an administrator's events. */
export function getSchedulerValues(server: MysqlServer | null, value: "ON" | "OFF"): GlobalValues {
  const state = server?.lastState;
  return state?.flavor === "mariadb" && state.eventScheduler === "ON" ? { event_scheduler: value } : {};
}

/** Returns true if a primary ran its events: as last seen, or else by its option files. */
function wasSchedulerOn({ lastState, remembered, bootOptions }: MysqlServer): boolean {
  if (lastState !== null) return lastState.eventScheduler === "ON";
  const isOnAtBoot = bootOptions.kind === "value" && isOptionOn(bootOptions.value.options["event_scheduler"]) === true;
  return remembered?.isSchedulerOn ?? isOnAtBoot;
}

/** A certificate that was issued for a host name does not match the address that the replicas are given. */
function warnOfCertificateName(target: RunningServer, moved: readonly RunningServer[]): Warning | false {
  const { peerHost: host } = target.memberConfig.settings;
  const verifying = moved.filter(({ memberState }) =>
    memberState.state.channels.some(
      ({ usesTls, tlsOptions, sourceHost }) =>
        usesTls && tlsOptions["SSL_VERIFY_SERVER_CERT"] === "Yes" && !isIpAddress(sourceHost),
    ),
  );
  const params = { member: target.member, host, members: joinNames(verifying) };
  return (
    isIpAddress(host) &&
    verifying.length > 0 &&
    createWarning("mysql/warning.certificate-name", ["replication-stops unchecked"], params)
  );
}

const isIpAddress = (host: string): boolean => /^[\d.]+$|:/.test(host);

/** Plans what a switchover and a failover have in common. */
export function planPromotion(
  snapshot: MysqlSnapshot,
  target: RunningServer,
  { occasion, old, byGtid, byPosition, isOldAcknowledging, preconditions, awaited }: PromotionOptions,
): PromotionPlan {
  const { member, memberState, dataFiles } = target;
  const { state } = memberState;
  const moved = [...byGtid, ...byPosition.map(({ replica }) => replica)];
  const below = listReplicas(snapshot).filter((replica) => findSource(snapshot, replica)?.member === member);
  const acknowledging = [...moved, ...below].filter((replica) => acknowledges(replica) && willReceive(replica));
  const semiSync = planSourceSemiSync(target, old, acknowledging.length + Number(isOldAcknowledging));
  const needsScheduler =
    (state.flavor === "mariadb" ? state.eventScheduler !== "DISABLED" : state.eventScheduler === "OFF") &&
    old !== null &&
    wasSchedulerOn(old);
  const values = { ...semiSync.values, ...(needsScheduler && { event_scheduler: "ON" }) };
  // A pair of masters keeps replicating in both directions.
  const isPair =
    old !== null && isRunning(old) && checks.follows(snapshot, { member: old.member, primary: member }) === null;
  const erased = isPair ? [] : state.channels;
  // The channel is erased as late as possible, so that a failed promotion leaves a replica that only needs to be started.
  const statements = [
    limitLockWaitStatement,
    ...erased.map(({ name }) => buildReplicaStatement(state, "STOP", name)),
    ...buildSetStatements(values),
    ...erased.map(({ name }) => buildReplicaStatement(state, "RESET", name, "ALL")),
    ...listMakeWritableStatements(state, {}),
  ];
  const promote = buildSqlStep(target, createMessage("mysql/step.promote", { member }), statements, {
    promotes: member,
    preconditions,
    awaited: [...awaited, conditions.noBackupLock(member)],
    postconditions: [conditions.primary(member)],
    undo: {
      kind: "none",
      reason: createMessage("mysql/no-undo.promoted", { member }),
      unlessSeen: [conditions.runs(member), conditions.noWritablePrimary()],
    },
  });
  const login = findOwnLogin(target);
  const saveRole = planSaveRole(target, state, "primary", values);
  const isMoved = (server: MysqlServer): boolean => [target, ...moved].some((one) => one.member === server.member);
  const leftBehind = [
    ...listFollowers(snapshot, target).filter((replica) => !isMoved(replica)),
    ...snapshot.servers.filter((server) => !isRunning(server) && server.member !== old?.member),
  ];
  const statementLoggers = joinNames(listStatementLoggers(snapshot, target));
  const older = listOlderServers(snapshot, target);
  const warnings: readonly (Warning | false)[] = [
    saveRole === null && createWarning("mysql/warning.starts-read-only", ["clients-refused on-restart"], { member }),
    leftBehind.length > 0 &&
      createWarning("mysql/warning.not-repointed", ["replication-stops now"], {
        member,
        members: joinNames(leftBehind),
      }),
    older.length > 0 &&
      createWarning("mysql/warning.newer-version", ["replication-stops now"], { member, members: joinNames(older) }),
    statementLoggers !== "" &&
      createWarning("mysql/warning.logs-statements", ["replication-stops now"], { member, members: statementLoggers }),
    warnOfCertificateName(target, moved),
    ...toWarnings(
      ["replication-stops now"],
      ...leftBehind.filter(isRunning).map((replica) => explainLeftBehind(replica, target)),
    ),
    ...warnOfUncompared(target, old),
  ];
  return {
    saveLogin: login === null || dataFiles.kind !== "value" ? [] : [buildSaveLoginStep(target, login)],
    promote: [
      addRoleCheck(promote, target, { role: "leader", occasion }),
      // Semi-synchronous commits wait until a replica that acknowledges them has connected.
      ...moved
        .toSorted((one, other) => Number(acknowledging.includes(other)) - Number(acknowledging.includes(one)))
        .flatMap((replica) =>
          markIndependent(
            replica.member,
            planRepoint(
              replica,
              target,
              byPosition.find((one) => one.replica === replica),
            ),
          ),
        ),
    ],
    saveRole: markIndependent("save-role", saveRole ?? []),
    outcome: mergePartialRecoveryPlans(
      {
        goal: [
          conditions.solePrimary(member),
          ...[...moved, ...below].map((replica) => getFollowCondition(replica, target)),
        ],
      },
      semiSync,
      { warnings: warnings.filter((one) => one !== false), goal: [conditions.commitsComplete(member)] },
      assessOtherManagers(snapshot),
    ),
  };
}

function explainLeftBehind(replica: RunningServer, target: RunningServer): Message | null {
  const facts = { member: replica.member, primary: target.member };
  const position = usesFilePositions(replica)
    ? createMessage("mysql/position-not-proven", facts)
    : checkUsesGtids(replica);
  const purged = canFeed(target, replica) ? null : createMessage("mysql/needs-purged-logs", facts);
  return describeBackupLock(replica) ?? position ?? purged;
}
