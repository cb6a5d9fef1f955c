import { sentence, type Sentence } from "../../../../contract/i18n/message";
import { conditionsOf, type OfMember } from "../../shared/conditions";
import { numberOf } from "../../shared/figure-of";
import { persistenceFails, writesRefused } from "../../shared/redis-server/health";
import { isGone, namesOf, replicationOf } from "../../shared/redis-server/server";
import { serverChecks } from "../../shared/redis-server/steps";
import { checkPromotable, getOffset, rankCandidates, sharesHistory } from "../candidates";
import {
  findListing,
  findServer,
  findSoleMaster,
  findSource,
  getReplicaState,
  isDownstream,
  isFenced,
  listMasters,
  listReplicas,
  measureLag,
  nameSource,
  type ReplicationSnapshot,
} from "../snapshot";
import { readSavedMaster } from "./saved-role";
import { listSilentReplicas } from "../../shared/redis-server/replica-health";

type Snapshot = ReplicationSnapshot;
type WithMaster = OfMember & { readonly master: string };

/** Three times the master's ping interval. Without traffic, a link to a dead host stays up until `repl-timeout`. */
const silentLinkSeconds = 30;

export const { holds, checks, judges } = conditionsOf<Snapshot>("redis-replication")({
  ...serverChecks<Snapshot>("redis-replication", findServer),
  noSentinel: (now) => checkNoSentinel(now),
  noMaster: (now) => (listMasters(now).length === 0 ? null : describeMasters(now)),
  soleMaster: (now, { member }: OfMember) => (findSoleMaster(now)?.member === member ? null : describeMasters(now)),
  master: (now, { member }: OfMember) =>
    listMasters(now).some((master) => master.member === member)
      ? null
      : sentence("redis-replication/is-not-master", { member }),
  replica: (now, { member }: OfMember) =>
    listReplicas(now).some((replica) => replica.member === member)
      ? null
      : sentence("redis-replication/is-not-replica", { member }),
  handedOver: (now, { member }: OfMember) => {
    const server = findServer(now, member);
    return server !== null && getReplicaState(server)?.isFailingOver === false
      ? null
      : sentence("redis-replication/SwitchoverPending", { member });
  },
  acceptsWrites: (now, { member }: OfMember) => checkAcceptsWrites(now, member),
  rejectsWrites: (now, { member }: OfMember) => {
    const server = findServer(now, member);
    return server !== null && writesRefused(server) !== null
      ? null
      : sentence("redis-replication/still-accepts-writes", { member });
  },
  minReplicas: (now, { member, count }: OfMember & { readonly count: number }) => {
    const reading = findServer(now, member)?.replicasNeeded;
    return reading?.kind === "value" && reading.value === count
      ? null
      : sentence("redis-replication/min-replicas-differs", { member, count });
  },
  follows: (now, facts: WithMaster) => checkFollows(now, facts),
  copies: (now, facts: WithMaster) => checkCopies(now, facts),
  near: (now, { member, allowedBytes }: OfMember & { readonly allowedBytes: number }) =>
    checkNear(now, member, allowedBytes),
  fenced: (now, { member }: OfMember) => {
    const server = findServer(now, member);
    return server !== null && isFenced(server) ? null : sentence("redis-replication/not-fenced", { member });
  },
  /** `address` is empty for a master. */
  savedMaster: (now, { member, address }: OfMember & { readonly address: string }) => {
    const server = findServer(now, member);
    return server !== null && readSavedMaster(server) === address
      ? null
      : sentence("redis-replication/role-not-saved", { member });
  },
  noLiveSource: (now) => checkNoLiveSource(now),
  mostAdvanced: (now, { member }: OfMember) => checkMostAdvanced(now, member),
  allReplicate: (now) => checkAllReplicate(now),
});

function describeMasters(now: Snapshot): Sentence {
  const masters = listMasters(now);
  return masters.length === 0
    ? sentence("redis-replication/no-master")
    : sentence("redis-replication/masters-are", { members: namesOf(masters) });
}

