import { sentence, type Sentence } from "../../../../contract/i18n/message";
import type { Condition, PlannedSteps } from "../../engine";
import { processSteps } from "../../shared/member-process";
import { formatAddress, parseAddress } from "../../shared/redis-server/address";
import { infoOf, namesOf } from "../../shared/redis-server/server";
import { serverTimes } from "../../shared/redis-server/steps";
import {
  fenceAddress,
  getReplicaState,
  isDownstream,
  listFollowers,
  matchAddress,
  type ReplicationSnapshot,
  type Server,
} from "../snapshot";
import { collectObjections, holds } from "./conditions";
import { readSavedMaster } from "./saved-role";
import { checkCanFollow, getAddress, joinFragments, repoint, saveRole, type Fragment } from "./steps";

type Plan = Omit<PlannedSteps, "assumptions">;

export const serverSteps = processSteps("redis-replication", { ...holds, runs: holds.serving }, serverTimes);

/** Allows for the short delay between a server saving its RDB file and closing its replica links at shutdown. */
const shutdownSlackSeconds = 2;

function planStart(server: Server, preconditions: readonly Condition[]): Fragment {
  const goal = [holds.serving(server.member)];
  const step = serverSteps.start(server, goal);
  return { steps: [{ ...step, preconditions: [holds.stopped(server.member), ...preconditions] }], goal };
}

/** Returns the monitored server that this server's configuration file names as its master. */
export function findSavedSource(snapshot: ReplicationSnapshot, server: Server): Server | null {
  const saved = readSavedMaster(server) ?? "";
  return saved === "" ? null : matchAddress(snapshot.servers, server.site, parseAddress(saved));
}

/** Starts a stopped server while a master is running. Its role is saved first, so that it never runs as a second master. */
export function planStartAsReplica(snapshot: ReplicationSnapshot, server: Server, master: Server): Plan {
  const { member } = server;
  const isSoleMaster = [holds.soleMaster(master.member), holds.noSentinel()];
  const facts = { member, master: master.member };
  const emptying: Fragment =
    infoOf(master)?.keyCount === 0 && hasDataFiles(server) !== false
      ? { warnings: [sentence("redis-replication/warning.master-empty", facts)], risk: "R3" }
      : {};
  const source = findSavedSource(snapshot, server);
  if (source !== null && (source === master || isDownstream(snapshot, source, master)))
    return joinFragments(emptying, planStart(server, isSoleMaster), {
      goal: [holds.copies({ member, master: source.member })],
    });
  const saved = saveRole(server, getAddress(master), [holds.stopped(member), ...isSoleMaster]);
  const followers = listFollowers(snapshot, server);
  const mayStartAsMaster = saved.risk !== undefined;
  return joinFragments(
    emptying,
    {
      warnings: [sentence("redis-replication/warning.discards", facts)],
      objections: collectObjections(
        checkCanFollow(server, master),
        mayStartAsMaster && followers.length > 0
          ? sentence("redis-replication/rejoin-followers-first", { member, replicas: namesOf(followers) })
          : null,
      ),
      risk: "R3",
    },
    saved,
    planStart(server, isSoleMaster),
    // A --replicaof option overrides the file.
    repoint(server, master),
  );
}

/**
 * Starts a stopped server while no master is running. If it starts as a master, its replicas replace their data with
 * the data that it loads.
 */
export function planStartWithoutMaster(snapshot: ReplicationSnapshot, server: Server): Plan {
  const { member } = server;
  const start = planStart(server, [holds.noMaster(), holds.noSentinel()]);
  const saved = readSavedMaster(server);
  if (saved === formatAddress(fenceAddress))
    return joinFragments(start, { warnings: [sentence("redis-replication/warning.fenced", { member })] });
  const followers = listFollowers(snapshot, server);
  if (saved === null ? isKnownReplica(server) : saved !== "") return joinFragments(start);
  const holders = followers.filter((replica) => infoOf(replica)?.keyCount !== 0);
  const unread = snapshot.servers.filter((other) => other !== server && infoOf(other) === null);
  const facts = { member, replicas: namesOf([...holders, ...unread]) };
  const isCurrent = hasCurrentData(server, holders);
  const objections: readonly Sentence[] =
    holders.length > 0 && !isCurrent ? [sentence("redis-replication/would-wipe", facts)] : [];
  return joinFragments(
    start,
    {
      objections,
      goal: [
        ...(saved === "" || followers.length > 0 ? [holds.acceptsWrites(member)] : []),
        ...followers.map((replica) => holds.copies({ member: replica.member, master: member })),
      ],
      warnings: isCurrent || unread.length > 0 ? [] : [sentence("redis-replication/warning.last-snapshot", { member })],
    },
    holders.length > 0 ? { warnings: [sentence("redis-replication/warning.replicas-reload", facts)] } : {},
    unread.length === 0 ? {} : describeUnreadPeers(server, unread),
  );
}

function describeUnreadPeers(server: Server, unread: readonly Server[]): Fragment {
  const facts = { member: server.member, replicas: namesOf(unread) };
  if (hasDataFiles(server) === false && unread.some((other) => hasDataFiles(other) === true))
    return { objections: [sentence("redis-replication/start-other-first", facts)] };
  return { warnings: [sentence("redis-replication/warning.peers-unread", facts)], risk: "R3" };
}

function isKnownReplica({ before }: Server): boolean {
  return before?.info.replication?.role === "replica";
}

/** Whether the server has a file that it would load; null if unknown. With `appendonly yes`, Redis ignores the snapshot. */
function hasDataFiles({ config }: Server): boolean | null {
  if (config?.kind !== "value" || config.value.dataFiles === null) return null;
  const { hasAppendOnlyFile, snapshotAgeSeconds } = config.value.dataFiles;
  return config.value.directives.get("appendonly")?.toLowerCase() === "yes"
    ? hasAppendOnlyFile
    : snapshotAgeSeconds !== null;
}

/**
 * Returns true if the server would load an append-only file, or an RDB file at least as recent as its replicas' data.
 */
function hasCurrentData(server: Server, replicas: readonly Server[]): boolean {
  const { config } = server;
  if (config?.kind !== "value" || hasDataFiles(server) !== true) return false;
  if (config.value.directives.get("appendonly")?.toLowerCase() === "yes") return true;
  const ageSeconds = config.value.dataFiles?.snapshotAgeSeconds ?? Infinity;
  return (
    replicas.length > 0 &&
    replicas.every((one) => ageSeconds <= (getReplicaState(one)?.linkDownSeconds ?? -Infinity) + shutdownSlackSeconds)
  );
}
