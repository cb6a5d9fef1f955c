import { createMessage } from "../../../../contract/i18n/message";
import type { RecoveryStepCommand, CommandWithConditions, Step } from "../../api/recovery";
import { buildHadoopCliOperation } from "../../shared/hadoop/command-line";
import { planMemberFencing } from "../../shared/safety/fencing";
import { buildRolesUnchangedConditions } from "../../shared/process/member-process";
import { buildHdfsRpcLogin } from "../settings";
import { listActiveNameNodes, type HdfsSnapshot, type NameNode } from "../snapshot";
import { isAutoFailoverEnabled } from "../model/takeover";
import { checks, conditions } from "./conditions";
import { defineMemberAction } from "../../shared/plans/member-action";
import { stateEffect } from "../../api/plan-parts";

const deadlineMs = 60_000;

/**
 * Makes a standby NameNode active, like `hdfs haadmin -transitionToActive`. Without failover controllers, every
 * NameNode starts as a standby and stays one until an operator does this.
 */
export const makeNameNodeActive = defineMemberAction<HdfsSnapshot, NameNode>({
  action: "hdfs/make-active",
  traits: ["failover"],
  baseEffect: "interruption",
  answers: ["hdfs/NoActiveNameNode"],
  verifyWithinMs: 60_000,

  blockers: (snapshot) => {
    if (listActiveNameNodes(snapshot).length > 0) return [createMessage("hdfs/one-is-active")];
    const unreadableBlocker = checks.noneActive(snapshot);
    // Making a NameNode active manually is refused unless automatic failover is known to be disabled, because it could
    // conflict with the ZooKeeper election.
    const automaticBlocker =
      isAutoFailoverEnabled(snapshot) === false ? null : createMessage("hdfs/controllers-decide");
    return [unreadableBlocker, automaticBlocker].filter((one) => one !== null);
  },
  listMembers: listStandbys,
  describeTarget: (_snapshot, { member }) => ({ promotes: member }),

  plan: (snapshot, nameNode) => {
    const step: Step = {
      ...buildActivateNameNodeOperation(nameNode),
      promotes: nameNode.member,
      changes: true,
      undo: { kind: "by", ...buildTransitionToStandby(nameNode) },
    };
    return {
      steps: [step],
      assumptions: buildRolesUnchangedConditions("hdfs", snapshot.nameNodes),
      goal: step.postconditions,
    };
  },
});

/**
 * Makes a NameNode active with `--forcemanual` when the failover controllers cannot run, for example without ZooKeeper.
 * It is refused while any controller is running, because that controller may be activating its own NameNode at the same
 * time.
 */
export const forceNameNodeActive = defineMemberAction<HdfsSnapshot, NameNode>({
  action: "hdfs/force-active",
  traits: ["failover"],
  baseEffect: "possible-loss",
  answers: ["hdfs/NoActiveNameNode"],
  verifyWithinMs: 60_000,

  blockers: (snapshot) => {
    const reason =
      checks.noneActive(snapshot) ??
      (isAutoFailoverEnabled(snapshot) === true ? checks.uncontrolled(snapshot) : createMessage("hdfs/not-automatic"));
    return reason === null ? [] : [reason];
  },
  listMembers: listStandbys,
  describeTarget: (_snapshot, { member }) => ({ promotes: member }),

  plan: (snapshot, nameNode) => {
    const forceOperation = (operation: CommandWithConditions, method: Transition): CommandWithConditions => ({
      ...operation,
      effect: buildTransitionEffect(nameNode, method, true),
      preconditions: [...operation.preconditions, conditions.uncontrolled()],
    });
    const step: Step = {
      ...forceOperation(buildActivateNameNodeOperation(nameNode), "transitionToActive"),
      promotes: nameNode.member,
      changes: true,
      undo: { kind: "by", ...forceOperation(buildTransitionToStandby(nameNode), "transitionToStandby") },
    };
    // Plan steps that keep every failover controller stopped, so that none can activate a second NameNode. While
    // ZooKeeper is down, a controller that looks stopped may really be crashing and restarting in a loop.
    const fencePlans = snapshot.daemons
      .filter(({ kind }) => kind === "zkfc")
      .map((one) => planMemberFencing("hdfs", one));
    return {
      steps: [...fencePlans.flatMap(({ steps }) => steps), step],
      ...stateEffect("possible-loss", createMessage("hdfs/warning.forced", { member: nameNode.member })),
      assumptions: buildRolesUnchangedConditions("hdfs", snapshot.nameNodes),
      goal: step.postconditions,
    };
  },
});

export function listStandbys({ nameNodes }: HdfsSnapshot): readonly NameNode[] {
  return nameNodes.filter(({ memberState }) => memberState.kind === "standby");
}

/** Demotes the active NameNode first and then promotes the standby. No NameNode serves clients in between. */
export function buildManualFailoverSteps(from: NameNode, to: NameNode): readonly Step[] {
  const demotion = buildTransitionToStandby(from);
  return [
    {
      ...demotion,
      preconditions: [...demotion.preconditions, conditions.ready(to.member), conditions.rolesTold()],
      changes: true,
      rollsBackOnFailure: true,
      undo: { kind: "by", ...buildActivateNameNodeOperation(from) },
    },
    {
      ...buildActivateNameNodeOperation(to),
      promotes: to.member,
      changes: true,
      undo: { kind: "by", ...buildTransitionToStandby(to) },
    },
  ];
}

export function buildActivateNameNodeOperation(nameNode: NameNode): CommandWithConditions {
  const { member, node } = nameNode;
  return {
    title: createMessage("hdfs/step.makeActive", { member }),
    node,
    effect: buildTransitionEffect(nameNode, "transitionToActive"),
    deadlineMs,
    preconditions: [conditions.noneActive(), conditions.ready(member)],
    postconditions: [conditions.active(member)],
  };
}

function buildTransitionToStandby(nameNode: NameNode): CommandWithConditions {
  const { member, node } = nameNode;
  return {
    title: createMessage("hdfs/step.makeStandby", { member }),
    node,
    effect: buildTransitionEffect(nameNode, "transitionToStandby"),
    deadlineMs,
    preconditions: [conditions.active(member)],
    postconditions: [conditions.standby(member)],
  };
}

type Transition = "transitionToActive" | "transitionToStandby";

function buildTransitionEffect({ memberConfig }: NameNode, method: Transition, isForced = false): RecoveryStepCommand {
  const { kerberos, nameservice, nameNodeId } = memberConfig.settings;
  const args = ["haadmin", "-ns", nameservice, `-${method}`];
  // Pipes `Y` to `hdfs haadmin`, because `--forcemanual` prompts for confirmation.
  if (kerberos && isForced)
    return buildHadoopCliOperation(memberConfig, [...args, "--forcemanual", nameNodeId], 'echo Y | "$0" "$@"');
  if (kerberos) return buildHadoopCliOperation(memberConfig, [...args, nameNodeId]);
  return {
    kind: "hadoop",
    login: buildHdfsRpcLogin(memberConfig),
    protocol: "org.apache.hadoop.ha.HAServiceProtocol",
    method,
    // The request source is USER (0) or USER_FORCED (1). With automatic failover enabled, a NameNode rejects an
    // unforced user request.
    request: { 1: { 1: isForced ? 1 : 0 } },
  };
}
