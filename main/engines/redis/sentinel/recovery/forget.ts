import { createMessage, type Message } from "../../../../../contract/i18n/message";
import { createWarning } from "../../../../../contract/model/warning";
import type { RecoveryAction, Step } from "../../../api/recovery";
import { planMemberFencing } from "../../../shared/safety/fencing";
import { isServerDown, isServerStateUnknown, joinMemberNames } from "../../server/model/server";
import { getRedisLogin } from "../../server/settings";
import { emptyRecoveryPlan } from "../../../shared/process/member-process";
import { mergePartialRecoveryPlans } from "../../../api/plan-parts";
import { listStaleSentinelEntries, getMemberNameByAddress } from "../health/sentinels";
import {
  findDataServerByAddress,
  findSoleMaster,
  listSentinelsMonitoringMaster,
  type RedisDataServer,
  type SentinelSnapshot,
} from "../snapshot";
import { checkSentinelsAgree, conditions, checkSentinelsReadyForFailover } from "./conditions";

/**
 * The target name for the action that removes dead members. The action removes all of them at once, so it has no single
 * member as its target.
 */
const allStaleEntriesTarget = "all that are dead";
/**
 * The delay between running SENTINEL RESET on one sentinel and the next. For a few seconds after a reset, a sentinel
 * knows no peers and cannot take part in a failover.
 */
const resetIntervalMs = 30_000;
const rediscoveryMs = 90_000;

/**
 * Makes the sentinels forget dead replicas and sentinels, by running SENTINEL RESET on one sentinel at a time. Dead
 * data servers are first kept from restarting, because the sentinels would not demote a forgotten server that came back
 * as a master. A hung server blocks the action, because it may resume.
 */
export const removeDeadMembersAction: RecoveryAction<SentinelSnapshot> = {
  action: "redis-sentinel/forget-dead",
  baseEffect: "interruption",
  answers: ["redis-sentinel/GhostCounted"],
  verifyWithinMs: 60_000,
  blockers: (snapshot) => {
    const staleEntries = listStaleSentinelEntries(snapshot);
    if (staleEntries.length === 0) return [createMessage("redis-sentinel/nobody-dead")];
    const master = findSoleMaster(snapshot);
    if (master === null) return [createMessage("redis-sentinel/no-sole-master")];
    const unproven = snapshot.members.filter(
      (one) => isServerStateUnknown(one) || (isServerDown(one) && one.member === master.member),
    );
    return [
      unproven.length === 0
        ? null
        : createMessage("redis-sentinel/not-all-seen", { members: joinMemberNames(unproven) }),
      checkNoStaleEntryServing(snapshot),
      ...listDeadDataServers(snapshot)
        .filter(({ memberState }) => memberState.kind === "hung")
        .map(({ member }) => createMessage("redis-sentinel/not-proven-stopped", { member })),
      // With several sentinels, refuse unless at least one replica is running. The sentinels must be reset some time
      // apart, and the only sign of when a sentinel was last reset is how long it has known its replicas.
      countServingReplicas(snapshot, master) === 0 && listSentinelsMonitoringMaster(snapshot).length > 1
        ? createMessage("redis-sentinel/nobody-copies", { master: master.member })
        : null,
      checkSentinelsAgree(snapshot, master.member),
      checkSentinelsReadyForFailover(snapshot),
    ].filter((reason) => reason !== null);
  },
  targets: (snapshot) =>
    listStaleSentinelEntries(snapshot).length === 0 ? [] : [{ target: allStaleEntriesTarget, blockers: [] }],
  plan: (snapshot) => {
    const master = findSoleMaster(snapshot);
    const watching = listSentinelsMonitoringMaster(snapshot);
    if (master === null) return emptyRecoveryPlan;
    const replicas = countServingReplicas(snapshot, master);
    const counts = watching.map(({ member }) =>
      conditions.countsOnly({ member, sentinels: watching.length, replicas }),
    );
    const dead = listStaleSentinelEntries(snapshot).filter(({ kind }) => kind === "replica");
    const dataWarnings =
      dead.length === 0
        ? []
        : [
            createWarning("redis-sentinel/warning.forgotten-data", [], {
              names: dead.map(({ address }) => getMemberNameByAddress(snapshot, address)).join(", "),
              master: master.member,
            }),
          ];
    const down = listDeadDataServers(snapshot).map((one) => planMemberFencing("redis-sentinel", one));
    const fencedConditions = down.flatMap(({ goal }) => goal);
    const names = listStaleSentinelEntries(snapshot).map(({ address }) => getMemberNameByAddress(snapshot, address));
    const resets = watching.map((one, at): Step => ({
      title: createMessage("redis-sentinel/step.reset", {
        member: one.member,
        name: one.memberConfig.settings.masterName,
      }),
      node: one.node,
      effect: {
        kind: "redis",
        login: getRedisLogin(one.memberConfig),
        command: ["SENTINEL", "RESET", one.memberConfig.settings.masterName],
      },
      changes: true,
      deadlineMs: rediscoveryMs,
      preconditions: [
        conditions.soleMaster(master.member),
        conditions.agree(master.member),
        conditions.calm(),
        ...fencedConditions,
        ...watching.map(({ member }) => conditions.watches(member)),
      ],
      postconditions: [
        conditions.countsOnly({ member: one.member, sentinels: watching.length, replicas }),
        ...(at === watching.length - 1
          ? []
          : [conditions.watchedFor({ member: one.member, neededMs: resetIntervalMs })]),
      ],
      undo: { kind: "needless", reason: createMessage("redis-sentinel/no-undo.reset") },
    }));
    return mergePartialRecoveryPlans(
      {
        warnings: [createWarning("redis-sentinel/warning.reset", [], { names: names.join(", ") }), ...dataWarnings],
        assumptions: [conditions.soleMaster(master.member)],
        goal: [...counts, conditions.agree(master.member)],
      },
      ...down,
      { steps: resets },
    );
  },
};

/** Lists the data servers that the sentinels flag as down and that their hosts confirm are down. */
function listDeadDataServers(snapshot: SentinelSnapshot): readonly RedisDataServer[] {
  const addresses = listStaleSentinelEntries(snapshot).map(({ address }) => address);
  return snapshot.data.filter(
    (one) => isServerDown(one) && addresses.some((address) => findDataServerByAddress(snapshot, address) === one),
  );
}

function countServingReplicas({ data }: SentinelSnapshot, master: RedisDataServer): number {
  return data.filter((one) => one !== master && one.memberState.kind === "serving").length;
}

/**
 * Fails if a server that a sentinel flags as down still responds to Evenkeel. That indicates a network problem between
 * the sentinel and the server, so the server must not be removed as dead.
 */
function checkNoStaleEntryServing(snapshot: SentinelSnapshot): Message | null {
  const names = new Set(
    listStaleSentinelEntries(snapshot).map(({ address }) => getMemberNameByAddress(snapshot, address)),
  );
  const serving = snapshot.members.filter(
    ({ member, memberState }) => memberState.kind === "serving" && names.has(member),
  );
  return serving.length === 0
    ? null
    : createMessage("redis-sentinel/dead-serves", { members: joinMemberNames(serving) });
}
