import { createMessage, type Message } from "../../../../contract/i18n/message";
import { createWarning } from "../../../../contract/model/warning";
import type { Condition, RecoveryStepCommand, Step } from "../../api/recovery";
import { createServiceControlStepCommand, createStartStepCommand } from "../../shared/control/service";
import { isDirectoryClosed } from "../reading/directory";
import { parseServiceControl, type ServiceControl } from "../../shared/control/service-control";
import { listRefillLinkBlockers } from "../../shared/plans/refill-link";
import { findPeerAddress } from "../model/peer-links";
import { toDecimalMemberId } from "../reading/probes";
import { getEtcdDataDirectory, findExternalWalDirectory, type EtcdMemberConfig } from "../settings";
import {
  findMemberWithConflictingId,
  findEtcdLeader,
  type RespondingMember,
  type EtcdMember,
  type EtcdSnapshot,
} from "../snapshot";
import {
  checks,
  listEtcdStartStopBlockers,
  conditions,
  listUnchangedRolePreconditions,
  getPeerConnectionState,
  explainDataDirectoryRenameDenied,
} from "./conditions";
import {
  buildEtcdMemberRequest,
  buildOtherClusterGuard,
  buildStartWithVariablesCommand,
  markStepIrreversible,
} from "./steps";
import { defineMemberAction } from "../../shared/plans/member-action";

/**
 * How long to wait before changing membership. etcd adds a member only if all peer connections have been up for five
 * seconds.
 */
const peerLinkWaitSeconds = 6;
/** etcd preallocates 64 MiB for its WAL at startup, and the same again for the next segment. */
const walPreallocationBytes = 2 * (64 << 20);

/**
 * Replaces a dead member: removes it from the cluster, renames its data directory as a backup, and adds it again with
 * no data. Removal comes first, because adding a member would raise the quorum size while one member is dead.
 */
export const replaceMember = defineMemberAction<EtcdSnapshot, EtcdMember>({
  action: "etcd/replace-member",
  baseEffect: "interruption",
  preparesMembers: true,
  answers: ["etcd/MemberRemoved", "etcd/KeysDiffer", "etcd/AlarmCorrupt", "verify/DataDiffers"],
  verifyWithinMs: 120_000,

  blockers: (snapshot) => {
    const leader = findEtcdLeader(snapshot);
    if (leader === null) return [createMessage("etcd/no-sole-leader")];
    // The new member copies its data from the leader, so the leader's data must be intact.
    const corruption = checks.soundKeys(snapshot, { member: leader.member });
    return corruption === null ? [] : [corruption];
  },
  listMembers: ({ members }) => members.filter(({ memberState }) => memberState.kind === "stopped"),
  listMemberBlockers: listReplaceBlockers,

  plan: (snapshot, target, _options, lookUp) => {
    const leader = findEtcdLeader(snapshot);
    if (leader === null) return { blockers: [createMessage("etcd/no-sole-leader")] };
    const peerUrl = getPeerUrl(snapshot, target);
    if (peerUrl === null) return { blockers: [createMessage("etcd/peer-unknown", { member: target.member })] };
    const links = getPeerConnectionState(snapshot, leader.member, target.member);
    if ("code" in links) return { blockers: [links] };
    const linked = conditions.linksKept({ member: leader.member, without: target.member, ...links });
    const listed = snapshot.listed?.find(({ id }) => id === target.id);
    const { member } = target;
    const exists = target.directory.kind === "value" && target.directory.value.exists;
    // Before the member is removed from the cluster, its data directory must be renamable or already gone.
    const data = exists ? listRenameConditions(target) : [conditions.emptied(member)];
    const backupPath = chooseBackupPath(target);
    const source = findPeerAddress(snapshot, leader);
    return {
      blockers: source === null ? [] : listRefillLinkBlockers(target, { member: leader.member, ...source }, lookUp),
      steps: [
        buildLinkWaitStep(leader, target, linked),
        ...(listed === undefined ? [] : [buildRemoveMemberStep(leader, target, listed.id, [linked, ...data])]),
        ...(exists ? [buildMoveDataStep(target, backupPath, listed === undefined ? [linked, ...data] : data)] : []),
        buildAddMemberStep(leader, target, peerUrl),
        buildJoinStep(snapshot, target, peerUrl),
      ],
      warnings: [
        ...(exists ? [createWarning("etcd/warning.kept-aside", [], { member, kept: backupPath })] : []),
        ...(exists && target.rights.kind !== "value"
          ? [
              createWarning("etcd/warning.rights-unknown", ["start-fails unchecked"], {
                member,
                account: target.memberConfig.settings.account,
              }),
            ]
          : []),
        ...(target.room.kind === "value"
          ? []
          : [
              createWarning("etcd/warning.disk-unknown", ["start-fails unchecked"], {
                member,
                neededBytes: getRequiredFreeBytes(leader),
              }),
            ]),
        createWarning("etcd/warning.no-loss-allowed", ["clients-refused on-failure"]),
      ],
      assumptions: [...listUnchangedRolePreconditions(snapshot), ...(exists ? listRenameConditions(target) : [])],
      goal: [conditions.inSync(member), conditions.votes(member), conditions.leads(leader.member)],
    };
  },
});

