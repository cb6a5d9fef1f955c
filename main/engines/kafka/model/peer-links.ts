import type { ReplicationConnection } from "../../api/member";
import { isLoopback } from "../../shared/network/loopback";
import { listLinksToLeader } from "../../shared/network/peer-links";
import { listControllers, type KafkaSnapshot } from "../snapshot";

/** While no controller is seen to lead, any unreachable one may, so the remaining servers test each of their hosts. */
export function listKafkaPeerLinks(snapshot: KafkaSnapshot): readonly ReplicationConnection[] {
  if (snapshot.quorum !== null) return [];
  const reachable = snapshot.servers.filter(({ reachability }) => reachability.state === "reachable");
  return listControllers(snapshot)
    .filter((controller) => !reachable.includes(controller))
    .flatMap((controller) => {
      const { controllerHost, controllerPort: port } = controller.memberConfig.settings;
      // A listener on all interfaces is saved as loopback. A name that a peer cannot resolve proves nothing.
      const host = isLoopback(controllerHost) ? controller.node : controllerHost;
      return listLinksToLeader(reachable, controller, { host, port });
    });
}
