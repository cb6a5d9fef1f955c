import { createMessage } from "../../../../contract/i18n/message";
import { createWarning } from "../../../../contract/model/warning";
import { mergePartialRecoveryPlans, stateEffect, type PartialRecoveryPlan } from "../../api/plan-parts";
import type { PlanLookup, RecoveryAction, Step } from "../../api/recovery";
import { createStartClusterAction, type StartStage } from "../../shared/start/cold-start/start-cluster";
import { buildWaitStep } from "../../shared/start/cold-start/steps";
import { putLast } from "../../shared/plans/stop-cluster";
import { assessDirectories, describeHdfsStart } from "./safety/start";
import {
  countJournalNodes,
  findActiveNameNode,
  getJournalQuorumSize,
  hasSingleNameNode,
  listActiveNameNodes,
  type HdfsDaemon,
  type HdfsSnapshot,
} from "../snapshot";
import { areControllersUnused, isAutoFailoverEnabled } from "../model/takeover";
import { conditions } from "./conditions";
import { buildActivateNameNodeOperation } from "./manual-failover";
import { hdfsStartStopStepBuilders, isUnformatted, listUnreadablePeerWarnings } from "./restart";

/** A NameNode leaves safe mode once the DataNodes have reported their blocks, which takes long on a large cluster. */
const safeModeMs = 30 * 60_000;

const startDaemons = createStartClusterAction<HdfsSnapshot, HdfsDaemon>({
  engine: "hdfs",
  answers: ["hdfs/NoActiveNameNode", "hdfs/JournalQuorumLost", "hdfs/NameNodeStopped"],
  describeStart: describeHdfsStart,
  listMembers: (snapshot) =>
    snapshot.daemons.filter((one) => one.kind !== "zkfc" || listUsableControllers(snapshot).includes(one)),
  listStages: (snapshot, lookUp) => {
    const { daemons, journalNodes, nameNodes, dataNodes } = snapshot;
    const createStage = (members: readonly HdfsDaemon[], minimum: number): StartStage<HdfsDaemon> => ({
      members,
      rule: { kind: "any", minimum },
      planStart: (daemon) => planDaemonStart(snapshot, daemon, lookUp),
    });
    // An unformatted JournalNode runs, but does not count towards the quorum.
    const formatted = journalNodes.filter((one) => !isUnformatted(one, lookUp));
    const unmonitoredCount = countJournalNodes(snapshot) - journalNodes.length;
    const activeNode = findActiveNameNode(snapshot)?.node;
    return [
      createStage(formatted, (getJournalQuorumSize(snapshot) ?? 0) - unmonitoredCount),
      createStage(
        journalNodes.filter((one) => !formatted.includes(one)),
        0,
      ),
      createStage(nameNodes, 1),
      createStage(dataNodes, 1),
      createStage(
        putLast(listUsableControllers(snapshot), ({ node }) => node !== activeNode),
        activeNode === undefined ? 1 : 0,
      ),
      createStage(
        daemons.filter(({ kind }) => kind === "secondarynamenode"),
        0,
      ),
    ];
  },
});

/** Never formats anything, and never forces safe mode off. */
export const startCluster: RecoveryAction<HdfsSnapshot> = {
  ...startDaemons,
  plan: (snapshot, target, options, lookUp) => {
    const { journalNodes } = snapshot;
    if (journalNodes.length > 0 && journalNodes.every((one) => isUnformatted(one, lookUp)))
      return mergePartialRecoveryPlans({
        blockers: [createMessage("hdfs/journals-short", { has: 0, needs: getJournalQuorumSize(snapshot) ?? 1 })],
      });
    const plan = startDaemons.plan(snapshot, target, options, lookUp);
    return mergePartialRecoveryPlans(plan, planService(snapshot, plan.steps));
  },
};

function listUsableControllers(snapshot: HdfsSnapshot): readonly HdfsDaemon[] {
  return areControllersUnused(snapshot) ? [] : snapshot.controllers;
}

function planDaemonStart(snapshot: HdfsSnapshot, daemon: HdfsDaemon, lookUp: PlanLookup): PartialRecoveryPlan {
  const active = findActiveNameNode(snapshot);
  // The first controller to start makes its own NameNode active, even if another one has been forced active.
  const awaited =
    daemon.kind === "zkfc" && active !== null && active.node !== daemon.node
      ? [conditions.controlled(active.member)]
      : [];
  return mergePartialRecoveryPlans(
    assessDirectories(daemon, lookUp),
    stateEffect("second-leader", ...listUnreadablePeerWarnings(snapshot, daemon)),
    {
      steps: [{ ...hdfsStartStopStepBuilders.start(daemon, [conditions.runs(daemon.member)]), awaited }],
    },
  );
}

/** Without failover controllers, every NameNode starts as a standby and stays one until it is made active. */
function planService(snapshot: HdfsSnapshot, starts: readonly Step[]): PartialRecoveryPlan {
  const first = snapshot.nameNodes.find(
    ({ member, memberState }) =>
      ["active", "standby", "starting"].includes(memberState.kind) || starts.some((step) => step.starts === member),
  );
  if (first === undefined || starts.length === 0) return {};
  const title = createMessage("platform/step.await-safe-mode");
  const goal = [conditions.serves()];
  const isManual =
    !hasSingleNameNode(snapshot) &&
    listUsableControllers(snapshot).length === 0 &&
    isAutoFailoverEnabled(snapshot) !== true &&
    listActiveNameNodes(snapshot).length === 0;
  if (!isManual) return { steps: [buildWaitStep(title, first.node, goal, safeModeMs)], goal };
  const wait = buildWaitStep(title, first.node, [conditions.safeModeOff(first.member)], safeModeMs);
  // A Kerberos ticket cannot be tested before a NameNode runs.
  if (first.memberConfig.settings.kerberos)
    return { steps: [wait], warnings: [createWarning("platform/warning.make-active", ["clients-refused now"])] };
  const operation = buildActivateNameNodeOperation(first);
  const activate: Step = {
    ...operation,
    preconditions: [],
    awaited: operation.preconditions,
    changes: true,
    undo: { kind: "none", reason: createMessage("hdfs/no-undo.started", { member: first.member }), isReversible: true },
  };
  return { steps: [wait, activate], goal };
}