function listReplaceBlockers(snapshot: EtcdSnapshot, target: EtcdMember): readonly Message[] {
  const { member, memberConfig } = target;
  const control = parseServiceControl(memberConfig.settings.control);
  const risk = checks.majorityWithout(snapshot, { member });
  const leader = findEtcdLeader(snapshot);
  const links = leader === null ? null : getPeerConnectionState(snapshot, leader.member, member);
  return [
    ...listEtcdStartStopBlockers(target),
    ...(risk === null ? [] : [risk]),
    ...(links !== null && "code" in links ? [links] : []),
    ...listDirectoryBlockers(target, leader),
    ...checkMemberList(snapshot, target, leader),
    ...(canStartToJoin(control, memberConfig.settings) ? [] : [createMessage("etcd/start-by-hand", { member })]),
  ];
}

/**
 * Returns true if Evenkeel can start the member with the settings for joining an existing cluster. That is impossible
 * if a configuration file or the systemd unit's arguments would override those settings.
 */
function canStartToJoin(control: ServiceControl | null, settings: EtcdMemberConfig["settings"]): boolean {
  if (settings.configuredBy === "file") return false;
  // A process that is started by a plain command can always be given the settings for joining. An unknown start method
  // (null) passes too, because another check already blocks the replacement in that case.
  if (control === null || control.kind === "plain") return true;
  return (
    control.kind === "systemd" && control.user === undefined && !control.remainsActive && !settings.hasClusterArguments
  );
}

/**
 * Matches member names that are safe to write to the new member's environment file. A name with a line break could
 * inject a variable such as LD_PRELOAD.
 */
