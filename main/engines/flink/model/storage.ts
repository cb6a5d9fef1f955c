import { findMountOfPath } from "../../shared/storage/mounts";
import type { FlinkSnapshot } from "./types";

/** `single-host`: the directory is on a local disk that every process of the cluster sees. */
export type StorageKind = "shared" | "local" | "single-host" | "unknown";

/** Determines whether every process of the cluster reaches the same files under a checkpoint's path. */
export function classifyStorage({ members, deployment }: FlinkSnapshot, path: string): StorageKind {
  if (/^[a-z][\w+.-]*:/i.test(path) && !path.startsWith("file:")) return "shared";
  const file = path.replace(/^file:(?:\/\/)?/, "");
  const mounts = members.flatMap(
    ({ mounts: table }) => findMountOfPath(table?.kind === "value" ? table.value : [], file) ?? [],
  );
  if (mounts.length === 0) return "unknown";
  if (mounts.every(({ isRemote }) => isRemote)) return "shared";
  const isOneHost = deployment.on === "standalone" && new Set(members.map(({ node }) => node)).size === 1;
  return isOneHost && new Set(mounts.map(({ origin }) => origin)).size === 1 ? "single-host" : "local";
}
