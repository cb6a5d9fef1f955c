import { createStopClusterAction, putLast } from "../../shared/plans/stop-cluster";
import { countMajority } from "../../shared/quorum/voter-start";
import { type StartStage, createStartClusterAction } from "../../shared/start/cold-start/start-cluster";
import { readData, searchSafetyFacts } from "./safety";
import { type SearchNode, type SearchSnapshot, isMasterEligible, quorumAdapter } from "../snapshot";
import { conditions, nodeSteps } from "./conditions";
import { buildStartStep } from "./steps";

/** No start waits for its node to join, so that the nodes come up together and the master finds every copy in place. */
const planStart: StartStage<SearchNode>["planStart"] = (node) => ({
  steps: [buildStartStep(node, [conditions.processRuns(node.member)])],
  goal: [conditions.joined(node.member)],
});

export const startCluster = createStartClusterAction<SearchSnapshot, SearchNode>({
  ...searchSafetyFacts,
  engine: "elasticsearch",
  answers: ["elasticsearch/NoMaster", "elasticsearch/NodeStopped"],
  listMembers: ({ nodes }) => nodes,
  listStages: (snapshot, lookUp) => {
    const eligible = snapshot.nodes.filter(isMasterEligible);
    const others = snapshot.nodes.filter((node) => !isMasterEligible(node));
    return [
      {
        members: eligible,
        rule: { kind: "quorum", quorumSize: quorumAdapter.quorum(snapshot) ?? countMajority(eligible.length) },
        isFormed: snapshot.master !== null,
        readData: (node) => readData(node, lookUp),
        planStart,
        // The accounts are stored in an index, so the masters may refuse every login until the data nodes have joined.
        gate: others.length === 0 ? [conditions.hasMaster()] : [],
      },
      {
        members: others,
        rule: { kind: "any", minimum: 0 },
        planStart,
      },
    ];
  },
});

/** The voters stop first. Without a master, nothing copies the shards of the nodes that stop after them. */
export const stopCluster = createStopClusterAction<SearchSnapshot, SearchNode>({
  engine: "elasticsearch",
  steps: nodeSteps,
  listMembers: ({ nodes, master }) =>
    putLast(
      putLast(nodes, (node) => node === master),
      (node) => !isMasterEligible(node),
    ),
});
