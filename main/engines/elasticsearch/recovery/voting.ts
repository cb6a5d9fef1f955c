// The recoveries that change who may vote.
import { createMessage } from "../../../../contract/i18n/message";
import { createWarning } from "../../../../contract/model/warning";
import type { CommandWithConditions, RecoveryAction } from "../../api/recovery";
import { defineMemberAction } from "../../shared/plans/member-action";
import { type SearchNode, type SearchSnapshot, isMasterEligible } from "../snapshot";
import { checkOutsidersRead, checks, conditions } from "./conditions";
import { buildCall, buildRequest, makeTemporary } from "./steps";

const exclusionsPath = "/_cluster/voting_config_exclusions";
/** The default of `cluster.max_voting_config_exclusions`. */
const maxExclusions = 10;

/** By default, the request would wait until the excluded nodes have left the cluster. */
function buildClearRequest(via: SearchNode): CommandWithConditions {
  const call = buildCall(via, "DELETE", `${exclusionsPath}?wait_for_removal=false`);
  return buildRequest(createMessage("elasticsearch/step.clear-exclusions"), via, call, [conditions.allMayVote()]);
}

/** Lists every other node that could become the master. One that is not monitored may, unless the cluster lists its roles. */
function listRivalIds({ layout, nodesById }: SearchSnapshot, successor: SearchNode): readonly string[] {
  return [...(layout?.nodes.values() ?? [])]
    .filter(({ id, roles }) => isMasterEligible({ roles: roles ?? nodesById.get(id)?.roles ?? ["master"] }))
    .flatMap(({ id }) => (id === successor.id ? [] : id))
    .sort();
}

/** The server has no request that names a successor. A master that is excluded from voting hands over to a node that is not. */
export const moveMaster = defineMemberAction<SearchSnapshot, SearchNode>({
  action: "elasticsearch/move-master",
  traits: ["switchover"],
  baseEffect: "interruption",
  answers: [],
  verifyWithinMs: 60_000,
  blockers: (snapshot) => [checks.hasMaster(snapshot) ?? checkOutsidersRead(snapshot) ?? checks.allMayVote(snapshot)],
  listMembers: ({ nodes, master }) => nodes.filter((node) => isMasterEligible(node) && node !== master),
  listMemberBlockers: (snapshot, node) => [
    listRivalIds(snapshot, node).length > maxExclusions
      ? createMessage("elasticsearch/too-many-eligible", { count: maxExclusions })
      : null,
  ],
  describeTarget: ({ master }, { member }) => ({ promotes: member, replacedLeader: master?.member }),
  plan: (snapshot, successor) => {
    const { member } = successor;
    const { master, view, layout } = snapshot;
    const leads = conditions.leads(member);
    const before = [conditions.leads(master?.member ?? ""), conditions.joined(member), conditions.allMayVote()];
    const call = buildCall(
      successor,
      "POST",
      `${exclusionsPath}?node_ids=${listRivalIds(snapshot, successor).join(",")}`,
    );
    const [exclude, clear] = makeTemporary({
      ...buildRequest(createMessage("elasticsearch/step.exclude-others", { member }), successor, call, [leads]),
      preconditions: before,
      promotes: member,
      changes: true,
      undo: { kind: "by", ...buildClearRequest(successor) },
    });
    const presentCount = view?.voterIds.filter((id) => layout?.nodes.has(id)).length ?? 1;
    return {
      steps: [exclude, clear],
      warnings: [createWarning("elasticsearch/warning.single-voter", ["clients-refused on-failure"], { member })],
      assumptions: before,
      // The server keeps an odd number of voters.
      goal: [leads, conditions.allMayVote(), conditions.hasVoters({ count: presentCount - ((presentCount + 1) % 2) })],
    };
  },
});

export const clearVotingExclusions: RecoveryAction<SearchSnapshot> = {
  action: "elasticsearch/clear-voting-exclusions",
  baseEffect: "change",
  answers: ["elasticsearch/VotersExcluded"],
  verifyWithinMs: 60_000,
  blockers: () => [],
  targets: ({ master, view }) =>
    master !== null && view?.exclusions.length !== 0 ? [{ target: "all", blockers: [] }] : [],
  plan: ({ master }) => {
    const undo = {
      kind: "none",
      reason: createMessage("elasticsearch/no-undo.exclusions"),
      isReversible: true,
    } as const;
    return {
      steps: master === null ? [] : [{ ...buildClearRequest(master), changes: true, undo }],
      warnings: [createWarning("elasticsearch/warning.exclusions-needed", [])],
      assumptions: [],
      goal: [conditions.allMayVote()],
    };
  },
};
