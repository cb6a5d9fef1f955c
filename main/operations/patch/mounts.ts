// Notices a file system that held a server's data before its stop, and is gone when the server is due to start.
import { createMessage, type Message } from "../../../contract/i18n/message";
import { resolveLookups } from "../../engines/api/lookups";
import {
  buildBootMountsScript,
  listDataMounts,
  parseBootMounts,
  type BootMounts,
} from "../../engines/shared/prediction/boot-mounts";
import { readOnHost } from "../../engines/shared/start/server-files/read";
import { createOnDemandReader } from "../../monitor/activity/server-load";
import type { PatchDeps } from "./deps";
import { describeOwner, type ClusterView } from "./read";
import type { DataMount, StoppedServers } from "./record";

export async function readDataMounts(
  deps: PatchDeps,
  view: ClusterView,
  members: readonly string[],
): Promise<readonly DataMount[]> {
  const mounts: DataMount[] = [];
  for (const member of members) {
    const directories = view.listDataDirectories(member);
    const host = await readMounts(deps, view.cluster.clusterId, member, directories);
    if (host !== null)
      for (const directory of directories)
        mounts.push(...listDataMounts(host, directory).map((point) => ({ member, directory, point })));
  }
  return mounts;
}

/** A host that cannot be read is left to the checks of the start. */
export async function readLostMounts(
  deps: PatchDeps,
  { clusterId, mounts = [] }: StoppedServers,
): Promise<readonly DataMount[]> {
  const lost: DataMount[] = [];
  for (const member of new Set(mounts.map((one) => one.member))) {
    const own = mounts.filter((one) => one.member === member);
    const host = await readMounts(deps, clusterId, member, [...new Set(own.map(({ directory }) => directory))]);
    lost.push(...(host === null ? [] : own.filter((one) => isMountLost(host, one)).slice(0, 1)));
  }
  return lost;
}

/** A directory that now leads to another file system has been moved on purpose, unless that one lay beneath the mount. */
export function isMountLost(host: BootMounts, { directory, point }: DataMount): boolean {
  if (host.mounts.some((one) => one.point === point && one.type !== "autofs")) return false;
  return listDataMounts(host, directory).every((other) => point.startsWith(`${other}/`));
}

export function describeLostMount(node: string, { member, point }: DataMount): Message {
  return createMessage("patch/mount-lost", { member, node, point });
}

async function readMounts(
  deps: PatchDeps,
  clusterId: string,
  member: string,
  directories: readonly string[],
): Promise<BootMounts | null> {
  const polled = deps.monitor.findLastReadings(clusterId)?.find(({ memberConfig }) => memberConfig.member === member);
  if (polled === undefined || directories.length === 0) return null;
  const { memberConfig, reachability } = polled;
  const server = { node: memberConfig.node, reachability, memberConfig: { settings: describeOwner(memberConfig) } };
  const text = await resolveLookups(createOnDemandReader(deps), (lookUp) =>
    readOnHost(server, lookUp, buildBootMountsScript(directories)),
  );
  return typeof text === "string" ? parseBootMounts(text) : null;
}
