import { sentence, type Sentence } from "../../../../contract/i18n/message";
import type { RecoveryAction } from "../../engine";
import { isControllerConfirmed, usesZooKeeper, type KafkaSnapshot } from "../snapshot";

/** The other recoveries depend on KRaft's requests, throttles or storage format. */
const supported = [
  "restart-server",
  "end-hung-server",
  "rolling-restart",
  "rolling-restart-by-rack",
  "elect-preferred",
].map((name) => `kafka/${name}`);

/** Why the partitions of a cluster with ZooKeeper may not be current. Null with KRaft. */
export function checkZooKeeperController(now: KafkaSnapshot): Sentence | null {
  if (!usesZooKeeper(now) || isControllerConfirmed(now)) return null;
  return sentence(now.zooKeeperOutage === null ? "kafka/controller-unconfirmed" : "kafka/zookeeper-first");
}

export function limitInZooKeeperMode(recovery: RecoveryAction<KafkaSnapshot>): RecoveryAction<KafkaSnapshot> {
  const findBlocker = (now: KafkaSnapshot): Sentence | null => {
    if (!usesZooKeeper(now)) return null;
    if (!supported.includes(recovery.action)) return sentence("kafka/zookeeper-mode");
    // With all brokers down there is no controller. A broker can still be started if ZooKeeper serves; stopping one is checked separately.
    const isZooKeeperUp = now.servers.some(({ zooKeepers }) => zooKeepers.some(({ state }) => state === "serving"));
    return recovery.action === "kafka/restart-server" && isZooKeeperUp ? null : checkZooKeeperController(now);
  };
  return {
    ...recovery,
    objections: (now) => {
      const blocker = findBlocker(now);
      return blocker === null ? recovery.objections(now) : [blocker];
    },
  };
}
