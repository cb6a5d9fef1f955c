import { createMessage, type Message, type MessageCode } from "../../../../contract/i18n/message";
import { createWarning, type Warning } from "../../../../contract/model/warning";
import { defineRecoveryConditions, type MemberConditionParams } from "../../shared/plans/conditions";
import * as memberProcess from "../../shared/process/member-process";
import { parseServiceControl } from "../../shared/control/service-control";
import { createQuorumChecks } from "../../shared/quorum/voting";
import { listDivergentMembers } from "../views/consistency";
import { joinMembers } from "../../shared/start/cold-start/positions";
import type { DataDirectory } from "../reading/directory";
import {
  listAlarms,
  listRespondingMembers,
  etcdQuorumAdapter,
  findEtcdLeader,
  findEtcdMember,
  getMemberNameById,
  getQuorumSize,
  getQuotaBytes,
  listVoters,
  type RespondingMember,
  type EtcdMember,
  type EtcdSnapshot,
} from "../snapshot";
import { getEtcdDataDirectory } from "../settings";
import { hasProcess } from "../../shared/quorum/voter-start";

const maxLagEntries = 100;
const maxQuotaRatio = 0.9;

interface MovedDataParams extends MemberConditionParams {
  readonly kept: string;
}

/** The conditions that etcd recoveries check. */
export const {
  conditions,
  checks,
  evaluators: etcdConditionChecks,
} = defineRecoveryConditions<EtcdSnapshot>("etcd")({
  ...memberProcess.createProcessStateConditionChecks("etcd", findEtcdMember),
  ...createQuorumChecks("etcd", etcdQuorumAdapter),
  /** Passes if the member is the leader, or is a follower or learner that has caught up with the leader. */
  inSync: (now, { member }: MemberConditionParams) => {
    const leader = findEtcdLeader(now);
    const own = listRespondingMembers(now).find((one) => one.member === member);
    const isClose =
      leader !== null &&
      own?.memberState.status.leaderId === leader.memberState.status.memberId &&
      leader.memberState.status.index - own.memberState.status.appliedIndex <= maxLagEntries;
    return isClose ? null : createMessage("etcd/not-in-sync", { member });
  },
  runs: (now, { member }: MemberConditionParams) =>
    listRespondingMembers(now).some((one) => one.member === member)
      ? null
      : createMessage("etcd/does-not-answer", { member }),
  processRuns: (now, { member }: MemberConditionParams) => {
    const found = findEtcdMember(now, member);
    return found !== null && hasProcess(found) ? null : createMessage("etcd/no-process", { member });
  },
  noQuorum: ({ members }) => {
    const led = members.filter(({ memberState }) => ["leader", "follower", "learner"].includes(memberState.kind));
    return led.length === 0 ? null : createMessage("outage/has-quorum", { members: joinMembers(led) });
  },
  reachedIndex: (now, { index }: { readonly index: number }) =>
    (findEtcdLeader(now)?.memberState.status.appliedIndex ?? -1) >= index
      ? null
      : createMessage("etcd/index-not-reached", { index }),
  compacted: (now, { revision }: { readonly revision: number }) => {
    const leader = findEtcdLeader(now);
    const at = leader?.metrics.kind === "value" ? leader.metrics.value.compactRevision : null;
    return at !== null && at >= revision ? null : createMessage("etcd/not-compacted", { revision, at: at ?? "?" });
  },
  compact: (now, { member }: MemberConditionParams) => {
    const status = findEtcdMember(now, member)?.status;
    if (status?.kind !== "value") return createMessage("etcd/does-not-answer", { member });
    return isDefragmented(status.value) ? null : createMessage("etcd/not-compact", { member });
  },
  roomToDefragment: (now, { member }: MemberConditionParams) => {
    const own = listRespondingMembers(now).find((one) => one.member === member);
    if (own === undefined) return createMessage("etcd/does-not-answer", { member });
    return own.room.kind === "value"
      ? checkDefragmentSpace(own)
      : createMessage("etcd/defragment-room-unknown", { member });
  },
  /**
   * Passes if every member's database is safely below its quota. Otherwise the next write would raise the NOSPACE alarm
   * again.
   */
  roomEverywhere: (now) => {
    for (const own of now.members) {
      const [{ member, status }, quotaBytes] = [own, getQuotaBytes(own)];
      if (status.kind !== "value" || quotaBytes === null) return createMessage("etcd/room-unknown", { member });
      const { dbBytes } = status.value;
      if (dbBytes > maxQuotaRatio * quotaBytes) return createMessage("etcd/no-room", { member, dbBytes, quotaBytes });
    }
    return null;
  },
  noAlarm: (now) =>
    listRespondingMembers(now).length > 0 && listAlarms(now).every(({ kind }) => kind !== "NOSPACE")
      ? null
      : createMessage("etcd/alarm-there"),
  listed: (now, { id }: { readonly id: string }) =>
    now.listed?.some((one) => one.id === id) === true ? null : createMessage("etcd/not-in-list", { id }),
  notListed: (now, { id }: { readonly id: string }) =>
    findEtcdLeader(now) !== null && now.listed?.every((one) => one.id !== id) === true
      ? null
      : createMessage("etcd/in-list", { id }),
  waitsFor: (now, { peerUrl }: { readonly peerUrl: string }) =>
    now.listed?.some(({ name, peerUrls }) => name === "" && peerUrls.includes(peerUrl)) === true
      ? null
      : createMessage("etcd/not-added", { peerUrl }),
  /**
   * Passes if `member` has stayed connected to every voter, except the one being replaced (`without`), since the plan
   * was made. The proof is that its PID and its counts of peer disconnects have not changed.
   */
  linksKept: (now, { member, without, pid, breaks }: StableLinksParams) => {
    const links = getPeerConnectionState(now, member, without);
    if ("code" in links) return links;
    return links.pid === pid && links.breaks === breaks
      ? null
      : createMessage("etcd/link-broke", { member, before: breaks, breaks: links.breaks });
  },
  /** Passes if the member is connected to enough voters to form a quorum, which it needs to become the leader. */
  reachesMajority: (now, { member }: MemberConditionParams) => {
    const own = findEtcdMember(now, member);
    const needs = getQuorumSize(now);
    if (own?.metrics.kind !== "value" || needs === null) return createMessage("etcd/links-unknown", { member });
    const { links } = own.metrics.value;
    const linked = listVoters(now).filter(({ id }) => id === own.id || links.get(id)?.isUp === true).length;
    return linked >= needs ? null : createMessage("etcd/reaches-too-few", { member, linked, needs });
  },
  /**
   * Passes unless the member's data is known to be corrupt. This is checked for the leader, because a new member copies
   * the leader's data.
   */
  soundKeys: (now, { member }: MemberConditionParams) => {
    const isAlarmed = listAlarms(now).some(
      ({ kind, memberId }) => kind === "CORRUPT" && getMemberNameById(now, memberId) === member,
    );
    return isAlarmed || listDivergentMembers(now).includes(member)
      ? createMessage("etcd/keys-damaged", { member })
      : null;
  },
  /**
   * Passes if `member` has no connection to the member that is about to be removed (`id`). A connection would prove
   * that the member to remove is still alive.
   */
  notLinked: (now, { member, id }: MemberConditionParams & { readonly id: string }) => {
    const metrics = findEtcdMember(now, member)?.metrics;
    if (metrics?.kind !== "value") return createMessage("etcd/links-unknown", { member });
    return metrics.value.links.get(id)?.isUp === true ? createMessage("etcd/link-up", { member, id }) : null;
  },
  votes: (now, { member }: MemberConditionParams) => {
    const id = findEtcdMember(now, member)?.id;
    return listVoters(now).some((voter) => voter.id === id) ? null : createMessage("etcd/does-not-vote", { member });
  },
  /**
   * Passes if the data directory has been renamed to its backup path (`kept`) and nothing is left at the original path.
   */
  keptAside: (now, params: MovedDataParams) =>
    checkDataDirectory(now, params, ({ exists, kept }, name) => !exists && kept.includes(name), "etcd/not-kept-aside"),
  putBack: (now, params: MovedDataParams) =>
    checkDataDirectory(now, params, ({ exists, kept }, name) => exists && !kept.includes(name), "etcd/not-put-back"),
  emptied: (now, params: MemberConditionParams) =>
    checkDataDirectory(now, params, ({ exists }) => !exists, "etcd/data-there"),
  /** The member's account has permission to rename its data directory. */
  mayRename: (now, { member }: MemberConditionParams) => {
    const own = findEtcdMember(now, member);
    if (own?.rights.kind !== "value") return createMessage("etcd/rights-not-seen", { member });
    return own.rights.value.mayRename ? null : explainDataDirectoryRenameDenied(own);
  },
});