/** Sentinel would undo a role change or race it with a failover of its own. */
function checkNoSentinel({ servers }: Snapshot): Sentence | null {
  for (const { member, standing, sentinelCount } of servers) {
    if (standing.kind !== "serving") continue;
    if (sentinelCount.kind !== "value") return sentence("redis-replication/sentinel-unknown", { member });
    if (sentinelCount.value > 0) return sentence("redis-replication/sentinel-manages", { member });
  }
  return null;
}

function checkAcceptsWrites(now: Snapshot, member: string): Sentence | null {
  const master = findSoleMaster(now);
  if (master?.member !== member) return describeMasters(now);
  const isRejecting =
    replicationOf(master)?.isFailingOver === true ||
    writesRefused(master) !== null ||
    persistenceFails("redis-replication", master)?.level === "critical";
  return isRejecting ? sentence("redis-replication/rejects-writes", { member }) : null;
}

function checkNear(now: Snapshot, member: string, allowedBytes: number): Sentence | null {
  const server = findServer(now, member);
  const source = server === null ? null : findSource(now, server);
  const bytes = server === null ? null : numberOf(measureLag(now, server));
  if (server === null || source === null || bytes === null)
    return sentence("redis-replication/lag-unknown", { member });
  if (bytes > allowedBytes) return sentence("redis-replication/too-far-behind", { member, bytes, allowedBytes });
  const listing = findListing(now, source, server);
  return listing !== null && listSilentReplicas(source).includes(listing)
    ? sentence("redis-replication/replica-silent", { member, silentMs: listing.lagSeconds * 1000 })
    : null;
}

function checkFollows(now: Snapshot, { member, master }: WithMaster): Sentence | null {
  const server = findServer(now, member);
  if (server === null || getReplicaState(server) === null)
    return sentence("redis-replication/is-not-replica", { member });
  return nameSource(now, server) === master ? null : sentence("redis-replication/copies-other", { member, master });
}

function checkCopies(now: Snapshot, facts: WithMaster): Sentence | null {
  const server = findServer(now, facts.member);
  const isLinkUp = server !== null && getReplicaState(server)?.isLinkUp === true;
  return checkFollows(now, facts) ?? (isLinkUp ? null : sentence("redis-replication/link-is-down", { ...facts }));
}

/** A replica that still receives data from a server that Evenkeel cannot read proves that a master is alive. */
function checkNoLiveSource(now: Snapshot): Sentence | null {
  const receiver = listReplicas(now).find((replica) => {
    const state = getReplicaState(replica);
    const source = findSource(now, replica);
    if (source !== null && (isGone(source) || getReplicaState(source) !== null)) return false;
    return state?.isSyncing === true || (state?.isLinkUp === true && (state.lastHeardSeconds ?? 0) < silentLinkSeconds);
  });
  return receiver === undefined
    ? null
    : sentence("redis-replication/source-alive", { member: receiver.member, source: nameSource(now, receiver) });
}

/**
 * Replicas with a different replication ID cannot be compared by offset. The plan warns about them and raises its risk
 * level.
 */
function checkMostAdvanced(now: Snapshot, member: string): Sentence | null {
  const server = findServer(now, member);
  if (server === null) return sentence("redis-replication/is-not-replica", { member });
  const ahead = rankCandidates(now).find(
    (other) => sharesHistory(server, other) && getOffset(other) > getOffset(server),
  );
  if (ahead === undefined) return checkPromotable(server);
  const bytes = getOffset(ahead) - getOffset(server);
  return sentence("redis-replication/other-is-ahead", { member, other: ahead.member, bytes });
}

function checkAllReplicate(now: Snapshot): Sentence | null {
  const master = findSoleMaster(now);
  if (master === null) return describeMasters(now);
  const broken = now.servers.find(
    (one) => one !== master && (!isDownstream(now, one, master) || getReplicaState(one)?.isLinkUp !== true),
  );
  return broken === undefined
    ? null
    : sentence("redis-replication/copies-other", { member: broken.member, master: master.member });
}

export function collectObjections(...reasons: readonly (Sentence | null)[]): readonly Sentence[] {
  return reasons.filter((reason) => reason !== null);
}
