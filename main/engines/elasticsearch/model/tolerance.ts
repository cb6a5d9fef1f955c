import { createMessage } from "../../../../contract/i18n/message";
import type { FaultTolerance } from "../../../../contract/model/tolerance";
import { limitToleranceToSuccessors } from "../../shared/quorum/election";
import { computeQuorumTolerance } from "../../shared/quorum/voting";
import { listMountingNodes } from "./mounted";
import type { Shard } from "../reading/layout";
import { listMasterGroups } from "../recovery/safety";
import { isServing } from "./shards";
import { type SearchSnapshot, getLayoutEvidence, quorumAdapter } from "../snapshot";
import { buildTolerance } from "../../shared/prediction/tolerance";

export function computeSearchTolerance(snapshot: SearchSnapshot): readonly FaultTolerance[] {
  const evidence = snapshot.nodes.map(({ view }) => view.evidence.id);
  const voters = computeQuorumTolerance("elasticsearch", quorumAdapter, snapshot, evidence);
  return [...limitToleranceToSuccessors(voters, listMasterGroups(snapshot)), ...computeCopyTolerance(snapshot)];
}

/** Counts the hosts that serve the weakest shard. Two nodes on one host can hold both copies of a shard. */
function computeCopyTolerance(snapshot: SearchSnapshot): readonly FaultTolerance[] {
  const { layout, nodesById } = snapshot;
  const object = createMessage("elasticsearch/tolerance.copies");
  const evidence = [getLayoutEvidence(snapshot)];
  if (layout === null) return [buildTolerance(object, { has: null, evidence })];
  const countHosts = (shard: Shard): number => {
    const serving = shard.copies.filter((one) => isServing(snapshot, one));
    const hosts = serving.map(({ nodeId }) => nodesById.get(nodeId ?? "")?.node ?? nodeId);
    return new Set([...hosts, ...listMountingNodes(snapshot, shard).map(({ node }) => node)]).size;
  };
  // A new index has nothing to lose until its primary has started.
  const has = layout.shards
    .filter(({ copies }) => !copies.every(({ waiting }) => waiting?.reason === "INDEX_CREATED"))
    .reduce((fewest, shard) => Math.min(fewest, countHosts(shard)), Infinity);
  return has === Infinity ? [] : [buildTolerance(object, { has, evidence })];
}
