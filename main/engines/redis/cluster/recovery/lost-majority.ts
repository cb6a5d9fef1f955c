import { createWarning } from "../../../../../contract/model/warning";
import { mergePartialRecoveryPlans } from "../../../api/plan-parts";
import { createContinueAction } from "../../../shared/start/cold-start/lost-majority";
import { countMajority } from "../../../shared/quorum/voter-start";
import { enforceSafetyRules } from "../../../shared/safety/enforce";
import { clusterSafety } from "./safety";
import { findClusterNode, findNodeById, getNodeName, type ClusterNode, type ClusterSnapshot } from "../snapshot";
import { conditions } from "./conditions";
import { clusterTakeoverAction } from "./failover";

/** Takes over every shard whose master is lost. The higher epoch demotes a master that returns. */
export const continueWithoutLost = createContinueAction<ClusterSnapshot, ClusterNode>({
  engine: "redis-cluster",
  answers: ["redis-cluster/ClusterDown"],
  describeQuorum: (snapshot) => ({
    voters: snapshot.shards.flatMap(({ master }) => findNodeById(snapshot, master.id) ?? []),
    neededCount: countMajority(snapshot.shards.length),
    isServing: snapshot.nodes.some(({ state }) => state.kind === "value" && state.value.isOk),
  }),
  listSuccessors: (snapshot) => {
    const able = enforceSafetyRules(clusterSafety, clusterTakeoverAction)
      .targets(snapshot)
      .flatMap(({ target, blockers }) => (blockers.length === 0 ? (findClusterNode(snapshot, target) ?? []) : []));
    return snapshot.shards.flatMap(({ master }) => able.find(({ own }) => own?.masterId === master.id) ?? []);
  },
  listDataDirectories: ({ memberConfig }) => [memberConfig.settings.dataDirectory],
  outage: () => conditions.noMajority(),
  planContinuation: (snapshot, successors, lookUp) => {
    const members = snapshot.shards
      .filter(
        ({ master }) =>
          findNodeById(snapshot, master.id)?.memberState.kind !== "serving" &&
          successors.every(({ own }) => own?.masterId !== master.id),
      )
      .map(({ master }) => getNodeName(snapshot, master))
      .join(", ");
    return mergePartialRecoveryPlans(
      {
        blockers: clusterTakeoverAction.blockers(snapshot),
        warnings:
          members === ""
            ? []
            : [createWarning("redis-cluster/warning.no-successor-left", ["some-clients-refused now"], { members })],
      },
      ...successors.map(({ member }, at) => {
        const plan = clusterTakeoverAction.plan(snapshot, member, undefined, lookUp);
        // An earlier takeover may restore the majority, which then elects this replica by itself.
        const preconditions = [conditions.masterSilent(member), conditions.mostAdvanced(member)];
        return at === 0
          ? plan
          : {
              ...plan,
              steps: plan.steps.map((step) => ({
                ...step,
                independentPart: member,
                ...(step.promotes === member && {
                  preconditions,
                  effect: { ...step.effect, isSkippedIfDone: true as const },
                }),
              })),
            };
      }),
    );
  },
});
