// A replica takes whatever its master holds, so the data that a master loads replaces every other copy.
import { type Message, type MessageCode, createMessage } from "../../../../../../contract/i18n/message";
import type { MemberData, StartFacts, StartPeer } from "../../../../api/safety";
import { type PartialRecoveryPlan, mergePartialRecoveryPlans, stateEffect } from "../../../../api/plan-parts";
import type { PlanLookup } from "../../../../api/recovery";
import { assessStart } from "../../../../shared/start/rules";
import {
  type RedisEngine,
  type RedisServer,
  getReplicaState,
  getServerInfo,
  hasNeverSynced,
  isServerDown,
  joinMemberNames,
} from "../../model/server";
import { couldLoseDataOnRestart } from "../steps";
import { type NextStart, getFilesAccount, readServerFiles } from "./server-files";
import type { RedisDataFile, RedisDataFiles } from "./data-files";
import { findSavedRole } from "./saved-role";

/** The role in which a server that is down would come up, which each engine knows in its own way. */
export type StartRole =
  | {
      /** `unknown`: no server or file tells the role, and `replicas` may be its replicas. */
      readonly kind: "master" | "unknown";
      readonly replicas: readonly RedisServer[];
      /** The replicas that are not in the inventory. */
      readonly unmonitored?: readonly string[];
    }
  | { readonly kind: "replica"; readonly master: RedisServer | null };

/** At shutdown, Redis saves its snapshot first and then disconnects the replicas. */
const shutdownSlackSeconds = 2;

/** With `appendonly yes` Redis ignores the snapshot. Returns null if the choice of file is unknown. */
function usesAppendOnlyFile(server: RedisServer, files: NextStart | null): boolean | null {
  const saved = files?.directives.get("appendonly")?.toLowerCase();
  if (saved === "yes" || files?.isComplete === true) return saved === "yes";
  if (!couldLoseDataOnRestart(server) && saved === undefined) return true;
  return saved === undefined && files?.dataFiles?.appendOnly !== null ? null : false;
}

/** Returns the file that the server would load: null if there is none, and undefined if that is unknown. */
export function findLoadedFile(server: RedisServer, files: NextStart | null): RedisDataFile | null | undefined {
  const isAppendOnly = usesAppendOnlyFile(server, files);
  if (files?.dataFiles == null) return couldLoseDataOnRestart(server) ? undefined : { ageSeconds: null, hasKeys: true };
  if (isAppendOnly === null) return undefined;
  return isAppendOnly ? files.dataFiles.appendOnly : files.dataFiles.snapshot;
}

export function describeData(server: RedisServer, lookUp?: PlanLookup): MemberData {
  const info = getServerInfo(server);
  if (info !== null) return { kind: info.keyCount === 0 && info.persistence?.isLoading !== true ? "empty" : "present" };
  return server.memberState.kind === "stopped"
    ? describeSavedData(server, readServerFiles(server, lookUp))
    : describeUnread(server);
}

function describeSavedData(server: RedisServer, files: NextStart | null): MemberData {
  const file = findLoadedFile(server, files);
  if (file === undefined) return describeUnread(server);
  return file?.hasKeys === true
    ? { kind: "present" }
    : ((file === null ? files?.dataFiles?.unmounted : null) ?? { kind: "empty" });
}

function describeUnread({ member, memberConfig }: RedisServer): MemberData {
  return {
    kind: "unread",
    reason: createMessage("redis-replication/files-unread", { member, account: getFilesAccount(memberConfig) }),
  };
}

/**
 * Returns whether a running replica received writes after the snapshot, or null if nothing shows it. The time alone
 * would accept a restored backup, and the offset alone a file from before the offsets were last reset.
 */
function isAheadOfSnapshot(replica: RedisServer, snapshot: RedisDataFiles["snapshot"]): boolean | null {
  const state = getReplicaState(replica);
  if (state === null || snapshot === null) return null;
  if (state.offsetBytes > (snapshot.offsetBytes ?? Infinity)) return true;
  if (hasNeverSynced(replica)) return state.offsetBytes === snapshot.offsetBytes ? false : null;
  return (snapshot.ageSeconds ?? Infinity) > (state.linkDownSeconds ?? 0) + shutdownSlackSeconds;
}

/** Returns how much of a stopped master's last snapshot the replica never received; 0 if nothing shows a gap. */
export function measureUnreplicatedBytes(replica: RedisServer, masterFiles: NextStart): number {
  const snapshot = masterFiles.dataFiles?.snapshot ?? null;
  const state = getReplicaState(replica);
  if (state === null || snapshot?.offsetBytes == null || isAheadOfSnapshot(replica, snapshot) !== false) return 0;
  return snapshot.offsetBytes - state.offsetBytes;
}

