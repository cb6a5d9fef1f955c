// Rules about the nodes' processes, the master and the voters.
import { createMessage } from "../../../../contract/i18n/message";
import { formatNameList } from "../../../../contract/logic/verdicts";
import type { FindingCode } from "../../../../contract/model/health";
import type { FindingGroup } from "../../api/findings";
import type { ConfirmedOrSuspectedProblem } from "../../api/rules";
import { serverFindings } from "../../shared/findings";
import { hasReadingFailed } from "../../shared/health/failed-readings";
import { createDisagreementRule, createProbeFailureRule } from "../../shared/health/member-rule";
import { declareUnmonitoredMembers } from "../../shared/health/unmonitored";
import { checkLogs } from "../../shared/investigate/check-logs";
import { listMembersInUnknownState } from "../../shared/process/member-process";
import { explainJustStarted } from "../../shared/process/process-liveness";
import { countMajority } from "../../shared/quorum/voter-start";
import { noMasterChecks, joinChecks } from "./diagnostics/membership";
import { blockIds } from "../reading/layout";
import { getValue } from "../reading/response";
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
import { createClusterRule, createNodeRule } from "./common";
import type { MissingMasterFacts } from "./facts";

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
    facts: { needs, running: eligible.filter((one) => one.view.kind === "value").length } satisfies MissingMasterFacts,
    evidence: nodes.map((one) => one.view.evidence.id),
  } as const;
  if (unread.length + unmonitoredCount < needs) return [problem];
  const members = formatNameList(unread.map(({ member }) => member));
  const code = unread.length > 0 ? "elasticsearch/not-all-seen" : "elasticsearch/voters-not-monitored";
  return [{ ...problem, unconfirmedReason: createMessage(code, { members }) }];
}

const effectsOfLostNode: readonly FindingCode[] = [
  "elasticsearch/ReplicasUnassigned",
  "elasticsearch/ShardsRecovering",
];

