import { createStopClusterAction, putLast } from "../../shared/plans/stop-cluster";
import { findLeader, type EnsembleSnapshot, type ZookeeperServer } from "../snapshot";
import { zookeeperServerStepBuilders } from "./steps";

export const stopCluster = createStopClusterAction<EnsembleSnapshot, ZookeeperServer>({
  engine: "zookeeper",
  steps: zookeeperServerStepBuilders,
  listMembers: (snapshot) => putLast(snapshot.servers, ({ member }) => member === findLeader(snapshot)?.member),
});
