import { type Message, createMessage } from "../../../../contract/i18n/message";
import { createWarning } from "../../../../contract/model/warning";
import { checkProcessRead } from "../../shared/health/failed-readings";
import { type RestartDetails, createRestartAction } from "../../shared/plans/restart-action";
import { createRollingRestartAction, planRollingRestartPerMember } from "../../shared/plans/rolling-restart";
import { putLast } from "../../shared/plans/stop-cluster";
import { hasProcess } from "../../shared/quorum/voter-start";
import { buildWaitStep } from "../../shared/start/cold-start/steps";
import { isMounted } from "../model/mounted";
import { allocationSetting, findDecidingLayer, getAllocationMode } from "../reading/cluster-settings";
import { describeShards, listLastCopies, listShardsOn, summarizeShards } from "../model/shards";
import {
  type SearchNode,
  type SearchSnapshot,
  getTier,
  isInCluster,
  isMasterEligible,
  quorumAdapter,
} from "../snapshot";
import { checks, conditions, nodeSteps, nodeTimeoutMs } from "./conditions";
import { buildSettingStep, buildStartStep, findOtherNode, makeTemporary } from "./steps";

/** Replicas that missed many writes copy whole segments. */
const catchUpMs = 2 * 3_600_000;

/** Returns true if the quorum needs the node although every voter is present, as in a cluster of one or two. */
function isIndispensableVoter(snapshot: SearchSnapshot, node: SearchNode): boolean {
  const isComplete = quorumAdapter.inSync(snapshot).length === quorumAdapter.voters(snapshot);
  return isComplete && checks.majorityWithout(snapshot, node) !== null;
}

/** The master takes up to half a minute to drop a node that hangs, so the quorum must not depend on one that may. */
function checkVotersRead(snapshot: SearchSnapshot, node: SearchNode): Message | null {
  const others = quorumAdapter.inSync(snapshot).filter(({ member }) => member !== node.member);
  const unread = snapshot.nodes
    .filter((one) => others.includes(one))
    .flatMap((one) => checkProcessRead("elasticsearch", one) ?? []);
  return others.length - unread.length < (quorumAdapter.quorum(snapshot) ?? 0) ? (unread[0] ?? null) : null;
}

function listRestartBlockers(snapshot: SearchSnapshot, node: SearchNode): readonly (Message | null)[] {
  const { layout } = snapshot;
  // The master of a second cluster may have acknowledged writes, which its restart does not touch.
  if (!isInCluster(node) || snapshot.masters.length > 1) return [];
  if (layout === null || snapshot.settings === null) return [checks.hasMaster(snapshot)];
  const isRecovering = listLastCopies(snapshot, layout, node.id).some(({ copies }) => copies.length > 1);
  return [
    isIndispensableVoter(snapshot, node)
      ? null
      : (checks.majorityWithout(snapshot, node) ?? checkVotersRead(snapshot, node)),
    isRecovering && snapshot.nodes.length > 1 ? checks.hasOtherCopies(snapshot, node) : null,
  ];
}

/** Without this, the cluster would start to copy the node's shards elsewhere after a minute. */
function planAllocationPause(
  snapshot: SearchSnapshot,
  node: SearchNode,
): Pick<RestartDetails, "beforeStop" | "afterStart"> {
  const { layout, settings } = snapshot;
  if (layout === null || settings === null || getTier(node) === "" || getAllocationMode(settings) !== "all") return {};
  const started = conditions.copiesStarted({ allowed: summarizeShards(layout).inactiveCopyCount });
  const wait = buildWaitStep(createMessage("elasticsearch/step.wait-for-copies"), node.node, [started], catchUpMs);
  const via = findOtherNode(snapshot, node);
  if (via === undefined) return { afterStart: [wait] };
  const layer = findDecidingLayer(settings, allocationSetting);
  const before = { layer, setting: allocationSetting, value: settings[layer].get(allocationSetting) ?? "" };
  const [pause, resume] = makeTemporary(
    buildSettingStep(createMessage("elasticsearch/step.pause-allocation"), via, before, "primaries"),
  );
  return { beforeStop: [pause], afterStart: [resume, wait] };
}

function describeRestart(snapshot: SearchSnapshot, node: SearchNode): RestartDetails {
  const { member } = node;
  const { layout, master } = snapshot;
  const willJoin = master !== null && snapshot.masters.length === 1;
  const recovered = [willJoin ? conditions.joined(member) : conditions.runs(member)];
  if (!isInCluster(node) || layout === null || !willJoin) return { safeToStop: [], recovered };
  const lastCopies = listLastCopies(snapshot, layout, node.id);
  const isIndispensable = isIndispensableVoter(snapshot, node);
  return {
    ...planAllocationPause(snapshot, node),
    safeToStop: [
      ...(isIndispensable ? [] : [conditions.majorityWithout(member)]),
      ...(lastCopies.every((one) => isMounted(layout, one)) ? [conditions.hasOtherCopies(member)] : []),
    ],
    recovered,
    warnings: [
      ...(isIndispensable
        ? [createWarning("elasticsearch/warning.no-master", ["clients-refused during-run"], { member })]
        : []),
      ...(node === master && !isIndispensable
        ? [createWarning("elasticsearch/warning.election", ["clients-refused during-run"], { member })]
        : []),
      ...(lastCopies.length > 0
        ? [
            createWarning("elasticsearch/warning.last-copies", ["some-clients-refused during-run"], {
              member,
              ...describeShards(lastCopies),
            }),
          ]
        : []),
    ],
  };
}

export const restartNode = createRestartAction<SearchSnapshot, SearchNode>({
  engine: "elasticsearch",
  action: "elasticsearch/restart-node",
  answers: ["elasticsearch/NodeStopped", "elasticsearch/NodeHung", "elasticsearch/NodeLeft"],
  automatic: { kind: "start", answers: ["elasticsearch/NodeStopped"] },
  verifyWithinMs: nodeTimeoutMs,
  steps: { ...nodeSteps, start: buildStartStep },
  listMembers: ({ nodes }) => nodes,
  // A JVM that is short of heap keeps using CPU, and so never counts as hung. The master drops it all the same.
  isKnownOutOfService: ({ layout }, node) =>
    layout !== null &&
    hasProcess(node) &&
    node.memberState.kind === "silent" &&
    listShardsOn(layout, node.id).length === 0 &&
    [...layout.nodes.values()].every(({ id, name }) => id !== node.id && name !== node.name),
  listMemberBlockers: listRestartBlockers,
  describeRestart,
});

export const rollingRestart = createRollingRestartAction<SearchSnapshot>({
  action: "elasticsearch/rolling-restart",
  verifyWithinMs: nodeTimeoutMs,
  between: { holds: conditions.whole, check: checks.whole },
  blockers: (snapshot) => {
    const { nodes, settings } = snapshot;
    const mode = settings === null ? "all" : getAllocationMode(settings);
    return [
      mode === "all" ? null : createMessage("elasticsearch/enable-first", { mode }),
      ...nodes.flatMap((node) => [checks.hasOtherCopies(snapshot, node), checks.majorityWithout(snapshot, node)]),
    ];
  },
  // In an upgrade, older nodes cannot always join a newer master, so the nodes that can become one come last.
  turns: (snapshot) =>
    planRollingRestartPerMember(
      restartNode,
      snapshot,
      putLast(putLast(snapshot.nodes, isMasterEligible), (node) => node === snapshot.master),
    ),
});
