import { createMessage, type Message } from "../../../../contract/i18n/message";
import type { RecoveryAction } from "../../api/recovery";
import { isControllerConfirmedByZooKeeper, usesZooKeeper, type KafkaSnapshot } from "../snapshot";

/** The recoveries that are implemented only for KRaft's transaction requests and storage format. */
const kraftOnlyActions = ["kafka/abort-transaction", "kafka/renew-directories"];

/**
 * Returns an error message if the partition metadata of a ZooKeeper-mode cluster may be stale. Always returns null for
 * a KRaft cluster.
 */
export function checkZooKeeperConfirmsController(now: KafkaSnapshot): Message | null {
  if (!usesZooKeeper(now) || isControllerConfirmedByZooKeeper(now)) return null;
  return createMessage(now.zooKeeperOutage === null ? "kafka/controller-unconfirmed" : "kafka/zookeeper-first");
}

export function addZooKeeperModeBlockers(recovery: RecoveryAction<KafkaSnapshot>): RecoveryAction<KafkaSnapshot> {
  // A platform's start is planned while ZooKeeper is still down, and a stop needs no current metadata.
  if (recovery.ordersStarts || recovery.action === "kafka/stop-cluster") return recovery;
  const findBlocker = (now: KafkaSnapshot): Message | null => {
    if (!usesZooKeeper(now)) return null;
    if (kraftOnlyActions.includes(recovery.action)) return createMessage("kafka/zookeeper-mode");
    // While ZooKeeper is serving, allow restarting a broker even without a confirmed controller, because there is no
    // controller when all brokers are down. A separate check decides whether a running broker is safe to stop.
    const isZooKeeperUp = now.servers.some(({ zooKeepers }) => zooKeepers.some(({ state }) => state === "serving"));
    return recovery.action === "kafka/restart-server" && isZooKeeperUp ? null : checkZooKeeperConfirmsController(now);
  };
  return {
    ...recovery,
    blockers: (now, options) => {
      const blocker = findBlocker(now);
      return blocker === null ? recovery.blockers(now, options) : [blocker];
    },
  };
}
