import { sentence, type Sentence } from "../../../../contract/i18n/message";
import type { RecoveryAction, Step } from "../../engine";
import { byTool, toolObjections } from "../../shared/hadoop/command-line";
import { controlObjections, isUnknown, layout, nothingToDo } from "../../shared/member-process";
import { worksWithoutSsh } from "../fencing";
import { lostNameNode, type Lost } from "../lost";
import { strangeNameNodes } from "../not-found";
import { controllerOf, nameNodeIn, type Controller, type HdfsSnapshot, type NameNode } from "../snapshot";
import { toActive } from "./by-hand";
import { checks, holds } from "./conditions";
import { daemonSteps } from "./restart";

/** After a power failure, a failover controller spends a minute on timeouts before it tries its last fencing method. */
const fencedWithinMs = 120_000;

/**
 * Promotes a standby when the active NameNode's host is down and no automatic failover happens, because there are no
 * failover controllers or they cannot fence without that host. Evenkeel cannot prove that the host is off, so the
 * operator must confirm it. If the old NameNode is still running, the JournalNodes reject its writes.
 */
export const takeOver: RecoveryAction<HdfsSnapshot> = {
  action: "hdfs/take-over",
  risk: "R3",
  answers: ["hdfs/NobodyTookOver"],
  verifyWithinMs: 90_000,

  objections: (snapshot) => {
    if (lostNameNode(snapshot) === null) return [sentence("hdfs/none-lost")];
    const members = strangeNameNodes(snapshot, false).join(", ");
    return members === "" ? [] : [sentence("hdfs/not-all-seen", { members })];
  },
  targets: (snapshot) => {
    const lost = lostNameNode(snapshot);
    if (lost === null) return [];
    return snapshot.nameNodes
      .filter(({ standing }) => standing.kind === "standby")
      .map((one) => ({
        target: one.member,
        objections: [checks.ready(snapshot, one), ...objectionsTo(snapshot, lost, one)].filter((why) => why !== null),
      }));
  },

  plan: (snapshot, target) => {
    const [lost, taker] = [lostNameNode(snapshot)?.nameNode, nameNodeIn(snapshot, target)];
    if (lost === undefined || taker?.fencing.kind !== "value") return nothingToDo;
    const goal = [holds.tookOver(target)];
    const byHand: Step = {
      ...toActive(taker),
      changes: true,
      preconditions: [holds.lost(lost.member), holds.ready(target)],
      postconditions: goal,
      undo: { kind: "none", reason: sentence("hdfs/no-undo.taken-over") },
    };
    const { isAutomatic } = taker.fencing.value;
    return {
      steps: isAutomatic ? electAnew(snapshot, lost, taker) : [byHand],
      warnings: [sentence("hdfs/warning.unfenced", { member: lost.member, node: lost.node })],
      assumptions: layout("hdfs", snapshot.nameNodes),
      goal,
    };
  },
};

function objectionsTo(snapshot: HdfsSnapshot, lost: Lost, taker: NameNode): readonly (Sentence | null)[] {
  const { member, fencing } = taker;
  if (fencing.kind !== "value") return [fencing.reason];
  if (!fencing.value.isAutomatic) return [];
  const own = controllerOf(snapshot, taker);
  if (own === null) return [sentence("hdfs/not-controlled", { member })];
  const mayYetFence = worksWithoutSsh(fencing.value) && lost.silentMs < fencedWithinMs;
  return [
    mayYetFence ? sentence("hdfs/may-yet-fence", { member, fencedWithinMs }) : null,
    checks.lockLeft(snapshot, lost.nameNode),
    ...toolObjections("hdfs", own.site),
    ...controllersLeft(snapshot, lost.nameNode).flatMap((one) =>
      isUnknown(one.standing) ? [sentence("hdfs/not-read", { member: one.member })] : controlObjections("hdfs", one),
    ),
  ];
}

function controllersLeft({ controllers }: HdfsSnapshot, lost: NameNode): readonly Controller[] {
  return controllers.filter(({ node }) => node !== lost.node);
}

/**
 * Clears ZooKeeper's record of the last active NameNode, which the next lock holder would otherwise have to fence. A
 * normal election follows, and the lost NameNode later rejoins as a standby. Forcing the standby active instead would
 * let the returning NameNode take the role back.
 */
function electAnew(snapshot: HdfsSnapshot, lost: NameNode, taker: NameNode): readonly Step[] {
  const own = controllerOf(snapshot, taker);
  if (own === null) return [];
  const left = controllersLeft(snapshot, lost);
  const isSafe = [holds.lost(lost.member), holds.lockLeft(lost.member), holds.ready(taker.member)];
  const forget: Step = {
    title: sentence("hdfs/step.forgetActive", { member: lost.member }),
    node: own.node,
    effect: byTool(own.site, ["zkfc", "-formatZK", "-force"]),
    changes: true,
    deadlineMs: 120_000,
    preconditions: [...isSafe, ...left.map(({ member }) => holds.stopped(member))],
    postconditions: [holds.nobodyToFence(own.member)],
    undo: { kind: "needless", reason: sentence("hdfs/no-undo.forgotten") },
  };
  return [
    ...left.flatMap((one) => daemonSteps.restart(one, isSafe, []).slice(0, -1)),
    forget,
    // The first failover controller to start makes its own NameNode active.
    daemonSteps.start(own, [holds.runs(own.member), holds.tookOver(taker.member)], "hdfs/no-undo.taken-over"),
    ...left.filter((one) => one !== own).map((one) => daemonSteps.start(one, [holds.runs(one.member)])),
  ];
}
