import { sentence, type Sentence } from "../../../../contract/i18n/message";
import type { Effect, RecoveryAction, Step } from "../../engine";
import { layout } from "../../shared/member-process";
import { whyUnfit } from "../probes";
import { activeOf, fileSystemOf, type HdfsSnapshot, type NameNode } from "../snapshot";
import { dfsAdmin } from "./admin";
import { checks, holds } from "./conditions";

const deadlineMs = 30_000;
/** The values of SafeModeAction in the client protocol. */
const actions = { leave: 1, enter: 2 } as const;

/**
 * Runs the equivalent of `hdfs dfsadmin -safemode leave` on every NameNode whose safe mode must be left manually,
 * including standbys, which cannot take over in safe mode. Safe mode that is waiting for block reports ends
 * automatically, and leaving it early can lose blocks.
 */
export const leaveSafeMode: RecoveryAction<HdfsSnapshot> = {
  action: "hdfs/leave-safe-mode",
  risk: "R2",
  answers: ["hdfs/SafeModeOn", "hdfs/StandbyNotReady"],
  verifyWithinMs: 30_000,

  objections: (snapshot) => (activeOf(snapshot) === null ? [sentence("hdfs/no-one-active")] : []),
  targets: (snapshot) => {
    const active = activeOf(snapshot);
    const [standby] = snapshot.nameNodes.filter((one) => one !== active && endsByHand(one));
    const first = active !== null && !endsByHand(active) && standby !== undefined ? standby : active;
    return first === null ? [] : [{ target: first.member, objections: objectionsTo(snapshot, first) }];
  },

  plan: (snapshot, target) => {
    const inIt = snapshot.nameNodes.filter(endsByHand);
    // The active NameNode goes first, because it accepts the writes.
    const members = [...inIt.filter((one) => one.member === target), ...inIt.filter((one) => one.member !== target)];
    return {
      steps: members.map(leave),
      warnings: members
        .filter((one) => isInIt(one, reasons.bySomebody))
        .map(({ member }) => sentence("hdfs/warning.safe-mode", { member })),
      assumptions: layout("hdfs", snapshot.nameNodes),
      goal: members.map(({ member }) => holds.safeModeOff(member)),
    };
  },
};

/**
 * Patterns for the safe mode messages that require manual action:
 * ```
 * It was turned on manually. Use "hdfs dfsadmin -safemode leave" to turn safe mode off.
 * Resources are low on NN. Please add or free up more resourcesthen turn off safe mode manually. …
 * ```
 */
const reasons = { bySomebody: /turned on manually/, forWantOfRoom: /Resources are low/ };

function isInIt({ standing, answer }: NameNode, reason: RegExp): boolean {
  const isServing = standing.kind === "active" || standing.kind === "standby";
  return isServing && answer.kind === "value" && reason.test(answer.value.safeMode);
}

const endsByHand = (nameNode: NameNode): boolean => Object.values(reasons).some((reason) => isInIt(nameNode, reason));

function leave(nameNode: NameNode): Step {
  const { member, node, standing } = nameNode;
  const role = standing.kind === "active" ? holds.active(member) : holds.standby(member);
  return {
    title: sentence("hdfs/step.leaveSafeMode", { member }),
    node,
    effect: setSafeMode(nameNode, "leave"),
    changes: true,
    deadlineMs,
    preconditions: [role, holds.safeModeOn(member)],
    postconditions: [holds.safeModeOff(member)],
    undo: {
      kind: "by",
      title: sentence("hdfs/step.enterSafeMode", { member }),
      node,
      effect: setSafeMode(nameNode, "enter"),
      deadlineMs,
      preconditions: [role, holds.safeModeOff(member)],
      postconditions: [holds.safeModeOn(member)],
    },
  };
}

function objectionsTo(snapshot: HdfsSnapshot, nameNode: NameNode): readonly Sentence[] {
  const { member, answer } = nameNode;
  const isOff = checks.safeModeOn(snapshot, { member });
  if (isOff !== null || answer.kind !== "value") return [isOff ?? sentence("hdfs/not-read", { member })];
  const missing = (fileSystemOf(snapshot)?.blocks.missing ?? 0) + answer.value.blocks.unreported;
  const unfit = whyUnfit(nameNode.health);
  return [
    // A NameNode that fails its health check would re-enter safe mode immediately.
    ...(unfit === null ? [] : [sentence("hdfs/says-not-ready", { member, said: unfit })]),
    ...snapshot.nameNodes.flatMap((one) => checkFreeSpace(one) ?? []),
    ...(endsByHand(nameNode) ? [] : [sentence("hdfs/safe-mode-has-reason", { member, said: answer.value.safeMode })]),
    ...(missing > 0 ? [sentence("hdfs/blocks-missing", { count: missing })] : []),
  ];
}

/**
 * A NameNode that is low on disk space re-enters safe mode within seconds. Uses the HA health check if it is available,
 * and otherwise the measured free space.
 */
function checkFreeSpace(nameNode: NameNode): Sentence | null {
  const { member, health, freeBytes, site } = nameNode;
  if (!isInIt(nameNode, reasons.forWantOfRoom) || health?.kind === "value" || whyUnfit(health) !== null) return null;
  if (freeBytes === null) return sentence("hdfs/no-name-directories", { member });
  if (freeBytes.kind !== "value") return sentence("hdfs/free-space-unread", { member });
  const { reservedBytes } = site.settings;
  return freeBytes.value >= reservedBytes
    ? null
    : sentence("hdfs/disk-still-low", { member, freeBytes: freeBytes.value, reservedBytes });
}

export function setSafeMode({ site }: NameNode, action: keyof typeof actions): Effect {
  return dfsAdmin(site, { method: "setSafeMode", request: { 1: actions[action], 2: 0 } }, "-safemode", action);
}