interface StableLinksParams extends MemberConditionParams {
  readonly without: string;
  readonly pid: number;
  readonly breaks: string;
}

export function explainDataDirectoryRenameDenied({ member, memberConfig }: EtcdMember): Message {
  const directory = getEtcdDataDirectory(memberConfig);
  const folder = directory.slice(0, directory.lastIndexOf("/")) || "/";
  return createMessage("etcd/may-not-rename", { member, account: memberConfig.settings.account, folder });
}

function checkDataDirectory(
  now: EtcdSnapshot,
  params: MemberConditionParams & Partial<MovedDataParams>,
  predicate: (directory: DataDirectory, name: string) => boolean,
  otherwise: MessageCode,
): Message | null {
  const directory = findEtcdMember(now, params.member)?.directory;
  if (directory?.kind !== "value") return createMessage("etcd/directory-not-seen", { member: params.member });
  const { kept = "" } = params;
  return predicate(directory.value, kept.slice(kept.lastIndexOf("/") + 1))
    ? null
    : createMessage(otherwise, { ...params });
}

/**
 * Returns a member's PID and peer disconnect counts, or a message if a peer connection is down. Equal results from two
 * polls prove that the connections stayed up in between. That matters because etcd 3.4 adds a voter only after
 * connections have been up for five seconds.
 */
