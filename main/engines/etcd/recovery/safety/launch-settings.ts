import type { PlanLookup } from "../../../api/recovery";
import { parseFilteredYaml } from "../../../shared/config-files/yaml";
import { buildYamlFilter } from "../../../shared/config-files/yaml-filter";
import { findLaunchOptions } from "../../../shared/start/server-files/launch-options";
import { filterFile, locateOnHost, type FilteredFile } from "../../../shared/start/server-files/read";
import type { EtcdMember } from "../../snapshot";

export const certificateSettings = ["cert-file", "key-file", "trusted-ca-file"];
export const urlSettings = [
  "listen-client-urls",
  "listen-peer-urls",
  "advertise-client-urls",
  "initial-advertise-peer-urls",
];
export const integerSettings = [
  "heartbeat-interval",
  "election-timeout",
  "quota-backend-bytes",
  "snapshot-count",
  "max-request-bytes",
];
const plainSettings = ["data-dir", "wal-dir", ...urlSettings, ...integerSettings, ...certificateSettings];
const flags = ["config-file", ...plainSettings, ...certificateSettings.map((name) => `peer-${name}`)].join("|");
const variables = `${flags}|force-new-cluster`.toUpperCase().replaceAll("-", "_");
const valuePattern = `("[^"]*"|'[^']*'|[^ "';]*)`;
const optionPattern = new RegExp(
  `(^|[ "'=,])(ETCD_(${variables})=${valuePattern}|--?(${flags})[= ]${valuePattern}|--?force-new-cluster(=${valuePattern})?)`,
);
const fileFilter = buildYamlFilter("file", {
  values: [...plainSettings, "force-new-cluster"],
  sections: ["client-transport-security", "peer-transport-security"],
});

export type LaunchSettings =
  | { readonly kind: "unread"; readonly file?: FilteredFile }
  | { readonly kind: "invalid"; readonly path: string }
  /** `get` takes a flag's name, and returns null for a setting that is absent or that refers to a variable. */
  | { readonly kind: "read"; readonly get: (name: string) => string | null };

/** Reads the settings of a member's next start. A configuration file replaces all arguments and variables. */
export function readLaunchSettings(member: EtcdMember, lookUp: PlanLookup): LaunchSettings {
  const found = findLaunchOptions(member, lookUp, { pattern: optionPattern });
  if (found === null) return { kind: "unread" };
  const options = new Map(found.map(parseOption));
  const path = options.get("config-file");
  if (!path)
    return member.memberConfig.settings.configuredBy === "file"
      ? { kind: "unread" }
      : { kind: "read", get: (name) => options.get(name) ?? null };
  const file = filterFile(member, lookUp, locateOnHost(member, path), fileFilter);
  if (file.kind !== "read") return { kind: "unread", file };
  const yaml = parseFilteredYaml("file", file.text);
  if (!yaml.isValid) return { kind: "invalid", path };
  return {
    kind: "read",
    get: (name) =>
      name.startsWith("peer-")
        ? yaml.text("peer-transport-security", name.slice("peer-".length))
        : (yaml.text(name) ?? yaml.text("client-transport-security", name)),
  };
}

/** Parses `ETCD_DATA_DIR="/srv/etcd"`, ` --data-dir /srv/etcd` or ` --force-new-cluster`. */
function parseOption(text: string): readonly [string, string | null] {
  const [, name = "", quoted = "true"] = /(?:ETCD_|--?)([\w-]+)(?:[= ](.*))?$/.exec(text.trim()) ?? [];
  const value = quoted.replaceAll(/^["']|["']$/g, "");
  return [name.toLowerCase().replaceAll("_", "-"), /^$|[$%`\\]/.test(value) ? null : value];
}

/** Returns the WAL directory as discovery found it, and the WAL and data directories of the next start. */
export function findWalDirectories(
  { memberConfig }: EtcdMember,
  settings: LaunchSettings,
): Readonly<Record<"saved" | "configured" | "dataDirectory", string>> {
  const { dataDirectory, walDirectory } = memberConfig.settings;
  const choose = (name: string, saved: string): string => {
    const path = settings.kind === "read" ? settings.get(name) : null;
    // systemd shows arguments without their quotes, which cuts a path at its first space.
    return path?.startsWith("/") === true && !saved.startsWith(`${path} `) ? path : saved;
  };
  const locate = (wal: string, data: string): string => wal || (data && `${data}/member/wal`);
  return {
    dataDirectory: choose("data-dir", dataDirectory),
    saved: locate(walDirectory, dataDirectory),
    configured: locate(choose("wal-dir", walDirectory), choose("data-dir", dataDirectory)),
  };
}