export const availabilityFindings = {
  "elasticsearch/NoMaster": {
    level: "critical",
    traits: ["interruption"],
    consequences: ["clients-refused now"],
    explains: ["elasticsearch/NodeStopped", "elasticsearch/NodeHung"],
    checks: noMasterChecks,
    find: findMissingMaster,
  },
  "elasticsearch/TwoMasters": {
    level: "critical",
    kind: "data",
    traits: ["split-brain"],
    consequences: ["data-lost eventually"],
    explains: ["elasticsearch/NodeOutsideCluster"],
    checks: "states-its-cause",
    find: ({ masters }) => {
      if (masters.length < 2) return [];
      const facts = { members: masters.map(({ member }) => member).join(", ") };
      return [{ subject: { kind: "cluster" }, facts, evidence: masters.map(({ view }) => view.evidence.id) }];
    },
  },
  // The master then lists no index at all, so no other rule finds a fault.
  "elasticsearch/StateNotRecovered": {
    level: "critical",
    kind: "data",
    traits: ["interruption"],
    consequences: ["clients-refused now"],
    explains: ["elasticsearch/NodePartlyRead"],
    checks: "states-its-cause",
    find: ({ master, view }) =>
      master !== null && view?.blockIds.includes(blockIds.stateNotRecovered) === true
        ? [{ subject: { kind: "cluster" }, facts: { member: master.member }, evidence: [master.view.evidence.id] }]
        : [],
  },
  "elasticsearch/NodeStopped": {
    level: "degraded",
    kind: "stopped",
    consequences: ["replication-stops now"],
    explains: effectsOfLostNode,
    find: createNodeRule(({ memberState }) => (memberState.kind === "stopped" ? { of: "liveness" } : null)),
  },
  "elasticsearch/NodeHung": {
    level: "degraded",
    kind: "unresponsive",
    consequences: ["replication-stops now"],
    explains: effectsOfLostNode,
    find: createNodeRule(({ memberState }) =>
      memberState.kind === "hung" ? { facts: { pid: memberState.pid }, of: "liveness" } : null,
    ),
  },
  "elasticsearch/KeepsRestarting": {
    level: "degraded",
    kind: "start-failure",
    consequences: ["start-fails now"],
    find: createNodeRule((one) => (one.keepsRestarting ? { of: "liveness" } : null)),
  },
  "elasticsearch/NodeOutsideCluster": {
    level: "degraded",
    traits: ["run-effect"],
    consequences: ["replication-stops now"],
    explains: effectsOfLostNode,
    checks: joinChecks,
    find: createNodeRule((node, { nodes }) =>
      node.memberState.kind === "outside" && nodes.some(isInCluster) ? { of: "view" } : null,
    ),
  },
  "elasticsearch/NodeLeft": {
    level: "degraded",
    traits: ["run-effect"],
    consequences: ["replication-stops now"],
    explains: effectsOfLostNode,
    checks: [checkLogs({ failure: /lang\.OutOfMemoryError|too many open files/i })],
    find: createNodeRule((node, { layout }) => {
      if (layout === null || isDown(node) || node.view.kind === "value" || node.id === "") return null;
      const isListed = [...layout.nodes.values()].some(({ id, name }) => id === node.id || name === node.name);
      return isListed ? null : { of: "view" };
    }),
  },
  "elasticsearch/MemberNotRead": {
    level: "unknown",
    consequences: [],
    find: ({ nodes }) =>
      listMembersInUnknownState(nodes).flatMap((node) => {
        const { member, view, liveness, memberState } = node;
        if (!("reason" in memberState)) return [];
        const reason = explainJustStarted(member, liveness, memberState.reason);
        const subject = { kind: "member", member } as const;
        return [{ subject, facts: { member }, evidence: [view.evidence.id], unconfirmedReason: reason }];
      }),
  },
  "elasticsearch/ClusterNotRead": {
    level: "unknown",
    consequences: [],
    find: (snapshot) => {
      const { nodes, layout, settings } = snapshot;
      if (!nodes.some(isInCluster) || (layout !== null && settings !== null)) return [];
      const evidence = [getLayoutEvidence(snapshot)];
      return [{ subject: { kind: "cluster" }, facts: {}, evidence, unconfirmedReason: explainUnreadCluster(snapshot) }];
    },
  },
  "elasticsearch/NodePartlyRead": {
    level: "unknown",
    consequences: [],
    find: createProbeFailureRule<SearchSnapshot>(({ nodes, master }) =>
      nodes.filter(isInCluster).map((node) => {
        const { identity, stats, liveness, health, copies } = node.readings;
        // A recovery's poll leaves out the checkpoints.
        const isCopiesDue = copies.kind !== "not-there" || copies.reason.code !== "probe/asked-seldom";
        const ofMaster = node === master ? [health, ...(isCopiesDue ? [copies] : [])] : [];
        return {
          member: node.member,
          readings: [identity, stats, ...ofMaster, ...[liveness].filter(hasReadingFailed)],
        };
      }),
    ),
  },
  // With fewer than three master-eligible nodes the server keeps a single voter, whatever else is running.
  "elasticsearch/TooFewVoters": {
    level: "watch",
    consequences: ["clients-refused on-failure"],
    find: createClusterRule(({ nodes }, snapshot) => {
      const { view, master } = snapshot;
      if (view === null || view.voterIds.length > 2 || view.exclusions.length > 0 || nodes.size < 2) return null;
      const voters = view.voterIds.map((id) => nameNode(snapshot, id)).join(", ");
      return { facts: { voters }, evidence: master?.view.evidence.id };
    }),
  },
  "elasticsearch/VotersExcluded": {
    level: "watch",
    traits: ["maintenance-step", "run-effect"],
    consequences: [],
    checks: "states-its-cause",
    find: createClusterRule((_layout, { view, master }) => {
      if (view === null || view.exclusions.length === 0) return null;
      const members = view.exclusions.map(({ id, name }) => (name === "_absent_" ? id : name)).join(", ");
      const level = view.voterIds.length < 3 ? "degraded" : "watch";
      return { facts: { members, count: view.voterIds.length }, level, evidence: master?.view.evidence.id };
    }),
  },
  "elasticsearch/VersionsDiffer": {
    ...serverFindings.VersionsDiffer,
    find: createDisagreementRule<SearchSnapshot>(({ nodes }) =>
      nodes.flatMap(({ member, identity }) => {
        const says = getValue(identity)?.version;
        return says === undefined ? [] : [{ member, says, evidence: identity.evidence.id }];
      }),
    ),
  },
  "discover/MemberNotMonitored": declareUnmonitoredMembers<SearchSnapshot>((snapshot) =>
    [...(snapshot.layout?.nodes.values() ?? [])]
      .filter(({ id, name }) => !snapshot.nodesById.has(id) && !snapshot.nodes.some((one) => one.name === name))
      .map(({ name, transportAddress }) => ({
        name,
        address: transportAddress,
        evidence: [getLayoutEvidence(snapshot)],
      })),
  ),
} satisfies FindingGroup<"elasticsearch", SearchSnapshot>;
