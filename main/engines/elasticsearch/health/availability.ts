// Rules about the nodes' processes, the master and the voters.
import { createMessage } from "../../../../contract/i18n/message";
import { formatNameList } from "../../../../contract/logic/verdicts";
import type { ConfirmedOrSuspectedProblem } from "../../api/rules";
import { hasReadingFailed } from "../../shared/health/failed-readings";
import { createDisagreementRule, createProbeFailureRule } from "../../shared/health/member-rule";
import { createUnmonitoredMemberRule } from "../../shared/health/unmonitored";
import { listMembersInUnknownState } from "../../shared/process/member-process";
import { explainJustStarted } from "../../shared/process/process-liveness";
import { countMajority } from "../../shared/quorum/voter-start";
import { blockIds } from "../readings/layout";
import { getValue } from "../readings/response";
import {
  type SearchSnapshot,
  explainUnreadCluster,
  getLayoutEvidence,
  isDown,
  isIdDown,
  isInCluster,
  isMasterEligible,
  nameNode,
  quorumAdapter,
} from "../snapshot";
import { type SearchRule, createClusterRule, createNodeRule } from "./common";

function findMissingMaster(snapshot: SearchSnapshot): readonly ConfirmedOrSuspectedProblem[] {
  const { nodes, view } = snapshot;
  // For some seconds after the majority has died, the survivors still name a master.
  const aliveCount = view?.voterIds.filter((id) => !isIdDown(snapshot, id)).length ?? 0;
  const isQuorumDown = aliveCount < (quorumAdapter.quorum(snapshot) ?? 0);
  if (nodes.some(isInCluster) && !isQuorumDown) return [];
  const eligible = nodes.filter(isMasterEligible);
  const unread = listMembersInUnknownState(eligible);
  const unmonitoredCount = view?.voterIds.filter((id) => !snapshot.nodesById.has(id)).length ?? 0;
  const needs = quorumAdapter.quorum(snapshot) ?? countMajority(eligible.length);
  const problem = {
    subject: { kind: "cluster" },
    facts: { needs, running: eligible.filter((one) => one.view.kind === "value").length },
    evidence: nodes.map((one) => one.view.evidence.id),
  } as const;
  if (unread.length + unmonitoredCount < needs) return [problem];
  const members = formatNameList(unread.map(({ member }) => member));
  const code = unread.length > 0 ? "elasticsearch/not-all-seen" : "elasticsearch/voters-not-monitored";
  return [{ ...problem, unconfirmedReason: createMessage(code, { members }) }];
}

const noMaster: SearchRule = {
  code: "elasticsearch/NoMaster",
  find: findMissingMaster,
};

const twoMasters: SearchRule = {
  code: "elasticsearch/TwoMasters",
  find: ({ masters }) => {
    if (masters.length < 2) return [];
    const facts = { members: masters.map(({ member }) => member).join(", ") };
    return [{ subject: { kind: "cluster" }, facts, evidence: masters.map(({ view }) => view.evidence.id) }];
  },
};

/** The master then lists no index at all, so no other rule finds a fault. */
const stateNotRecovered: SearchRule = {
  code: "elasticsearch/StateNotRecovered",
  find: ({ master, view }) =>
    master !== null && view?.blockIds.includes(blockIds.stateNotRecovered) === true
      ? [{ subject: { kind: "cluster" }, facts: { member: master.member }, evidence: [master.view.evidence.id] }]
      : [],
};

const nodeNotRead: SearchRule = {
  code: "elasticsearch/MemberNotRead",
  find: ({ nodes }) =>
    listMembersInUnknownState(nodes).flatMap((node) => {
      const { member, view, liveness, memberState } = node;
      if (!("reason" in memberState)) return [];
      const reason = explainJustStarted(member, liveness, memberState.reason);
      const subject = { kind: "member", member } as const;
      return [{ subject, facts: { member }, evidence: [view.evidence.id], unconfirmedReason: reason }];
    }),
};

