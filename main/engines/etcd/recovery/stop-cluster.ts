import { createStopClusterAction, putLast } from "../../shared/plans/stop-cluster";
import { findEtcdLeader, type EtcdMember, type EtcdSnapshot } from "../snapshot";
import { etcdStartStopStepBuilders } from "./steps";

export const stopCluster = createStopClusterAction<EtcdSnapshot, EtcdMember>({
  engine: "etcd",
  steps: etcdStartStopStepBuilders,
  listMembers: (snapshot) => putLast(snapshot.members, ({ member }) => member === findEtcdLeader(snapshot)?.member),
});
