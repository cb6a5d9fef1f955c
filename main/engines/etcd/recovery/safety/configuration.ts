import { createMessage } from "../../../../../contract/i18n/message";
import { mergePartialRecoveryPlans, type PartialRecoveryPlan } from "../../../api/plan-parts";
import type { PlanLookup } from "../../../api/recovery";
import {
  assessUnreadConfiguration,
  refuseInvalidSettings,
  requireDataInPlace,
  requireFiles,
} from "../../../shared/start/server-files/configuration";
import { hasEntry, listDirectory, locateOnHost } from "../../../shared/start/server-files/read";
import type { EtcdMember, EtcdSnapshot } from "../../snapshot";
import {
  certificateSettings,
  findWalDirectories,
  integerSettings,
  readLaunchSettings,
  urlSettings,
} from "./launch-settings";

export function inspectEtcdConfiguration(
  target: EtcdMember,
  lookUp: PlanLookup,
  { listed, members }: EtcdSnapshot,
): PartialRecoveryPlan {
  const { member } = target;
  const settings = readLaunchSettings(target, lookUp);
  if (settings.kind === "unread") return assessUnreadConfiguration(target, settings.file);
  if (settings.kind === "invalid")
    return { blockers: [createMessage("safety/start.file-invalid", { member, path: settings.path })] };
  const { get } = settings;
  const { saved, configured } = findWalDirectories(target, settings);
  const dropsPeers = /^(1|t|true|yes|on)$/i.test(get("force-new-cluster") ?? "") && (listed ?? members).length > 1;
  const listCertificates = (urls: string, prefix: string): readonly (string | null)[] =>
    get(urls)?.includes("https:") === true ? certificateSettings.map((name) => get(`${prefix}${name}`)) : [];
  return mergePartialRecoveryPlans(
    { blockers: dropsPeers ? [createMessage("etcd/forces-new-cluster", { member })] : [] },
    refuseInvalidSettings(target, listInvalidSettings(get)),
    requireDataInPlace(target, "data-dir / wal-dir", { configured: [configured], saved: [saved] }, (path) =>
      hasEntry(listDirectory(target, lookUp, locateOnHost(target, path)), /\.wal$/),
    ),
    requireFiles(target, lookUp, [
      ...listCertificates("listen-client-urls", ""),
      ...listCertificates("listen-peer-urls", "peer-"),
    ]),
  );
}

function listInvalidSettings(get: (name: string) => string | null): readonly string[] {
  const isInvalidUrl = (url: string): boolean => !/^$|^unixs?:|^https?:\/\/[^/]*:\d+$/i.test(url.trim());
  // etcd requires five heartbeats per election timeout.
  const isTimeoutShort =
    Number(get("election-timeout") ?? Number.NaN) < 5 * Number(get("heartbeat-interval") ?? Number.NaN);
  return [
    ...urlSettings.filter((name) => get(name)?.split(",").some(isInvalidUrl)),
    ...integerSettings.filter((name) => Number.isNaN(Number(get(name)?.replaceAll("_", "") ?? 0))),
    ...(isTimeoutShort ? ["election-timeout"] : []),
  ];
}
