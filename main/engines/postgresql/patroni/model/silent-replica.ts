import { judgeStandbySilence, type StandbySilence } from "../../server/model/stalls";
import {
  findSoleLeader,
  getWalPosition,
  isStreamingFrom,
  listRespondingMembers,
  type PatroniMember,
  type PatroniSnapshot,
} from "../snapshot";

interface ReplicaSilence extends StandbySilence {
  readonly upstream: string;
}

/** Describes a replica that lacks WAL and has received nothing for too long. Returns null for any other member. */
export function findReplicaSilence(snapshot: PatroniSnapshot, member: PatroniMember): ReplicaSilence | null {
  const { memberState, server } = member;
  const leader = findSoleLeader(snapshot);
  if (leader === null || memberState.kind !== "replica" || server.kind !== "value") return null;
  const silence = judgeStandbySilence({
    sentBytes: leader.previousServer?.flushBytes ?? null,
    receivedBytes: getWalPosition(memberState.status),
    silentMs: server.value.receiverIdleMs,
  });
  if (silence === null) return null;
  const upstream = listRespondingMembers(snapshot).find((other) => isStreamingFrom(other, member)) ?? leader;
  return { upstream: upstream.member, ...silence };
}
