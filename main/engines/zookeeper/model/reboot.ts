import type { RebootInspection } from "../../api/reboot";
import type { PlanLookup } from "../../api/recovery";
import { inspectListeners } from "../../shared/prediction/listeners";
import { readSettings } from "../recovery/safety/configuration";
import type { EnsembleSnapshot } from "../snapshot";

export function inspectZookeeperReboot(
  { servers }: EnsembleSnapshot,
  member: string,
  lookUp: PlanLookup,
): RebootInspection {
  const server = servers.find((one) => one.member === member);
  if (server === undefined) return {};
  const { settings } = readSettings(server, lookUp);
  const setting = "clientPortAddress";
  const saved = [{ setting, host: settings.get(setting) ?? "", port: Number(settings.get("clientPort")) }];
  return { remarks: inspectListeners(server, saved, lookUp) };
}
