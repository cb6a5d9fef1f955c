import { createMessage, type Message } from "../../../../../contract/i18n/message";
import { createWarning } from "../../../../../contract/model/warning";
import type { PlanLookup, PlannedSteps, Step } from "../../../api/recovery";
import { emptyRecoveryPlan, listMemberStopStartBlockers } from "../../../shared/process/member-process";
import { canFence } from "../../../shared/control/service";
import { parseServiceControl } from "../../../shared/control/service-control";
import { defineMemberAction } from "../../../shared/plans/member-action";
import { mergePartialRecoveryPlans, type PartialRecoveryPlan } from "../../../api/plan-parts";
import { isOptionOn } from "../../reading/option-files";
import {
  findSolePrimary,
  isRunning,
  listReplicas,
  type MysqlServer,
  type MysqlSnapshot,
  type RunningServer,
  assignsGtids,
} from "../../snapshot";
import { describeBackupLock } from "../../model/locks";
import { checkUsesGtids } from "../candidates";
import { checkNoExtraGtids, checks, conditions, listRoleAssumptions, listSolePrimaryBlockers } from "../conditions";
import { buildFinalStopStep, buildUnfenceStep, canWriteFence, planEndStartAttempts } from "../fence";
import { findKnownGtids, hasSource, isFenced, isKeptDown } from "../history";
import { findLoginFor, type ReplicationLogin } from "../logins";
import { planSaveRole } from "../saved-role";
import { getReplicaValues } from "../semi-sync";
import { buildSqlEffect, type GlobalValues, getStrictReadOnlyValues } from "../sql";
import { buildAttachStep, buildMakeReadOnlyStep, buildReplicaStartStep, type AttachOptions } from "../steps";
import { warnOfPrivilegedWriters } from "../switchover";
import { hasCanary, planForgetting, scanExtraTransactions } from "../../clients/canary/extra-transactions";

/** Makes a former primary a replica with the data that it has, provided that the primary has all of its transactions. */
export const rejoinAsReplica = defineMemberAction<MysqlSnapshot, MysqlServer>({
  action: "mysql/rejoin-as-replica",
  traits: ["rejoin"],
  baseEffect: "change",
  answers: ["mysql/ServerStopped", "mysql/ReplicaDetached"],
  verifyWithinMs: 60_000,
  automatic: { kind: "rejoin", answers: ["mysql/ServerStopped"] },

  blockers: listJoinBlockers,
  listMembers: ({ servers }) =>
    servers.filter((server) =>
      server.memberState.kind === "stopped" || isKeptDown(server)
        ? hasSource(server) !== true || isFenced(server)
        : server.memberState.kind === "read-only",
    ),
  listMemberBlockers: (snapshot, server) => {
    const primary = findSolePrimary(snapshot);
    return primary === null ? [] : listTargetBlockers(snapshot, server, primary);
  },
  describeTarget: (_snapshot, server) => (isRunning(server) ? {} : { starts: server.member }),

  plan: (snapshot, server, _options, lookUp = () => null) => {
    const primary = findSolePrimary(snapshot);
    if (primary === null) return {};
    const { steps: beforeAttach = [], ...extra } = hasCanary(primary) ? planForExtra(server, primary, lookUp) : {};
    return mergePartialRecoveryPlans(
      extra,
      { steps: planEndStartAttempts(server, [conditions.solePrimary(primary.member)]) },
      planJoin(snapshot, server, primary, { isStopped: !isRunning(server), statements: [], beforeAttach }),
    );
  },
});

/** Only the binary log shows whether the extra transactions are the canary's, so a plan decides that and no poll. */
function planForExtra(server: MysqlServer, primary: RunningServer, lookUp: PlanLookup): PartialRecoveryPlan {
  const diverged = checkNoExtraGtids(server.member, findKnownGtids(server) ?? "", primary);
  if (diverged === null) return {};
  const extra = scanExtraTransactions(server, primary, lookUp);
  if (extra === null) return { blockers: [diverged] };
  if (extra.clientCount > 0)
    return { blockers: [{ ...diverged, facts: { ...diverged.facts, count: extra.clientCount } }] };
  return extra.count === 0 ? {} : planForgetting(server, primary, extra);
}

function listJoinBlockers(snapshot: MysqlSnapshot): readonly Message[] {
  const primary = findSolePrimary(snapshot);
  const isComparable = primary === null || assignsGtids(primary.memberState.state);
  return [...listSolePrimaryBlockers(snapshot), ...(isComparable ? [] : [createMessage("mysql/rejoin-needs-gtids")])];
}

function listTargetBlockers(snapshot: MysqlSnapshot, server: MysqlServer, primary: RunningServer): readonly Message[] {
  const { member } = server;
  return [
    hasCanary(primary) ? null : checkNoExtraGtids(member, findKnownGtids(server) ?? "", primary),
    ...(isRunning(server)
      ? [
          describeBackupLock(server),
          checkUsesGtids(server),
          checks.canCatchUp(snapshot, { member, primary: primary.member }),
        ]
      : listMemberStopStartBlockers("mysql", server)),
  ].filter((one) => one !== null);
}

