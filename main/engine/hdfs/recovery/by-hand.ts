import { sentence } from "../../../../contract/i18n/message";
import type { Effect, Operation, RecoveryAction, Step } from "../../engine";
import { byTool } from "../../shared/hadoop/command-line";
import { keepDown } from "../../shared/keep-down";
import { layout, nothingToDo } from "../../shared/member-process";
import { rpcLogin } from "../settings";
import { activeAmong, nameNodeIn, type HdfsSnapshot, type NameNode } from "../snapshot";
import { isAutomatic } from "../takeover";
import { checks, holds } from "./conditions";

const deadlineMs = 60_000;

/**
 * Makes a standby NameNode active, like `hdfs haadmin -transitionToActive`. Without failover controllers, every
 * NameNode starts as a standby and stays one until an operator does this.
 */
export const makeActive: RecoveryAction<HdfsSnapshot> = {
  action: "hdfs/make-active",
  risk: "R2",
  answers: ["hdfs/NoActiveNameNode"],
  verifyWithinMs: 60_000,

  objections: (snapshot) => {
    if (activeAmong(snapshot).length > 0) return [sentence("hdfs/one-is-active")];
    const unseen = checks.noneActive(snapshot);
    // With automatic failover, the ZooKeeper lock determines the active NameNode. A manual transition could conflict
    // with it.
    const isDecided = isAutomatic(snapshot) === false ? null : sentence("hdfs/controllers-decide");
    return [unseen, isDecided].filter((one) => one !== null);
  },
  targets: (snapshot) =>
    snapshot.nameNodes
      .filter(({ standing }) => standing.kind === "standby")
      .map((one) => {
        const reason = checks.ready(snapshot, one);
        return { target: one.member, objections: reason === null ? [] : [reason] };
      }),

  plan: (snapshot, target) => {
    const nameNode = nameNodeIn(snapshot, target);
    if (nameNode === null) return nothingToDo;
    const step: Step = { ...toActive(nameNode), changes: true, undo: { kind: "by", ...toStandby(nameNode) } };
    return { steps: [step], warnings: [], assumptions: layout("hdfs", snapshot.nameNodes), goal: step.postconditions };
  },
};

/**
 * Makes a NameNode active with `--forcemanual` when the failover controllers cannot run, for example without ZooKeeper.
 * It is refused while any controller is running, because that controller may be activating its own NameNode at the same
 * time.
 */
export const forceActive: RecoveryAction<HdfsSnapshot> = {
  action: "hdfs/force-active",
  risk: "R3",
  answers: ["hdfs/NoActiveNameNode"],
  verifyWithinMs: 60_000,

  objections: (snapshot) => {
    const reason =
      checks.noneActive(snapshot) ??
      (isAutomatic(snapshot) === true ? checks.uncontrolled(snapshot) : sentence("hdfs/not-automatic"));
    return reason === null ? [] : [reason];
  },
  targets: (snapshot) => makeActive.targets(snapshot),

  plan: (snapshot, target) => {
    const nameNode = nameNodeIn(snapshot, target);
    if (nameNode === null) return nothingToDo;
    const forced = (operation: Operation, method: Transition): Operation => ({
      ...operation,
      effect: transition(nameNode, method, true),
      preconditions: [...operation.preconditions, holds.uncontrolled()],
    });
    const step: Step = {
      ...forced(toActive(nameNode), "transitionToActive"),
      changes: true,
      undo: { kind: "by", ...forced(toStandby(nameNode), "transitionToStandby") },
    };
    // Keeps the failover controllers stopped. A controller in a restart loop because ZooKeeper is down appears stopped
    // most of the time.
    const down = snapshot.daemons.filter(({ kind }) => kind === "zkfc").map((one) => keepDown("hdfs", one));
    return {
      steps: [...down.flatMap(({ steps }) => steps), step],
      warnings: [sentence("hdfs/warning.forced", { member: target })],
      assumptions: layout("hdfs", snapshot.nameNodes),
      goal: step.postconditions,
    };
  },
};

/** Demotes the active NameNode first and then promotes the standby. No NameNode serves clients in between. */
export function handOverByHand(from: NameNode, to: NameNode): readonly Step[] {
  const given = toStandby(from);
  return [
    {
      ...given,
      preconditions: [...given.preconditions, holds.ready(to.member), holds.rolesTold()],
      changes: true,
      takesBack: true,
      undo: { kind: "by", ...toActive(from) },
    },
    { ...toActive(to), changes: true, undo: { kind: "by", ...toStandby(to) } },
  ];
}

export function toActive(nameNode: NameNode): Operation {
  const { member, node } = nameNode;
  return {
    title: sentence("hdfs/step.makeActive", { member }),
    node,
    effect: transition(nameNode, "transitionToActive"),
    deadlineMs,
    preconditions: [holds.noneActive(), holds.ready(member)],
    postconditions: [holds.active(member)],
  };
}

function toStandby(nameNode: NameNode): Operation {
  const { member, node } = nameNode;
  return {
    title: sentence("hdfs/step.makeStandby", { member }),
    node,
    effect: transition(nameNode, "transitionToStandby"),
    deadlineMs,
    preconditions: [holds.active(member)],
    postconditions: [holds.standby(member)],
  };
}

type Transition = "transitionToActive" | "transitionToStandby";

function transition({ site }: NameNode, method: Transition, isForced = false): Effect {
  const { kerberos, nameservice, nameNodeId } = site.settings;
  const words = ["haadmin", "-ns", nameservice, `-${method}`];
  // With `--forcemanual` the command prompts for confirmation.
  if (kerberos && isForced) return byTool(site, [...words, "--forcemanual", nameNodeId], 'echo Y | "$0" "$@"');
  if (kerberos) return byTool(site, [...words, nameNodeId]);
  return {
    kind: "hadoop",
    login: rpcLogin(site),
    protocol: "org.apache.hadoop.ha.HAServiceProtocol",
    method,
    // The request source is USER (0) or USER_FORCED (1). With automatic failover enabled, a NameNode rejects an
    // unforced user request.
    request: { 1: { 1: isForced ? 1 : 0 } },
  };
}
