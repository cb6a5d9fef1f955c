import type { RebootInspection } from "../../api/reboot";
import type { PlanLookup } from "../../api/recovery";
import { inspectListeners, parseListenerUrls } from "../../shared/prediction/listeners";
import { readLaunchSettings } from "../recovery/safety/launch-settings";
import type { EtcdSnapshot } from "../snapshot";

export function inspectEtcdReboot({ members }: EtcdSnapshot, member: string, lookUp: PlanLookup): RebootInspection {
  const server = members.find((one) => one.member === member);
  if (server === undefined) return {};
  const settings = readLaunchSettings(server, lookUp);
  // The start checks report both.
  if (settings.kind === "unread" || settings.kind === "invalid") return {};
  const saved = ["listen-client-urls", "listen-peer-urls"].flatMap((name) =>
    parseListenerUrls(name, settings.get(name)),
  );
  return { remarks: inspectListeners(server, saved, lookUp) };
}
