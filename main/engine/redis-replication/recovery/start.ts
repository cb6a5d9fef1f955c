import { createMessage, type Message } from "../../../../contract/i18n/message";
import type { Condition, PlannedSteps } from "../../api/recovery";
import { createStopStartStepBuilders } from "../../shared/process/member-process";
import { formatAddress, parseAddress } from "../../shared/redis-server/address";
import { getServerInfo, joinMemberNames } from "../../shared/redis-server/server";
import { redisServerTimeouts } from "../../shared/redis-server/steps";
import {
  unreachableMasterAddressForFencing,
  getReplicaState,
  isReplicatingFrom,
  listDirectReplicas,
  findMemberByAddress,
  type ReplicationSnapshot,
  type ReplicationServer,
} from "../snapshot";
import { omitNullBlockers, conditions } from "./conditions";
import { getConfiguredMasterAddress } from "./saved-role";
import {
  checkCanReplicateFrom,
  getAnnouncedAddress,
  mergePartialRecoveryPlans,
  planReplicateFromMaster,
  planSaveRoleToConfig,
  type PartialRecoveryPlan,
} from "./steps";

type Plan = Omit<PlannedSteps, "assumptions">;

export const redisStopStartStepBuilders = createStopStartStepBuilders(
  "redis-replication",
  { ...conditions, runs: conditions.serving },
  redisServerTimeouts,
);

/**
 * An RDB file still counts as up to date if it was saved at most this many seconds before the replicas disconnected.
 * The allowance is needed because, at shutdown, Redis saves the file first and then disconnects the replicas.
 */
const shutdownSlackSeconds = 2;

function planStart(server: ReplicationServer, preconditions: readonly Condition[]): PartialRecoveryPlan {
  const goal = [conditions.serving(server.member)];
  const step = redisStopStartStepBuilders.start(server, goal);
  return { steps: [{ ...step, preconditions: [conditions.stopped(server.member), ...preconditions] }], goal };
}

/** Returns the monitored server that this server's configuration file names as its master. */
export function findConfiguredMaster(
  snapshot: ReplicationSnapshot,
  server: ReplicationServer,
): ReplicationServer | null {
  const saved = getConfiguredMasterAddress(server) ?? "";
  return saved === "" ? null : findMemberByAddress(snapshot.servers, server.memberConfig, parseAddress(saved));
}

/**
 * Plans starting a stopped server as a replica of the running master. The replica role is written to its configuration
 * file first, so that it never runs as a second master.
 */
export function planStartAsReplica(
  snapshot: ReplicationSnapshot,
  server: ReplicationServer,
  master: ReplicationServer,
): Plan {
  const { member } = server;
  const isSoleMaster = [conditions.soleMaster(master.member), conditions.noSentinel()];
  const params = { member, master: master.member };
  const dataLossPlan: PartialRecoveryPlan =
    getServerInfo(master)?.keyCount === 0 && hasDataFiles(server) !== false
      ? { warnings: [createMessage("redis-replication/warning.master-empty", params)], risk: "R3" }
      : {};
  const source = findConfiguredMaster(snapshot, server);
  if (source !== null && (source === master || isReplicatingFrom(snapshot, source, master)))
    return mergePartialRecoveryPlans(dataLossPlan, planStart(server, isSoleMaster), {
      goal: [conditions.copies({ member, master: source.member })],
    });
  const saved = planSaveRoleToConfig(server, getAnnouncedAddress(master), [
    conditions.stopped(member),
    ...isSoleMaster,
  ]);
  const followers = listDirectReplicas(snapshot, server);
  const mayStartAsMaster = saved.risk !== undefined;
  return mergePartialRecoveryPlans(
    dataLossPlan,
    {
      warnings: [createMessage("redis-replication/warning.discards", params)],
      blockers: omitNullBlockers(
        checkCanReplicateFrom(server, master),
        mayStartAsMaster && followers.length > 0
          ? createMessage("redis-replication/rejoin-followers-first", { member, replicas: joinMemberNames(followers) })
          : null,
      ),
      risk: "R3",
    },
    saved,
    planStart(server, isSoleMaster),
    // Also send REPLICAOF after the start, because a --replicaof command-line option would override the edited
    // configuration file.
    planReplicateFromMaster(server, master),
  );
}

