import { createMessage } from "../../../../contract/i18n/message";
import { mapProbeResultValue, type EnginePreflightConfig } from "../../shared/plans/preflight";
import { findActiveNameNode, isNameNodeAddress, type HdfsSnapshot } from "../snapshot";
import { isAutoFailoverEnabled } from "../model/takeover";

/**
 * How long the active NameNode has been unreachable in the simulated outage. The value must exceed the time that
 * Evenkeel waits for automatic fencing, or a manual takeover would not be allowed yet.
 */
const lastContactMs = 600_000;

export const hdfsPreflight: EnginePreflightConfig<HdfsSnapshot> = {
  routine: ["hdfs/restart-daemon", "hdfs/failover", "hdfs/rolling-restart"],
  roleBlockers: ["hdfs/is-active", "hdfs/controls-active"],
  outages: (simulator) => {
    const { now } = simulator;
    const active = findActiveNameNode(now);
    if (active === null) return [];
    const { member } = active;
    const lost = simulator.disconnect(now.daemons.filter(({ node }) => node === active.node).map((one) => one.member));
    const dataNodes = lost.dataNodes.map((dataNode) => ({
      ...dataNode,
      answer: mapProbeResultValue(dataNode.answer, (response) => ({
        ...response,
        nameNodes: response.nameNodes.map((one) =>
          isNameNodeAddress(active.memberConfig, one.address) ? { ...one, silentMs: lastContactMs } : one,
        ),
      })),
    }));
    // Simulates a free election lock, because the failed NameNode's ZooKeeper session would have expired.
    const controllers = lost.controllers.map((controller) => ({
      ...controller,
      servers: controller.servers.map((server) => ({ ...server, lock: mapProbeResultValue(server.lock, () => "") })),
    }));
    const hostLost = {
      scenario: createMessage("discover/scenario.host-down", { member }),
      snapshot: { ...lost, dataNodes, controllers },
      recoveries: [{ action: "hdfs/take-over" }],
    };
    if (isAutoFailoverEnabled(now) !== false) return [hostLost];
    const scenario = createMessage("discover/scenario.leader-down", { member });
    return [hostLost, { scenario, snapshot: simulator.kill([member]), recoveries: [{ action: "hdfs/make-active" }] }];
  },
};
