import { createMessage, type Message } from "../../../../contract/i18n/message";
import { loadScript } from "../../../remote/ssh/script";
import { mergePartialRecoveryPlans, stateEffect, type PartialRecoveryPlan } from "../../api/plan-parts";
import type { PlanLookup, RecoveryAction, Step } from "../../api/recovery";
import { getDaemonAccount } from "../../shared/hadoop/account";
import { parseAddress } from "../../shared/hadoop/configuration";
import { findPathObstacle } from "../../shared/investigate/check-paths";
import { canJudgeRights, createPathStateProbe } from "../../shared/investigate/path-state";
import { isLocalOnlyAddress } from "../../shared/network/loopback";
import { buildRolesUnchangedConditions, listMemberStopStartBlockers } from "../../shared/process/member-process";
import { warnOfFailedCheck } from "../../shared/safety/failed-check";
import { findMismatchedClusterId } from "../model/offline-data-nodes";
import { lookUpDirectories } from "./safety/directories";
import { listUnmountedBlockers } from "./safety/start";
import {
  findActiveNameNode,
  getActiveNameNodeStatus,
  type DataNode,
  type HdfsSnapshot,
  type NameNode,
} from "../snapshot";
import { conditions } from "./conditions";
import { hdfsStartStopStepBuilders } from "./restart";

const script = loadScript(new URL("./move-blocks-aside.sh", import.meta.url));
const allTarget = "all";

interface ForeignDataNode {
  readonly dataNode: DataNode;
  /** The cluster ID in its directories. */
  readonly stored: string;
}

/**
 * Brings stopped DataNodes into a NameNode that was formatted on purpose. Their blocks are moved into a subdirectory of
 * each data directory, which works for a mount point too and needs no space.
 */
export const adoptDataNodes: RecoveryAction<HdfsSnapshot> = {
  action: "hdfs/adopt-datanodes",
  baseEffect: "possible-loss",
  preparesMembers: true,
  answers: ["hdfs/DataNodeOfOtherCluster"],
  verifyWithinMs: 120_000,

  blockers: (snapshot) => (findActiveNameNode(snapshot) === null ? [createMessage("hdfs/no-one-active")] : []),
  targets: (snapshot) => {
    const each = listForeignDataNodes(snapshot).map(({ dataNode }) => ({
      target: dataNode.member,
      blockers: listMemberStopStartBlockers("hdfs", dataNode),
    }));
    return each.length > 1
      ? [{ target: allTarget, blockers: each.flatMap(({ blockers }) => blockers) }, ...each]
      : each;
  },

  plan: (snapshot, target, _options, lookUp) => {
    const active = findActiveNameNode(snapshot);
    const chosen = listForeignDataNodes(snapshot).filter(({ dataNode }) =>
      [allTarget, dataNode.member].includes(target),
    );
    if (active === null || chosen.length === 0)
      return mergePartialRecoveryPlans({ blockers: [createMessage("recovery/target-unknown", { target })] });
    return mergePartialRecoveryPlans(
      { assumptions: buildRolesUnchangedConditions("hdfs", snapshot.nameNodes) },
      ...chosen.map(({ stored }) => ({ blockers: listSurvivingMetadata(snapshot, stored, lookUp) })),
      ...chosen.map((one) => planAdoption(one, active, lookUp)),
    );
  },
};

export function listForeignDataNodes(snapshot: HdfsSnapshot): readonly ForeignDataNode[] {
  return snapshot.dataNodes.flatMap((dataNode) => {
    const stored = findMismatchedClusterId(snapshot, dataNode);
    return stored === null ? [] : [{ dataNode, stored }];
  });
}