/**
 * Plans starting a stopped server while no master is running. If the server starts as a master, whatever it loads from
 * disk overwrites the data on its replicas.
 */
export function planStartWithoutMaster(snapshot: ReplicationSnapshot, server: ReplicationServer): Plan {
  const { member } = server;
  const start = planStart(server, [conditions.noMaster(), conditions.noSentinel()]);
  const saved = getConfiguredMasterAddress(server);
  if (saved === formatAddress(unreachableMasterAddressForFencing))
    return mergePartialRecoveryPlans(start, {
      warnings: [createMessage("redis-replication/warning.fenced", { member })],
    });
  const followers = listDirectReplicas(snapshot, server);
  if (saved === null ? isKnownReplica(server) : saved !== "") return mergePartialRecoveryPlans(start);
  const holders = followers.filter((replica) => getServerInfo(replica)?.keyCount !== 0);
  const unreadable = snapshot.servers.filter((other) => other !== server && getServerInfo(other) === null);
  const params = { member, replicas: joinMemberNames([...holders, ...unreadable]) };
  const isCurrent = hasCurrentData(server, holders);
  const blockers: readonly Message[] =
    holders.length > 0 && !isCurrent ? [createMessage("redis-replication/would-wipe", params)] : [];
  return mergePartialRecoveryPlans(
    start,
    {
      blockers,
      goal: [
        ...(saved === "" || followers.length > 0 ? [conditions.acceptsWrites(member)] : []),
        ...followers.map((replica) => conditions.copies({ member: replica.member, master: member })),
      ],
      warnings:
        isCurrent || unreadable.length > 0
          ? []
          : [createMessage("redis-replication/warning.last-snapshot", { member })],
    },
    holders.length > 0 ? { warnings: [createMessage("redis-replication/warning.replicas-reload", params)] } : {},
    unreadable.length === 0 ? {} : describeUnreadablePeers(server, unreadable),
  );
}

function describeUnreadablePeers(
  server: ReplicationServer,
  unreadable: readonly ReplicationServer[],
): PartialRecoveryPlan {
  const params = { member: server.member, replicas: joinMemberNames(unreadable) };
  if (hasDataFiles(server) === false && unreadable.some((other) => hasDataFiles(other) === true))
    return { blockers: [createMessage("redis-replication/start-other-first", params)] };
  return { warnings: [createMessage("redis-replication/warning.peers-unread", params)], risk: "R3" };
}

function isKnownReplica({ before }: ReplicationServer): boolean {
  return before?.info.replication?.role === "replica";
}

/**
 * Returns whether the server has a data file to load at startup, or null if unknown. With `appendonly yes`, only the
 * append-only file counts, because Redis ignores the RDB file.
 */
function hasDataFiles({ config }: ReplicationServer): boolean | null {
  if (config?.kind !== "value" || config.value.dataFiles === null) return null;
  const { hasAppendOnlyFile, snapshotAgeSeconds } = config.value.dataFiles;
  return config.value.directives.get("appendonly")?.toLowerCase() === "yes"
    ? hasAppendOnlyFile
    : snapshotAgeSeconds !== null;
}

/**
 * Returns true if the server would load an append-only file, or an RDB file at least as recent as its replicas' data.
 */
function hasCurrentData(server: ReplicationServer, replicas: readonly ReplicationServer[]): boolean {
  const { config } = server;
  if (config?.kind !== "value" || hasDataFiles(server) !== true) return false;
  if (config.value.directives.get("appendonly")?.toLowerCase() === "yes") return true;
  const ageSeconds = config.value.dataFiles?.snapshotAgeSeconds ?? Infinity;
  return (
    replicas.length > 0 &&
    replicas.every((one) => ageSeconds <= (getReplicaState(one)?.linkDownSeconds ?? -Infinity) + shutdownSlackSeconds)
  );
}
