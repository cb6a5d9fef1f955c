import { createWarning } from "../../../../contract/model/warning";
import { createStopClusterAction, putLast } from "../../shared/plans/stop-cluster";
import { findActiveNameNode, type HdfsDaemon, type HdfsSnapshot } from "../snapshot";
import { checks } from "./conditions";
import { hdfsStartStopStepBuilders } from "./restart";
import { saveNamespace } from "./save-namespace";

/** NameNodes stop before DataNodes, so that none starts to re-replicate, and before the JournalNodes that they write to. */
const stopOrder: readonly HdfsDaemon["kind"][] = ["secondarynamenode", "zkfc", "namenode", "datanode", "journalnode"];

export const stopCluster = createStopClusterAction<HdfsSnapshot, HdfsDaemon>({
  engine: "hdfs",
  steps: hdfsStartStopStepBuilders,
  listMembers: (snapshot) => {
    const activeNode = findActiveNameNode(snapshot)?.node;
    const daemons = putLast(snapshot.daemons, ({ node }) => node === activeNode);
    return stopOrder.flatMap((kind) => daemons.filter((one) => one.kind === kind));
  },
  prepare: (snapshot) => {
    const active = findActiveNameNode(snapshot);
    if (active === null || checks.safeModeOff(snapshot, active) !== null)
      return { warnings: [createWarning("platform/warning.no-checkpoint", [])] };
    const { steps, assumptions } = saveNamespace.plan(snapshot, active.member);
    return { steps, assumptions };
  },
});