/** If another NameNode still has the old file system, only the active one was formatted, and nothing needs to be given up. */
function listSurvivingMetadata(snapshot: HdfsSnapshot, stored: string, lookUp?: PlanLookup): readonly Message[] {
  if (getActiveNameNodeStatus(snapshot) === null || lookUp === undefined) return [];
  return snapshot.nameNodes
    .filter((one) =>
      lookUpDirectories(one, lookUp)?.some(({ clusterId, hasImage }) => hasImage && clusterId === stored),
    )
    .map(({ member }) => createMessage("hdfs/adopt.metadata-survives", { member, stored }));
}

function planAdoption(foreign: ForeignDataNode, active: NameNode, lookUp?: PlanLookup): PartialRecoveryPlan {
  const { dataNode, stored } = foreign;
  const { member, memberConfig } = dataNode;
  const directories = lookUp && lookUpDirectories(dataNode, lookUp);
  if (directories === null) return { blockers: [createMessage("hdfs/adopt.directories-unread", { member })] };
  const paths = directories?.map(({ path }) => path) ?? memberConfig.settings.dataDirectories.split(",");
  const mixed = directories?.filter(({ clusterId }) => clusterId !== null && clusterId !== stored) ?? [];
  const kept = `kept-${stored.replaceAll(/[^\w.-]/g, "_")}`;
  const step = buildAdoptionStep(foreign, active, paths, kept);
  return mergePartialRecoveryPlans(
    { steps: [step], goal: step.postconditions },
    { blockers: mixed.map(({ path }) => createMessage("hdfs/adopt.mixed", { member, path, stored })) },
    { blockers: listUnmountedBlockers(dataNode, lookUp) },
    lookUp === undefined ? {} : assessWriteAccess(dataNode, paths, lookUp),
    stateEffect("possible-loss", createMessage("hdfs/warning.adopt", { stored, kept })),
  );
}

/** The DataNode formats its directories at the start, so it must be able to write them. */
function assessWriteAccess(dataNode: DataNode, paths: readonly string[], lookUp: PlanLookup): PartialRecoveryPlan {
  const { member, node, memberConfig } = dataNode;
  const owner = { control: memberConfig.settings.control, account: getDaemonAccount(memberConfig.settings) };
  const states = canJudgeRights(owner) ? lookUp(node, createPathStateProbe(owner, paths)) : null;
  if (states?.kind !== "value") return { warnings: warnOfFailedCheck("safety/check.directory-rights", node, states) };
  const server = { member, node, ...owner, files: { directories: [], configuration: [] } };
  const blockers = states.value.flatMap((state) => {
    const obstacle = findPathObstacle(server, state);
    return obstacle === null ? [] : [obstacle.message, ...(obstacle.repair === null ? [] : [obstacle.repair])];
  });
  return { blockers };
}

function buildAdoptionStep(
  { dataNode, stored }: ForeignDataNode,
  active: NameNode,
  paths: readonly string[],
  kept: string,
): Step {
  const { member, node } = dataNode;
  const start = hdfsStartStopStepBuilders.start(dataNode, [conditions.runs(member), conditions.heard(member)]);
  if (start.effect.kind !== "run") return start;
  const { command, prerequisites = [] } = start.effect;
  const { name, port } = active.memberConfig.settings;
  const address = parseAddress(name, port);
  const reachesNameNode = {
    kind: "reaches-any",
    targets: [{ kind: "tcp", ...address }],
    blocker: createMessage("hdfs/adopt.namenode-unreached", { node, address: name }),
  } as const;
  return {
    ...start,
    title: createMessage("hdfs/step.adopt", { member, kept }),
    effect: {
      ...start.effect,
      command: { ...command, argv: ["/bin/sh", "-c", script, "sh", stored, kept, ...paths, "--", ...command.argv] },
      prerequisites: isLocalOnlyAddress(address.host) ? prerequisites : [...prerequisites, reachesNameNode],
    },
    preconditions: [conditions.stopped(member), conditions.active(active.member)],
    undo: { kind: "none", reason: createMessage("hdfs/no-undo.adopted", { member, kept }) },
  };
}
