import { createMessage, type Message } from "../../../../contract/i18n/message";
import { createWarning } from "../../../../contract/model/warning";
import type { RecoveryStepCommand } from "../../api/recovery";
import { buildHadoopRpcOrCliOperation } from "../../shared/hadoop/command-line";
import { buildRolesUnchangedConditions } from "../../shared/process/member-process";
import { buildHdfsRpcLogin } from "../settings";
import {
  findActiveNameNode,
  findFailoverController,
  type FailoverController,
  type HdfsSnapshot,
  type NameNode,
} from "../snapshot";
import { isAutoFailoverEnabled } from "../model/takeover";
import { buildManualFailoverSteps } from "./manual-failover";
import { checks, conditions } from "./conditions";
import { checkReadingSucceeded } from "../../shared/health/failed-readings";
import { defineMemberAction } from "../../shared/plans/member-action";

/**
 * The timeout of a failover step. It allows for the ten-second timeouts between the two failover controllers and for a
 * ZooKeeper session to expire.
 */
const deadlineMs = 60_000;

/**
 * Fails over like `hdfs haadmin -failover`: the target's failover controller asks the other controller to give up the
 * active role.
 */
export const failover = defineMemberAction<HdfsSnapshot, NameNode>({
  action: "hdfs/failover",
  traits: ["switchover"],
  baseEffect: "interruption",
  answers: [],
  verifyWithinMs: 90_000,

  blockers: (snapshot) => {
    const active = findActiveNameNode(snapshot);
    if (active === null) return [createMessage("hdfs/no-one-active")];
    const automatic = isAutoFailoverEnabled(snapshot);
    return [
      automatic === null ? createMessage("hdfs/fencing-closed") : null,
      checks.active(snapshot, active) ?? (automatic === false ? checks.rolesTold(snapshot) : null),
      automatic === true ? checkController(snapshot, active) : null,
    ];
  },
  listMembers: ({ nameNodes }) => nameNodes.filter(({ memberState }) => memberState.kind !== "active"),
  listMemberBlockers: (snapshot, one) => [
    checks.ready(snapshot, one),
    isAutoFailoverEnabled(snapshot) === true
      ? (checkController(snapshot, one) ?? checkThirdControllers(snapshot, one))
      : null,
  ],
  describeTarget: (snapshot, { member }) => ({
    promotes: member,
    replacedLeader: findActiveNameNode(snapshot)?.member,
  }),

  plan: (snapshot, to) => {
    const [from, target] = [findActiveNameNode(snapshot), to.member];
    if (from === null) return {};
    const plan = {
      warnings: [createWarning("hdfs/warning.clients-wait", ["clients-refused during-run"], { member: target })],
      assumptions: buildRolesUnchangedConditions("hdfs", snapshot.nameNodes),
      goal: [conditions.active(to.member), conditions.standby(from.member)],
    };
    if (isAutoFailoverEnabled(snapshot) === false) return { ...plan, steps: buildManualFailoverSteps(from, to) };
    const [fromController, toController] = [
      findFailoverController(snapshot, from),
      findFailoverController(snapshot, to),
    ];
    if (fromController === null || toController === null) return {};
    const buildFailover = (by: FailoverController, source: NameNode, candidate: NameNode) => ({
      title: createMessage("hdfs/step.failover", { from: source.member, to: candidate.member }),
      node: by.node,
      effect: buildGracefulFailover(by, source, candidate),
      deadlineMs,
      preconditions: [
        conditions.active(source.member),
        conditions.ready(candidate.member),
        conditions.controlled(source.member),
        conditions.controlled(candidate.member),
      ],
      postconditions: [conditions.active(candidate.member), conditions.standby(source.member)],
    });
    const step = buildFailover(toController, from, to);
    return {
      ...plan,
      steps: [
        { ...step, promotes: target, changes: true, undo: { kind: "by", ...buildFailover(fromController, to, from) } },
      ],
    };
  },
});

/** Returns a blocker if the NameNode's failover controller has no ZooKeeper session, or if that could not be read. */
function checkController(snapshot: HdfsSnapshot, nameNode: NameNode): Message | null {
  const controller = findFailoverController(snapshot, nameNode);
  return (
    checks.controlled(snapshot, nameNode) ??
    (controller === null ? null : checkReadingSucceeded("hdfs", controller, "zooKeeper", controller.zooKeepers))
  );
}

/**
 * The target's failover controller asks the controller of every other NameNode to stand back, even that of an observer,
 * and gives up if one of them does not answer.
 */
function checkThirdControllers(snapshot: HdfsSnapshot, target: NameNode): Message | null {
  const active = findActiveNameNode(snapshot);
  if (active === null) return null;
  const lacking = snapshot.nameNodes.find(
    (one) => one !== target && one !== active && findFailoverController(snapshot, one)?.memberState.kind !== "running",
  );
  return lacking === undefined ? null : createMessage("hdfs/needs-every-controller", { node: lacking.node });
}

function buildGracefulFailover(
  { memberConfig }: FailoverController,
  source: NameNode,
  candidate: NameNode,
): RecoveryStepCommand {
  const call = {
    kind: "hadoop",
    login: buildHdfsRpcLogin(memberConfig),
    protocol: "org.apache.hadoop.ha.ZKFCProtocol",
    method: "gracefulFailover",
  } as const;
  const ids = [source, candidate].map((one) => one.memberConfig.settings.nameNodeId);
  return buildHadoopRpcOrCliOperation(candidate.memberConfig, call, [
    "haadmin",
    "-ns",
    memberConfig.settings.nameservice,
    "-failover",
    ...ids,
  ]);
}
