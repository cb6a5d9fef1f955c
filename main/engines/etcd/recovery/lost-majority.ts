import { createMessage } from "../../../../contract/i18n/message";
import { createWarning } from "../../../../contract/model/warning";
import { mergePartialRecoveryPlans, type PartialRecoveryPlan } from "../../api/plan-parts";
import type { Step } from "../../api/recovery";
import { createLostMemberFence, hasLockNotice, lockNotice } from "../../shared/start/cold-start/fence-lost";
import { createContinueAction } from "../../shared/start/cold-start/lost-majority";
import { buildFileStep } from "../../shared/start/cold-start/steps";
import { createServiceControlStepCommand, createStartStepCommand } from "../../shared/control/service";
import { parseServiceControl } from "../../shared/control/service-control";
import { countMajority } from "../../shared/quorum/voter-start";
import { getFileOwner, locateOnHost } from "../../shared/start/server-files/read";
import { readWal } from "./safety/wal";
import { findExternalWalDirectory, getEtcdDataDirectory } from "../settings";
import { getQuorumSize, listVotingMembers, type EtcdMember, type EtcdSnapshot } from "../snapshot";
import { checks, conditions, listEtcdStartStopBlockers } from "./conditions";
import { formatRaftIndex } from "./start-cluster";
import {
  buildOtherClusterGuard,
  buildStartWithVariablesCommand,
  etcdStartStopStepBuilders,
  markStepIrreversible,
} from "./steps";
import { buildFlushCommand } from "../../shared/control/portable-shell";
import { listForcedStartFaults } from "./forced-start-faults";

/** A restore from the database file would drop the committed entries that are only in the WAL. */
export const continueWithoutLost = createContinueAction<EtcdSnapshot, EtcdMember>({
  engine: "etcd",
  answers: ["etcd/QuorumLost", "etcd/NoLeader"],
  needsDataToVote: true,
  describeQuorum: (snapshot) => {
    const voters = listVotingMembers(snapshot);
    return {
      voters,
      neededCount: getQuorumSize(snapshot) ?? countMajority(voters.length),
      isServing: checks.noQuorum(snapshot) !== null,
    };
  },
  // A forced member discards the entries after its commit index.
  readData: (member, lookUp) => {
    const { data } = readWal(member, lookUp);
    return data.kind === "present" ? { ...data, lastWrite: data.committed } : data;
  },
  formatPosition: formatRaftIndex,
  listDataDirectories: (member) => {
    const wal = findExternalWalDirectory(member.memberConfig);
    return [getEtcdDataDirectory(member.memberConfig), ...(wal === null ? [] : [locateOnHost(member, wal)])];
  },
  outage: () => conditions.noQuorum(),
  planContinuation: (snapshot, [best], lookUp) => {
    const { member } = best;
    const { data } = readWal(best, lookUp);
    const [index = 0] = (data.kind === "present" && data.committed) || [];
    const goal = [conditions.leads(member), conditions.allInSync(), conditions.reachedIndex({ index })];
    const start = etcdStartStopStepBuilders.start(best, goal);
    const forced = buildForcedStart(best);
    if (forced === null) return { blockers: [createMessage("etcd/force-by-hand", { member })] };
    const version = best.status.kind === "value" ? best.status.value.version : null;
    const hasLearners = snapshot.listed?.some(({ isLearner }) => isLearner) === true;
    // Emptied members that start together would found a cluster of their own.
    const others = listVotingMembers(snapshot).filter((one) => one !== best && one.memberState.kind !== "unseen");
    return mergePartialRecoveryPlans(
      {
        blockers: listEtcdStartStopBlockers(best),
        warnings: [
          createWarning("etcd/warning.forced", ["data-lost now"], { member }),
          ...listForcedStartFaults(member, version, hasLearners),
        ],
        steps: [
          {
            ...start,
            title: createMessage("etcd/step.force", { member }),
            effect: forced,
            preconditions: [conditions.stopped(member), conditions.noQuorum()],
          },
          // A later discovery would take the flag from the running process.
          { ...etcdStartStopStepBuilders.stop(best, []), effect: buildOtherClusterGuard(best).stop.effect },
          start,
        ],
        goal,
      },
      ...others.map(planLock),
    );
  },
});

/** Returns null if the flag cannot be passed for one start only. A configuration file overrides variables and arguments. */
function buildForcedStart({ memberConfig }: EtcdMember): Step["effect"] | null {
  const { account, configuredBy } = memberConfig.settings;
  const control = configuredBy === "file" ? null : parseServiceControl(memberConfig.settings.control);
  if (control?.kind === "plain")
    return createStartStepCommand(
      { ...control, environment: { ...control.environment, ETCD_FORCE_NEW_CLUSTER: "true" } },
      account,
    );
  if (control?.kind !== "systemd" || control.user !== undefined || control.remainsActive) return null;
  return {
    ...createServiceControlStepCommand(
      buildStartWithVariablesCommand(control.unit, ["ETCD_FORCE_NEW_CLUSTER=true"]),
      "start",
      control,
      account,
    ),
    essence: `systemctl start ${control.unit} <with ETCD_FORCE_NEW_CLUSTER=true>`,
  };
}

/** Without its data etcd would start as a new member, but it cannot start while `member` is a file. */
const lockScript = `mkdir -p -m 700 "$1" && cd "$1" && { [ ! -d member ] || mv -T member member.fenced; } &&
echo "${lockNotice} Replace this member. Its old data is in member.fenced." >member &&
${buildFlushCommand("member")} && ${buildFlushCommand(".")} && echo "changed $1/member"`;

function planLock(target: EtcdMember): PartialRecoveryPlan {
  const { member, node, memberConfig } = target;
  const directory = getEtcdDataDirectory(memberConfig);
  if (directory === "") return { blockers: [createMessage("etcd/directory-unknown", { member })] };
  const command = { argv: ["/bin/sh", "-c", lockScript, "sh", directory], runAs: getFileOwner(target) } as const;
  return {
    steps: [
      buildFileStep(
        createMessage("outage/step.lock", { member }),
        node,
        {
          ...command,
          essence: `mv -T ${directory}/member ${directory}/member.fenced; echo <a notice> > ${directory}/member`,
        },
        {
          preconditions: [],
          undo: markStepIrreversible("outage/no-undo.locked", member),
        },
      ),
    ],
  };
}

export const fenceLostMember = createLostMemberFence<EtcdSnapshot, EtcdMember>({
  engine: "etcd",
  listMembers: ({ members }) => members,
  listViews: ({ members }) =>
    members.flatMap(({ member: viewer, memberState, members: listed }) => {
      if (listed.kind !== "value" || !["leader", "follower", "learner"].includes(memberState.kind)) return [];
      const isListed = ({ memberConfig: { settings } }: EtcdMember): boolean =>
        listed.value.some(({ name, peerUrls }) => name === settings.name || peerUrls.includes(settings.peerUrl));
      return [{ viewer, members: members.filter(isListed).map(({ member }) => member) }];
    }),
  isLocked: (server, lookUp) => hasLockNotice(server, lookUp, `${getEtcdDataDirectory(server.memberConfig)}/member`),
  planLock,
});
