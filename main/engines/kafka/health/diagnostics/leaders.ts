// Says why partitions stay with other leaders than their preferred ones.
import type { CheckResult, Inquiry } from "../../../api/investigation";
import { resolveLookups } from "../../../api/lookups";
import { createCause } from "../../../shared/investigate/causes";
import { readLaunchSettings } from "../../recovery/safety/launch-settings";
import { usesZooKeeper, type KafkaSnapshot } from "../../snapshot";

/** Only the active controller's setting counts. */
export async function checkAutomaticRebalance({ snapshot, read }: Inquiry<KafkaSnapshot>): Promise<CheckResult> {
  const { servers, quorum, layout } = snapshot;
  const controller = usesZooKeeper(snapshot) ? layout?.from : servers.find(({ nodeId }) => nodeId === quorum?.leader);
  if (controller === undefined) return {};
  const { values } = await resolveLookups(read, (lookUp) => readLaunchSettings(controller, lookUp));
  if (values.get("auto.leader.rebalance.enable")?.toLowerCase() !== "false") return {};
  return { causes: [createCause("kafka/cause.rebalance-off", { member: controller.member })] };
}
