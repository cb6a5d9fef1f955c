import type { RebootInspection } from "../../api/reboot";
import type { PlanLookup } from "../../api/recovery";
import { inspectListeners, parseListenerUrls } from "../../shared/prediction/listeners";
import { readLaunchSettings } from "../recovery/safety/launch-settings";
import type { KafkaSnapshot } from "../snapshot";

export function inspectKafkaReboot({ servers }: KafkaSnapshot, member: string, lookUp: PlanLookup): RebootInspection {
  const server = servers.find((one) => one.member === member);
  if (server === undefined) return {};
  const saved = parseListenerUrls("listeners", readLaunchSettings(server, lookUp).values.get("listeners"));
  return { remarks: inspectListeners(server, saved, lookUp) };
}
