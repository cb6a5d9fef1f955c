import { createMessage, type Message } from "../../../../contract/i18n/message";
import type { Step } from "../../api/recovery";
import { buildHadoopCliOperation, checkHadoopCliAvailable } from "../../shared/hadoop/command-line";
import {
  listMemberStopStartBlockers,
  isMemberStateUnknown,
  buildRolesUnchangedConditions,
} from "../../shared/process/member-process";
import { canFenceWithoutSsh } from "../reading/fencing";
import { findUnreachableNameNode } from "../model/lost-name-node";
import { findFailoverController, type FailoverController, type HdfsSnapshot, type NameNode } from "../snapshot";
import { listStandbys, buildActivateNameNodeOperation } from "./manual-failover";
import { checks, conditions } from "./conditions";
import { hdfsStartStopStepBuilders } from "./restart";
import { stateEffectUnlessOff } from "../../api/plan-parts";
import { defineMemberAction } from "../../shared/plans/member-action";

/**
 * How long Evenkeel waits for automatic fencing before it allows a manual takeover. If the active NameNode's host loses
 * power, the standby's failover controller spends a minute on timeouts before it tries its last fencing method.
 */
const fencedWithinMs = 120_000;

/**
 * Promotes a standby NameNode without fencing, for when the active NameNode's host is down and automatic failover has
 * not happened. The operator must confirm that the host is powered off, because Evenkeel cannot verify that. If the old
 * NameNode is still running after all, the JournalNodes reject its writes.
 */
export const promoteStandbyWithoutFencing = defineMemberAction<HdfsSnapshot, NameNode>({
  action: "hdfs/take-over",
  traits: ["failover"],
  baseEffect: "possible-loss",
  answers: ["hdfs/NobodyTookOver", "hdfs/NoActiveNameNode"],
  verifyWithinMs: 90_000,

  replaces: { isAttested: true },
  isSuggested: ({ nameNodes }) => nameNodes.some(({ reachability }) => reachability.state !== "reachable"),
  blockers: (snapshot) => (findUnreachableNameNode(snapshot) === null ? [createMessage("hdfs/none-lost")] : []),
  listMembers: (snapshot) => (findUnreachableNameNode(snapshot) === null ? [] : listStandbys(snapshot)),
  listMemberBlockers: listTakeoverBlockers,
  describeTarget: (_snapshot, { member }) => ({ promotes: member }),

  plan: (snapshot, candidate) => {
    const [lost, target] = [findUnreachableNameNode(snapshot)?.nameNode, candidate.member];
    if (lost === undefined || candidate.fencing.kind !== "value") return {};
    const goal = [conditions.tookOver(target)];
    const manualStep: Step = {
      ...buildActivateNameNodeOperation(candidate),
      promotes: target,
      changes: true,
      preconditions: [conditions.lost(lost.member), conditions.ready(target)],
      postconditions: goal,
      undo: { kind: "none", reason: createMessage("hdfs/no-undo.taken-over") },
    };
    const { isAutomatic } = candidate.fencing.value;
    return {
      steps: isAutomatic ? buildReelectionSteps(snapshot, lost, candidate) : [manualStep],
      ...stateEffectUnlessOff("possible-loss", "hdfs/warning.unfenced", [lost]),
      assumptions: buildRolesUnchangedConditions("hdfs", snapshot.nameNodes),
      goal,
    };
  },
});

function listTakeoverBlockers(snapshot: HdfsSnapshot, candidate: NameNode): readonly (Message | null)[] {
  const { member, fencing } = candidate;
  if (fencing.kind !== "value") return [fencing.reason];
  const lost = findUnreachableNameNode(snapshot);
  if (lost === null || !fencing.value.isAutomatic) return [];
  const own = findFailoverController(snapshot, candidate);
  if (own === null) return [createMessage("hdfs/not-controlled", { member })];
  const mayYetFence = canFenceWithoutSsh(fencing.value) && lost.silentMs < fencedWithinMs;
  return [
    mayYetFence ? createMessage("hdfs/may-yet-fence", { member, fencedWithinMs }) : null,
    checks.lockLeft(snapshot, lost.nameNode),
    ...checkHadoopCliAvailable("hdfs", own.memberConfig),
    ...listSurvivingControllers(snapshot, lost.nameNode).flatMap((one) =>
      isMemberStateUnknown(one.memberState)
        ? [createMessage("hdfs/not-read", { member: one.member })]
        : listMemberStopStartBlockers("hdfs", one),
    ),
  ];
}

function listSurvivingControllers({ controllers }: HdfsSnapshot, lost: NameNode): readonly FailoverController[] {
  return controllers.filter(({ node }) => node !== lost.node);
}

/**
 * Builds the steps that trigger a new NameNode election without fencing: stop the failover controllers, clear
 * ZooKeeper's record of the last active NameNode, and start them again. The failed NameNode later rejoins as a standby.
 * Forcing the standby active instead would let the failed NameNode take the role back.
 */
function buildReelectionSteps(snapshot: HdfsSnapshot, lost: NameNode, candidate: NameNode): readonly Step[] {
  const own = findFailoverController(snapshot, candidate);
  if (own === null) return [];
  const left = listSurvivingControllers(snapshot, lost);
  const safetyConditions = [
    conditions.lost(lost.member),
    conditions.lockLeft(lost.member),
    conditions.ready(candidate.member),
  ];
  const formatZkStep: Step = {
    title: createMessage("hdfs/step.forgetActive", { member: lost.member }),
    node: own.node,
    effect: buildHadoopCliOperation(own.memberConfig, ["zkfc", "-formatZK", "-force"]),
    changes: true,
    deadlineMs: 120_000,
    preconditions: [...safetyConditions, ...left.map(({ member }) => conditions.stopped(member))],
    postconditions: [conditions.nobodyToFence(own.member)],
    undo: { kind: "needless", reason: createMessage("hdfs/no-undo.forgotten") },
  };
  return [
    ...left.flatMap((one) => hdfsStartStopStepBuilders.restart(one, safetyConditions, []).slice(0, -1)),
    formatZkStep,
    // Starts the chosen standby's failover controller before the others, because the first controller to start makes
    // its own NameNode active.
    {
      ...hdfsStartStopStepBuilders.start(
        own,
        [conditions.runs(own.member), conditions.tookOver(candidate.member)],
        "hdfs/no-undo.taken-over",
      ),
      promotes: candidate.member,
    },
    ...left
      .filter((one) => one !== own)
      .map((one) => ({
        ...hdfsStartStopStepBuilders.start(one, [conditions.runs(one.member)]),
        independentPart: one.member,
      })),
  ];
}