const safeNamePattern = /^[^\s\p{C},='"\\]*$/u;

/**
 * Finds problems in the member list that could cause the wrong member to be removed or prevent the new one from
 * starting.
 */
function checkMemberList(
  snapshot: EtcdSnapshot,
  target: EtcdMember,
  leader: RespondingMember | null,
): readonly Message[] {
  const { member, id, memberConfig } = target;
  // Block the replacement if the member's peer URL is unknown. Identifying the member by name alone could remove the
  // wrong one.
  if (memberConfig.settings.peerUrl === "") return [createMessage("etcd/peer-unknown", { member })];
  const unnamed = snapshot.listed?.find((one) => one.name === "" && one.id !== id);
  if (unnamed !== undefined)
    return [createMessage("etcd/another-never-started", { id: unnamed.id, peerUrls: unnamed.peerUrls.join(", ") })];
  const listedNames = [
    memberConfig.settings.name,
    ...(snapshot.listed ?? []).flatMap((one) => [one.name, ...one.peerUrls]),
  ];
  const unsafe = listedNames.find((word) => !safeNamePattern.test(word));
  if (unsafe !== undefined) return [createMessage("etcd/name-unsafe", { member, name: unsafe })];
  const conflicting = findMemberWithConflictingId(snapshot, target);
  if (conflicting !== null)
    return [
      createMessage("etcd/listed-elsewhere", {
        member,
        id: conflicting.id,
        name: conflicting.name,
        peerUrls: conflicting.peerUrls.join(", "),
      }),
    ];
  const linked = leader === null || id === null ? null : checks.notLinked(snapshot, { member: leader.member, id });
  return linked === null ? [] : [linked];
}

/** Finds data directory problems that would make the replacement fail after the member has been removed. */
function listDirectoryBlockers(target: EtcdMember, leader: RespondingMember | null): readonly Message[] {
  const { member, memberConfig, directory, room, rights } = target;
  const path = getEtcdDataDirectory(memberConfig);
  if (path === "") return [createMessage("etcd/directory-unknown", { member })];
  const wal = findExternalWalDirectory(memberConfig);
  // Block the replacement if the WAL is outside the data directory, because etcd does not start with an empty data
  // directory and an old WAL.
  if (wal !== null)
    return [createMessage("etcd/wal-directory-elsewhere", { member, directory: wal, dataDirectory: path })];
  if (directory.kind !== "value") return listUnseenDirectoryBlockers(target);
  if (directory.value.exists && rights.kind === "value" && !rights.value.mayRename)
    return [explainDataDirectoryRenameDenied(target)];
  if (room.kind !== "value") return [];
  const { availableBytes, isMountPoint } = room.value;
  if (isMountPoint) return [createMessage("etcd/directory-is-mount-point", { member, directory: path })];
  return leader !== null && availableBytes < getRequiredFreeBytes(leader)
    ? [createMessage("etcd/disk-too-full", { member, availableBytes, neededBytes: getRequiredFreeBytes(leader) })]
    : [];
}

function listUnseenDirectoryBlockers({
  member,
  node,
  memberConfig,
  directory,
  ownerDirectory,
}: EtcdMember): readonly Message[] {
  if (!isDirectoryClosed(directory)) return [createMessage("etcd/directory-not-seen", { member })];
  // A routine poll does not use sudo for this. The plan's own poll decides.
  if (ownerDirectory.kind === "not-there" && ownerDirectory.reason.code === "probe/asked-seldom") return [];
  return [createMessage("etcd/directory-needs-sudo", { member, node, account: memberConfig.settings.account })];
}

/**
 * Returns the precondition that etcd's account can rename the data directory. If the permissions could not be read,
 * returns no precondition, and the plan shows a warning instead.
 */
function listRenameConditions({ member, rights }: EtcdMember): readonly Condition[] {
  return rights.kind === "value" ? [conditions.mayRename(member)] : [];
}

/** Returns the space needed for the new copy of the data next to the old one. */
function getRequiredFreeBytes({ memberState }: RespondingMember): number {
  return memberState.status.dbBytes + walPreallocationBytes;
}

/** Returns the peer URL from the member list, or from the member's settings if it has already been removed. */
function getPeerUrl(snapshot: EtcdSnapshot, target: EtcdMember): string | null {
  const listed = snapshot.listed?.find(({ id }) => id === target.id)?.peerUrls[0];
  if (listed !== undefined) return listed;
  const peerUrl = target.memberConfig.settings.peerUrl;
  return peerUrl === "" ? null : peerUrl;
}

/**
 * Builds a step that waits until the peer connections are five seconds old. Without it, etcd could accept removing the
 * member but reject adding it back.
 */
function buildLinkWaitStep(leader: RespondingMember, { member }: EtcdMember, linked: Condition): Step {
  return {
    title: createMessage("etcd/step.letLinksSettle", { leader: leader.member, seconds: peerLinkWaitSeconds }),
    node: leader.node,
    effect: {
      kind: "run",
      command: { argv: ["sleep", String(peerLinkWaitSeconds)], runAs: leader.memberConfig.settings.account },
    },
    changes: false,
    deadlineMs: 30_000,
    preconditions: [conditions.stopped(member), linked],
    // This step only waits, so there is no result to verify. The peer connections are checked again before the next
    // step.
    postconditions: [],
    undo: { kind: "needless", reason: createMessage("etcd/no-undo.waited", { member }) },
  };
}

function buildRemoveMemberStep(
  leader: RespondingMember,
  { member }: EtcdMember,
  id: string,
  also: readonly Condition[],
): Step {
  return {
    title: createMessage("etcd/step.remove", { member, id }),
    node: leader.node,
    effect: buildEtcdMemberRequest(leader, "/v3/cluster/member/remove", { ID: toDecimalMemberId(id) }),
    changes: true,
    deadlineMs: 30_000,
    preconditions: [
      conditions.stopped(member),
      conditions.majorityWithout(member),
      conditions.leads(leader.member),
      conditions.notLinked({ member: leader.member, id }),
      ...also,
    ],
    postconditions: [conditions.notListed({ id })],
    undo: markStepIrreversible("etcd/no-undo.removed", member),
  };
}

function buildAddMemberStep(leader: RespondingMember, { member }: EtcdMember, peerUrl: string): Step {
  return {
    title: createMessage("etcd/step.add", { member, peerUrl }),
    node: leader.node,
    effect: buildEtcdMemberRequest(leader, "/v3/cluster/member/add", { peerURLs: [peerUrl] }),
    changes: true,
    deadlineMs: 30_000,
    preconditions: [conditions.stopped(member), conditions.emptied(member), conditions.allInSync()],
    postconditions: [conditions.waitsFor({ peerUrl })],
    undo: markStepIrreversible("etcd/no-undo.added", member),
  };
}

/**
 * Chooses an unused backup path for the old data directory: `<directory>.kept-<member ID>`, or `.kept-removed` if the
 * member was already removed and has no ID. A number is appended if an earlier replacement used that path.
 */
function chooseBackupPath({ memberConfig, id, directory }: EtcdMember): string {
  const taken = directory.kind === "value" ? directory.value.kept : [];
  const first = `${getEtcdDataDirectory(memberConfig)}.kept-${id ?? "removed"}`;
  let free = first;
  for (let number = 2; taken.some((name) => free.endsWith(`/${name}`)); number += 1) free = `${first}-${number}`;
  return free;
}

/** Renames the data directory within its parent. Nothing is deleted. */
function buildMoveDataStep({ member, node, memberConfig }: EtcdMember, kept: string, also: readonly Condition[]): Step {
  const directory = getEtcdDataDirectory(memberConfig);
  const script = `[ ! -e "$2" ] && [ ! -L "$2" ] || { echo "$2 is there already." >&2; exit 1; }
mv -T "$1" "$2"`;
  const move = (from: string, to: string): RecoveryStepCommand => ({
    kind: "run",
    essence: `mv -T ${from} ${to}`,
    command: { argv: ["/bin/sh", "-c", script, "sh", from, to], runAs: memberConfig.settings.account },
  });
  return {
    title: createMessage("etcd/step.keepAside", { member, kept }),
    node,
    effect: move(directory, kept),
    changes: true,
    deadlineMs: 30_000,
    preconditions: [conditions.stopped(member), ...also],
    postconditions: [conditions.keptAside({ member, kept })],
    undo: {
      kind: "by",
      title: createMessage("etcd/step.putBack", { member, kept }),
      node,
      effect: move(kept, directory),
      deadlineMs: 30_000,
      preconditions: [conditions.stopped(member), conditions.keptAside({ member, kept })],
      postconditions: [conditions.putBack({ member, kept })],
    },
  };
}

/**
 * Builds the step that starts the member so that it joins the cluster, by passing `initial-cluster-state=existing` and
 * the member list. Under systemd, these two settings go into a temporary environment file, which overrides the unit's
 * own variables.
 */
function buildJoinStep(snapshot: EtcdSnapshot, target: EtcdMember, peerUrl: string): Step {
  const { member, node, memberConfig } = target;
  const control = parseServiceControl(memberConfig.settings.control) ?? {
    kind: "systemd" as const,
    unit: "etcd.service",
  };
  // List every other member, including learners, because etcd exits if `initial-cluster` differs from the cluster's
  // member list.
  const others = (snapshot.listed ?? []).filter(({ id }) => id !== target.id);
  const cluster = [
    ...others.flatMap(({ name, peerUrls }) => peerUrls.map((url) => `${name}=${url}`)),
    `${memberConfig.settings.name}=${peerUrl}`,
  ].join(",");
  return {
    title: createMessage("etcd/step.startAnew", { member }),
    node,
    effect:
      control.kind === "plain"
        ? createStartStepCommand(
            {
              ...control,
              // Drop the ETCD_INITIAL_CLUSTER variables, because etcd exits if a variable and an argument set the same
              // option.
              environment: Object.fromEntries(
                Object.entries(control.environment ?? {}).filter(
                  ([name]) => !/^ETCD_INITIAL_CLUSTER(_STATE)?$/.test(name),
                ),
              ),
              argv: [...control.argv, "--initial-cluster-state", "existing", "--initial-cluster", cluster],
            },
            memberConfig.settings.account,
          )
        : {
            ...createServiceControlStepCommand(
              buildStartWithVariablesCommand(control.kind === "systemd" ? control.unit : "etcd.service", [
                "ETCD_INITIAL_CLUSTER_STATE=existing",
                `ETCD_INITIAL_CLUSTER=${cluster}`,
              ]),
              "start",
              control,
              memberConfig.settings.account,
            ),
            essence: `systemctl start ${control.kind === "systemd" ? control.unit : "etcd.service"} <with ETCD_INITIAL_CLUSTER_STATE=existing>`,
          },
    changes: true,
    starts: member,
    wrongRole: buildOtherClusterGuard(target),
    deadlineMs: 90_000,
    preconditions: [conditions.waitsFor({ peerUrl }), conditions.emptied(member)],
    postconditions: [conditions.inSync(member), conditions.votes(member)],
    undo: markStepIrreversible("etcd/no-undo.started", member),
  };
}