/** A stopped server's events would run as soon as it starts, and MariaDB lets an administrator's events write. */
function getSchedulerValues({ lastState, bootOptions }: MysqlServer, { memberState }: RunningServer): GlobalValues {
  const isOnAtBoot = bootOptions.kind !== "value" || isOptionOn(bootOptions.value.options["event_scheduler"]) === true;
  const mayRun = isOnAtBoot || lastState?.eventScheduler === "ON";
  return memberState.state.flavor === "mariadb" && mayRun ? { event_scheduler: "OFF" } : {};
}

interface JoinOptions extends Pick<AttachOptions, "position"> {
  /** True if the server is stopped when these steps begin. */
  readonly isStopped: boolean;
  /** Statements to run before replication starts. */
  readonly statements: readonly string[];
  /** Steps for the server once it runs read-only. */
  readonly beforeAttach?: readonly Step[];
  /** The login as it can be read when these steps run. */
  readonly login?: ReplicationLogin;
}

/**
 * Plans how a server without a source becomes a replica. A stopped server is set to start read-only before its fence is
 * removed. What it holds is certain only after its crash recovery, and if that is too much, it is stopped and fenced again.
 */
export function planJoin(
  snapshot: MysqlSnapshot,
  server: MysqlServer,
  primary: RunningServer,
  { isStopped, statements, beforeAttach = [], login: given, position }: JoinOptions,
): PlannedSteps {
  const { member } = server;
  const reference = primary.memberState.state;
  const own = server.lastState ?? reference;
  const login = given ?? findLoginFor(snapshot, server, primary);
  if (login === null)
    return {
      ...emptyRecoveryPlan,
      blockers: [createMessage("mysql/login-unknown", { member, primary: primary.member })],
    };
  const model = listReplicas(snapshot).find((replica) => replica.member !== member)?.memberState.state ?? null;
  const scheduler = getSchedulerValues(server, primary);
  const values = { ...getReplicaValues(own, model, reference.semiSyncSource?.isEnabled === true), ...scheduler };
  const finalValues = getStrictReadOnlyValues(own, model);
  const saveFirst = planSaveRole(
    server,
    own,
    "replica",
    { ...values, ...finalValues },
    isStopped ? "stopped" : "running",
  );
  if (isStopped && saveFirst === null)
    return { ...emptyRecoveryPlan, blockers: [createMessage("mysql/cannot-start-read-only", { member })] };
  // For a stopped MySQL 8 server, the first step can save only that the server is read-only.
  const saveAgain = isStopped
    ? planSaveRole(server, own, "replica", values, "running")?.filter(({ effect }) => effect.kind === "mysql")
    : [];
  const hasPrimary = [conditions.solePrimary(primary.member)];
  const attach = buildAttachStep(server, primary, {
    dialect: own,
    login,
    values,
    statements,
    finalValues,
    position,
  });
  const makeReadOnly = buildMakeReadOnlyStep(server, own, hasPrimary, {});
  return {
    steps: [
      ...(saveFirst ?? []),
      ...(isStopped ? planReadOnlyStart(server, hasPrimary) : []),
      makeReadOnly,
      ...beforeAttach,
      attach,
      ...(saveAgain ?? []),
    ],
    warnings: [
      ...(saveFirst === null
        ? [createWarning("mysql/warning.role-not-saved", ["data-lost on-restart"], { member })]
        : []),
      ...warnOfPrivilegedWriters(primary, member),
    ],
    assumptions: listRoleAssumptions([primary, server]),
    goal: [...hasPrimary, conditions.follows({ member, primary: primary.member }), conditions.readOnly(member)],
  };
}

function planReadOnlyStart(server: MysqlServer, preconditions: Step["preconditions"]): readonly Step[] {
  const { title, node, effect, deadlineMs, postconditions } = buildFinalStopStep(server, []);
  // A server without a service manager is stopped by its process ID, which the plan cannot know.
  const hasManager = canFence(parseServiceControl(server.memberConfig.settings.control));
  const stop = {
    kind: "by",
    title,
    node,
    effect: hasManager ? effect : buildSqlEffect(server, ["SHUTDOWN"]),
    deadlineMs,
    preconditions: [],
    postconditions,
  } as const;
  const start = buildReplicaStartStep(server, [conditions.runs(server.member)]);
  return [
    ...(canWriteFence(server) || isFenced(server)
      ? [{ ...buildUnfenceStep(server, preconditions), rollsBackOnFailure: true as const }]
      : []),
    { ...start, preconditions, rollsBackOnFailure: true, undo: stop },
  ];
}