const clusterNotRead: SearchRule = {
  code: "elasticsearch/ClusterNotRead",
  find: (snapshot) => {
    const { nodes, layout, settings } = snapshot;
    if (!nodes.some(isInCluster) || (layout !== null && settings !== null)) return [];
    const evidence = [getLayoutEvidence(snapshot)];
    return [{ subject: { kind: "cluster" }, facts: {}, evidence, unconfirmedReason: explainUnreadCluster(snapshot) }];
  },
};

const partlyRead = createProbeFailureRule<SearchSnapshot>("elasticsearch/NodePartlyRead", ({ nodes, master }) =>
  nodes.filter(isInCluster).map((node) => {
    const { identity, stats, liveness, health, copies } = node.readings;
    // A recovery's poll leaves out the checkpoints.
    const isCopiesDue = copies.kind !== "not-there" || copies.reason.code !== "probe/asked-seldom";
    const ofMaster = node === master ? [health, ...(isCopiesDue ? [copies] : [])] : [];
    return { member: node.member, readings: [identity, stats, ...ofMaster, ...[liveness].filter(hasReadingFailed)] };
  }),
);

/** With fewer than three master-eligible nodes the server keeps a single voter, whatever else is running. */
const tooFewVoters = createClusterRule("elasticsearch/TooFewVoters", ({ nodes }, snapshot) => {
  const { view, master } = snapshot;
  if (view === null || view.voterIds.length > 2 || view.exclusions.length > 0 || nodes.size < 2) return null;
  const voters = view.voterIds.map((id) => nameNode(snapshot, id)).join(", ");
  return { facts: { voters }, evidence: master?.view.evidence.id };
});

const votersExcluded = createClusterRule("elasticsearch/VotersExcluded", (_layout, { view, master }) => {
  if (view === null || view.exclusions.length === 0) return null;
  const members = view.exclusions.map(({ id, name }) => (name === "_absent_" ? id : name)).join(", ");
  const level = view.voterIds.length < 3 ? "degraded" : "watch";
  return { facts: { members, count: view.voterIds.length }, level, evidence: master?.view.evidence.id };
});

export const availabilityRules: readonly SearchRule[] = [
  noMaster,
  twoMasters,
  stateNotRecovered,
  createNodeRule("elasticsearch/NodeStopped", ({ memberState }) =>
    memberState.kind === "stopped" ? { of: "liveness" } : null,
  ),
  createNodeRule("elasticsearch/NodeHung", ({ memberState }) =>
    memberState.kind === "hung" ? { facts: { pid: memberState.pid }, of: "liveness" } : null,
  ),
  createNodeRule("elasticsearch/KeepsRestarting", (one) => (one.keepsRestarting ? { of: "liveness" } : null)),
  createNodeRule("elasticsearch/NodeOutsideCluster", (node, { nodes }) =>
    node.memberState.kind === "outside" && nodes.some(isInCluster) ? { of: "view" } : null,
  ),
  createNodeRule("elasticsearch/NodeLeft", (node, { layout }) => {
    if (layout === null || isDown(node) || node.view.kind === "value" || node.id === "") return null;
    const isListed = [...layout.nodes.values()].some(({ id, name }) => id === node.id || name === node.name);
    return isListed ? null : { of: "view" };
  }),
  nodeNotRead,
  clusterNotRead,
  partlyRead,
  tooFewVoters,
  votersExcluded,
  createDisagreementRule<SearchSnapshot>("elasticsearch/VersionsDiffer", ({ nodes }) =>
    nodes.flatMap(({ member, identity }) => {
      const says = getValue(identity)?.version;
      return says === undefined ? [] : [{ member, says, evidence: identity.evidence.id }];
    }),
  ),
  createUnmonitoredMemberRule<SearchSnapshot>((snapshot) =>
    [...(snapshot.layout?.nodes.values() ?? [])]
      .filter(({ id, name }) => !snapshot.nodesById.has(id) && !snapshot.nodes.some((one) => one.name === name))
      .map(({ name, transportAddress }) => ({
        name,
        address: transportAddress,
        evidence: [getLayoutEvidence(snapshot)],
      })),
  ),
];