/** Positions are relative: the starting server ends at 0, and a replica that has later writes is at 1. */
export function describeRedisStart(
  engine: RedisEngine,
  server: RedisServer,
  role: StartRole,
  lookUp?: PlanLookup,
): StartFacts | null {
  if (!isServerDown(server)) return null;
  const { member } = server;
  const files = readServerFiles(server, lookUp);
  const data = describeSavedData(server, files);
  if (role.kind !== "master") {
    const master = role.kind === "replica" ? role.master : null;
    // A master that was running when these files were written is empty because its keys were deleted.
    const isRestarted =
      master !== null &&
      (getServerInfo(master)?.uptimeSeconds ?? Infinity) < (findLoadedFile(server, files)?.ageSeconds ?? 0);
    return {
      member,
      data,
      role: { kind: "follower", isOverwritten: true },
      // A node of a Redis Cluster keeps its role in another file.
      isSavedAsLeader: engine !== "redis-cluster" && findSavedRole(server, lookUp) === "master",
      peers: isRestarted ? [{ member: master.member, state: "leading", data: describeData(master) }] : [],
      explain: ({ kind, members }) =>
        kind === "would-be-overwritten"
          ? [createMessage(`${engine}/would-be-wiped`, { member, master: members.join(", ") })]
          : undefined,
    };
  }
  const snapshot = usesAppendOnlyFile(server, files) === true ? null : (files?.dataFiles?.snapshot ?? null);
  const peers = role.replicas.map((replica): StartPeer => {
    const held = describeData(replica, lookUp);
    return {
      member: replica.member,
      state: getServerInfo(replica) !== null ? "running" : isServerDown(replica) ? "down" : "unknown",
      data:
        held.kind === "present" && isAheadOfSnapshot(replica, snapshot) === true ? { ...held, committed: [1] } : held,
    };
  });
  const isEmptyByDesign =
    findLoadedFile(server, files) !== null ||
    (files?.directives.get("save") === "" && usesAppendOnlyFile(server, files) === false);
  if (
    isEmptyByDesign &&
    (role.unmonitored ?? []).length === 0 &&
    [data, ...peers.map((peer) => peer.data)].every(({ kind }) => kind === "empty")
  )
    return null;
  // Redis need not save anything, so unread files count as none while a running replica has the data.
  const isDoubted =
    data.kind === "unread" && peers.some((peer) => peer.state === "running" && peer.data.kind === "present");
  return {
    member,
    data: isDoubted ? { kind: "empty" } : data.kind === "present" ? { ...data, end: [0] } : data,
    role: { kind: "leader" },
    peers,
    explain: ({ kind, members }) =>
      kind === "would-overwrite"
        ? [
            ...explainOverwrite(
              engine,
              member,
              peers.filter((peer) => members.includes(peer.member)),
            ),
            ...(isDoubted ? [data.reason] : []),
          ]
        : undefined,
  };
}

function explainOverwrite(engine: RedisEngine, member: string, holders: readonly StartPeer[]): readonly Message[] {
  const describe = (code: MessageCode, replicas: readonly StartPeer[]): readonly Message[] =>
    replicas.length === 0 ? [] : [createMessage(code, { member, replicas: joinMemberNames(replicas) })];
  return [
    ...describe(
      `${engine}/would-wipe`,
      holders.filter(({ state }) => state === "running"),
    ),
    ...describe(
      `${engine}/start-other-first`,
      holders.filter(({ state }) => state !== "running"),
    ),
  ];
}

/** Applies the rules for a start, and states a possible loss if a replica's data could not be compared. */
export function assessRedisStart(
  engine: RedisEngine,
  server: RedisServer,
  role: StartRole,
  lookUp?: PlanLookup,
): PartialRecoveryPlan {
  const facts = describeRedisStart(engine, server, role, lookUp);
  if (facts === null) return {};
  const files = readServerFiles(server, lookUp);
  const hasAllWrites = facts.data.kind === "present" && usesAppendOnlyFile(server, files) === true;
  if (role.kind === "replica" || hasAllWrites) return assessStart(facts);
  const snapshot = files?.dataFiles?.snapshot ?? null;
  const uncompared = role.replicas
    .filter((one) => describeData(one, lookUp).kind !== "empty" && isAheadOfSnapshot(one, snapshot) === null)
    .map(({ member }) => member)
    .concat(role.unmonitored ?? []);
  const params = { member: server.member, replicas: uncompared.join(", ") };
  const ownCode =
    engine === "redis-replication"
      ? "redis-replication/warning.peers-unread"
      : (`${engine}/warning.starts-empty` as const);
  const warning = createMessage(role.kind === "unknown" ? `${engine}/warning.may-be-copied` : ownCode, params);
  return mergePartialRecoveryPlans(
    stateEffect("possible-loss", uncompared.length === 0 ? null : warning),
    assessStart(facts),
  );
}
