import { rateLosses } from "../../contract/logic/host-stop";
import { describeHostStop } from "../../main/operations/readiness/host-stop";

/** Predicts the stop of one host of a cluster that relies on no other. */
export function predictStop(assessment, node: string, isStale = false) {
  const cluster = { clusterId: assessment.clusterId, name: assessment.name, nodes: [] };
  const seen = { cluster, assessment, isStale, dependencies: [], unmonitored: [] };
  const stop = describeHostStop({ observed: new Map(), failoverBlockers: new Map() }, seen, node);
  return { ...stop, level: rateLosses([stop]) };
}
