import { createMessage, type Message } from "../../../../../contract/i18n/message";
import { createWarning, toWarnings } from "../../../../../contract/model/warning";
import type { RedisCall } from "../../../../remote/probe/probe";
import type { Condition, Step } from "../../../api/recovery";
import { isLoopback } from "../../../shared/network/loopback";
import { formatAddress, parseAddress, type Address } from "../../server/model/address";
import { getServerInfo, getReplicaState } from "../../server/model/server";
import { getRedisLogin } from "../../server/settings";
import { type PartialRecoveryPlan, mergePartialRecoveryPlans, stateEffect } from "../../../api/plan-parts";
import { checkReplicaLogin } from "../../server/recovery/takeover/demotion";
import { findRewriteObstacle } from "../../server/recovery/next-start/saved-role";
import { createRoleCheck } from "../../../shared/start/next-start/checks";
import { unreachableMasterAddressForFencing, type ReplicationServer } from "../snapshot";
import { conditions } from "./conditions";
import { buildReplicaofFileEdit, getConfiguredMasterAddress } from "./saved-role";

export const commandTimeoutMs = 20_000;
/** How long to wait for a replica to sync with its master. A full resync of a large dataset can take minutes. */
export const resyncTimeoutMs = 300_000;

export function buildRedisCall({ memberConfig }: ReplicationServer, ...command: RedisCall["command"]): RedisCall {
  return { kind: "redis", login: getRedisLogin(memberConfig), command };
}

export function buildReplicaOfCall(server: ReplicationServer, { host, port }: Address): RedisCall {
  return buildRedisCall(server, "REPLICAOF", host, String(port));
}

export function getAnnouncedAddress({ memberConfig }: ReplicationServer): Address {
  return parseAddress(memberConfig.settings.announced);
}

/**
 * Plans the step that saves a server's role in its configuration file: replica of `master`, or master if `master` is
 * null. If the file cannot be written, returns a warning and marks the plan as "may lose data", because the next
 * restart would restore the old role.
 */
export function planSaveRoleToConfig(
  server: ReplicationServer,
  master: Address | null,
  preconditions: readonly Condition[],
): PartialRecoveryPlan {
  const { member, node } = server;
  const address = master === null ? "" : formatAddress(master);
  const saved = conditions.savedMaster({ member, address });
  // Warn if a running replica's configuration file names no master. The replica may have been started with --replicaof,
  // which overrides any edit to the file.
  const warnings =
    getReplicaState(server) !== null && getConfiguredMasterAddress(server) === ""
      ? [createWarning("redis-replication/warning.start-option", ["clients-refused on-restart"], { member })]
      : [];
  if (getConfiguredMasterAddress(server) === address) return { warnings, goal: [saved] };
  const edit = buildReplicaofFileEdit(server, master);
  const step = {
    title: describeSave(member, master),
    node,
    deadlineMs: commandTimeoutMs,
    preconditions,
    undo: { kind: "needless", reason: createMessage("redis-replication/no-undo.saved", { member }) },
  } as const;
  // Warns about an entry script that overrides the file. A plan that starts the server has a stricter check.
  const prerequisites = [
    createRoleCheck(server, { role: master === null ? "leader" : "follower", occasion: "failover" }),
  ];
  if ("kind" in edit)
    return {
      steps: [{ ...step, effect: { ...edit, prerequisites }, changes: true, postconditions: [saved] }],
      warnings,
      goal: [saved],
    };
  // Fall back to CONFIG REWRITE if the SSH user cannot read the configuration file. The server's reply is then the only
  // confirmation that the role was saved.
  if (canRewriteConfig(server))
    return {
      steps: [{ ...step, effect: buildRedisCall(server, "CONFIG", "REWRITE"), changes: false, postconditions: [] }],
    };
  return mergePartialRecoveryPlans(
    { warnings: toWarnings(["replication-stops on-restart"], edit) },
    stateEffect(master === null ? "possible-loss" : "second-leader", describeManualSave(member, master)),
  );
}

export function canRewriteConfig(server: ReplicationServer): boolean {
  return (
    server.config !== null &&
    server.config.kind !== "value" &&
    getServerInfo(server) !== null &&
    findRewriteObstacle("redis-replication", server) === null
  );
}

function describeSave(member: string, master: Address | null): Message {
  if (master === null) return createMessage("redis-replication/step.saveMaster", { member });
  return master === unreachableMasterAddressForFencing
    ? createMessage("redis-replication/step.saveFence", { member })
    : createMessage("redis-replication/step.saveReplica", { member, address: formatAddress(master) });
}

function describeManualSave(member: string, master: Address | null): Message {
  return master === null
    ? createMessage("redis-replication/warning.remove-replicaof", { member })
    : createMessage("redis-replication/warning.add-replicaof", {
        member,
        host: master.host,
        port: String(master.port),
      });
}

/**
 * Plans a REPLICAOF step that points a server at the master. The step does not wait for the replication link. That is
 * checked at the end of the recovery, so that one slow resync does not delay the other servers.
 */
export function planReplicateFromMaster(server: ReplicationServer, master: ReplicationServer): PartialRecoveryPlan {
  const params = { member: server.member, master: master.member };
  const step: Step = {
    title: createMessage("redis-replication/step.repoint", params),
    node: server.node,
    effect: buildReplicaOfCall(server, getAnnouncedAddress(master)),
    changes: true,
    deadlineMs: commandTimeoutMs,
    preconditions: [conditions.soleMaster(master.member), conditions.noSentinel()],
    postconditions: [conditions.follows(params)],
    undo: { kind: "none", reason: createMessage("redis-replication/no-undo.repointed", params) },
  };
  return { steps: [step], goal: [conditions.copies(params)] };
}

export function planRepointAndSaveConfig(server: ReplicationServer, master: ReplicationServer): PartialRecoveryPlan {
  const follows = conditions.follows({ member: server.member, master: master.member });
  return mergePartialRecoveryPlans(
    planReplicateFromMaster(server, master),
    planSaveRoleToConfig(server, getAnnouncedAddress(master), [follows]),
  );
}

export function buildPromoteStep(server: ReplicationServer, preconditions: readonly Condition[]): Step {
  const { member, node } = server;
  return {
    title: createMessage("redis-replication/step.promote", { member }),
    node,
    effect: buildRedisCall(server, "REPLICAOF", "NO", "ONE"),
    promotes: member,
    changes: true,
    deadlineMs: commandTimeoutMs,
    preconditions: [conditions.noMaster(), conditions.noSentinel(), ...preconditions],
    postconditions: [conditions.soleMaster(member)],
    undo: { kind: "none", reason: createMessage("redis-replication/no-undo.promoted", { member }) },
  };
}

/** Returns the reason why `replica` could not replicate from `master`, or null. */
export function checkCanReplicateFrom(replica: ReplicationServer, master: ReplicationServer): Message | null {
  const params = { member: replica.member, master: master.member, address: master.memberConfig.settings.announced };
  const isUnreachable =
    master.announcedPing.kind !== "value" ||
    (isLoopback(getAnnouncedAddress(master).host) && replica.node !== master.node);
  if (isUnreachable) return createMessage("redis-replication/master-unreachable", params);
  return checkReplicaLogin("redis-replication", replica, master);
}

export function findSaveObstacle(server: ReplicationServer): Message | null {
  const edit = buildReplicaofFileEdit(server, null);
  return "kind" in edit || canRewriteConfig(server) ? null : edit;
}
