import type { MemberData, StartPeer } from "../../api/safety";
import type { MemberWithProcess } from "../process/member-process";
import type { DirectoryListing } from "../start/server-files/read";

export function countMajority(voterCount: number): number {
  return Math.floor(voterCount / 2) + 1;
}

export function hasProcess({ liveness }: MemberWithProcess): boolean {
  return liveness.kind === "value" && liveness.value.kind === "running";
}

export function isCrashSimulated({ liveness }: MemberWithProcess): boolean {
  return liveness.kind === "value" && liveness.value.kind === "not-running" && liveness.value.isSimulated === true;
}

/**
 * Returns the data that a member would start with. In a simulated crash its log keeps growing, and is read at another
 * moment than its peers', so under writes it would seem ahead of the leader or behind the other voters.
 */
export function describeDataAtStart(member: MemberWithProcess, data: MemberData): MemberData {
  return isCrashSimulated(member) && data.kind === "present" ? { kind: "present", clusterId: data.clusterId } : data;
}

/** A voter that waits for a quorum may answer no client, so its process decides whether it is running. */
export function getPeerState(peer: MemberWithProcess, isLeading: boolean): StartPeer["state"] {
  if (isLeading) return "leading";
  if (peer.memberState.kind === "stopped") return "down";
  return peer.memberState.kind === "unseen" || peer.memberState.kind === "hung" ? "unknown" : "running";
}

/** Returns true if too few voters will be running for a quorum, even after `started` has started. */
export function willWaitForQuorum(voters: readonly MemberWithProcess[], started: string): boolean {
  return voters.filter((voter) => voter.member === started || hasProcess(voter)).length < countMajority(voters.length);
}

export interface RaftLog {
  readonly data: MemberData;
  readonly directory?: DirectoryListing;
}

/** Ages are whole seconds, and the hosts are not read at the same instant. */
const ageMarginSeconds = 3;

/**
 * Returns true if the logs of all running voters were begun after a stopped member's last write. They have then formed
 * a new cluster, which can have the old ID and a longer log. Older files identify a copied directory.
 */
export function wereCreatedAfter(own: RaftLog, running: readonly RaftLog[]): boolean {
  if (own.data.kind !== "present" || own.directory === undefined || running.length === 0) return false;
  const idleSeconds = Math.min(...own.directory.entries.map(({ ageSeconds }) => ageSeconds));
  return running.every(({ directory }) => {
    if (directory?.ageSeconds == null) return false;
    const limitSeconds = directory.ageSeconds + ageMarginSeconds;
    return limitSeconds < idleSeconds && directory.entries.every(({ ageSeconds }) => ageSeconds <= limitSeconds);
  });
}
