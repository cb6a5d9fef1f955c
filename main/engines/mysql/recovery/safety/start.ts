import { createMessage } from "../../../../../contract/i18n/message";
import type { MemberData, StartFacts, StartPeer } from "../../../api/safety";
import { type Gtids, filterGtidsByServer } from "../../model/gtid";
import type { PlanLookup } from "../../../api/recovery";
import { describeMemberStart } from "../clustered/start-facts";
import { type MysqlServer, type MysqlSnapshot, findServer, isDown, isRunning, listPrimaries } from "../../snapshot";
import {
  countExtraTransactions,
  findDataFiles,
  findKnownGtids,
  findLastPrimary,
  findSavedReadOnly,
  getReplicatedGtids,
  hasSource,
} from "../history";
import { listReadOnlyPair } from "../../model/pair";

/** A primary or master that runs read-only counts too, because making it writable completes its start. */
export function describeStart(snapshot: MysqlSnapshot, member: string, lookUp?: PlanLookup): StartFacts | null {
  const server = findServer(snapshot, member);
  if (server?.clustering != null) return describeMemberStart(snapshot, server, lookUp);
  const isIdleMaster = listReadOnlyPair(snapshot).some((one) => one === server);
  if (server === null || (isRunning(server) && server.memberState.kind !== "read-only" && !isIdleMaster)) return null;
  // Beside a primary, a server is started only to replicate.
  const isFollower =
    listPrimaries(snapshot).length > 0 ||
    (!isIdleMaster && hasSource(server) === true && findLastPrimary(snapshot) !== server);
  const own = findKnownGtids(server);
  const peers = snapshot.servers
    .filter((other) => other !== server)
    .map((other) => ({
      other,
      count:
        own !== null && isRunning(other) && other.memberState.kind === "replica"
          ? countExtraTransactions(selectComparable(server, getReplicatedGtids(snapshot, other)), own)
          : 0,
    }));
  const data = describeData(server, 0);
  return {
    member,
    data,
    peers: peers.map(({ other, count }) => ({
      member: other.member,
      state: getPeerState(other),
      data: describeData(other, count),
    })),
    role: isFollower ? { kind: "follower", isOverwritten: false } : { kind: "leader" },
    isSavedAsLeader: isFollower && findSavedReadOnly(server) === false,
    emptyBlocker: createMessage("mysql/data-directory-empty", { member }),
    explain: ({ kind }) =>
      kind === "would-overwrite" && data.kind === "present"
        ? peers
            .filter(({ count }) => count > 0)
            .map(({ other, count }) => createMessage("mysql/is-behind", { member, other: other.member, count }))
        : undefined,
  };
}

function getPeerState(server: MysqlServer): StartPeer["state"] {
  if (isRunning(server)) return server.memberState.kind === "primary" ? "leading" : "running";
  return isDown(server) ? "down" : "unknown";
}

/** GTID sets have no total order, so a position is the number of transactions that the starting server lacks. */
export function describeData(server: MysqlServer, leadCount: number): MemberData {
  const present = { kind: "present", end: [leadCount], committed: [leadCount] } as const;
  if (isRunning(server)) return present;
  const files = findDataFiles(server);
  return files === null
    ? { kind: "unread", reason: createMessage("mysql/files-not-read", { member: server.member }) }
    : (files.absence ?? present);
}

/** Of a stopped server, only the end of its binary log is known exactly, and with it the server that wrote last. */
export function selectComparable(server: MysqlServer, gtids: Gtids): Gtids {
  if (isRunning(server)) return gtids;
  const newest = server.storedLogs.kind === "value" ? (server.storedLogs.value.newest ?? "") : "";
  // MySQL's tagged transactions are numbered apart, and are not read from the log.
  const untagged = gtids.split(",").filter((entry) => !/:[a-z_]/.test(entry));
  return filterGtidsByServer(
    untagged.join(","),
    (origin) => filterGtidsByServer(newest, (one) => one === origin) !== "",
  );
}