export function getPeerConnectionState(
  now: EtcdSnapshot,
  member: string,
  without: string,
): { readonly pid: number; readonly breaks: string } | Message {
  const own = findEtcdMember(now, member);
  const left = findEtcdMember(now, without)?.id ?? null;
  if (own?.metrics.kind !== "value" || own.liveness.kind !== "value" || own.liveness.value.kind !== "running")
    return createMessage("etcd/links-unknown", { member });
  const { links } = own.metrics.value;
  const others = listVoters(now).filter(({ id }) => id !== own.id && id !== left);
  const down = others.find(({ id }) => links.get(id)?.isUp !== true);
  if (down !== undefined) return createMessage("etcd/link-down", { member, other: getMemberNameById(now, down.id) });
  const breaks = others.map(({ id }) => `${getMemberNameById(now, id)} ${links.get(id)?.breaks ?? 0}`).join(", ");
  return { pid: own.liveness.value.pid, breaks };
}

const spareBytes = 4 << 20;

/** Returns true if defragmenting would free too little space to justify the pause. */
export function isDefragmented({
  dbBytes,
  dbInUseBytes,
}: {
  readonly dbBytes: number;
  readonly dbInUseBytes: number;
}): boolean {
  return dbBytes <= 1.5 * dbInUseBytes + spareBytes;
}

/** The size of a WAL segment, which etcd may preallocate at any time and which therefore needs free disk space. */
const walSegmentBytes = 64 << 20;

/**
 * Estimates the free disk space needed to defragment a member, which temporarily writes a second copy of the data in
 * use.
 */
function estimateDefragmentBytes({ memberState }: RespondingMember): number {
  return memberState.status.dbInUseBytes + walSegmentBytes;
}

/**
 * Returns a blocker if the disk has too little free space to defragment, because etcd exits if the disk fills up
 * meanwhile (3.4, etcd-io/etcd#18810). Returns null if there is enough space or the free space is unknown.
 */
export function checkDefragmentSpace(member: RespondingMember): Warning | null {
  if (member.room.kind !== "value") return null;
  const [availableBytes, neededBytes] = [member.room.value.insideBytes, estimateDefragmentBytes(member)];
  return availableBytes < neededBytes
    ? createWarning("etcd/no-room-to-defragment", ["some-clients-refused eventually"], {
        member: member.member,
        availableBytes,
        neededBytes,
      })
    : null;
}

export function listDefragmentWarnings(members: readonly RespondingMember[]): readonly Warning[] {
  return members
    .filter(({ room }) => room.kind !== "value")
    .map((one) =>
      createWarning("etcd/warning.defragment-room-unknown", ["some-clients-refused unchecked"], {
        member: one.member,
        neededBytes: estimateDefragmentBytes(one),
      }),
    );
}

export function listUnchangedRolePreconditions({ members }: EtcdSnapshot): readonly Message[] {
  return memberProcess.buildRolesUnchangedConditions("etcd", members);
}

/** Returns the reasons why a member cannot be stopped or started. */
export function listEtcdStartStopBlockers(target: EtcdMember): readonly Message[] {
  const { control, configuredBy } = target.memberConfig.settings;
  // Block the restart if the member was configured by environment variables that were not recorded. Without them, it
  // would bootstrap a new cluster.
  const found = parseServiceControl(control);
  const lacksVariables =
    found?.kind === "plain" && !Object.keys(found.environment ?? {}).some((name) => name.startsWith("ETCD_"));
  return lacksVariables && configuredBy === "environment"
    ? [createMessage("etcd/environment-lost", { member: target.member })]
    : memberProcess.listMemberStopStartBlockers("etcd", target);
}
