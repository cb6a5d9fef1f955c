import {
  equalsIgnoreCase,
  parseAddress,
  splitCommaList,
  type HadoopAddress,
  type HadoopConfiguration,
} from "./configuration";

export const resourceManagerMainClass = "org.apache.hadoop.yarn.server.resourcemanager.ResourceManager";

/** A ResourceManager listed in the configuration. Its ID is empty if the cluster has only one ResourceManager. */
interface ConfiguredResourceManager {
  readonly id: string;
  readonly web: HadoopAddress;
  readonly admin: HadoopAddress;
  readonly tracker: HadoopAddress;
}

export interface YarnLayout {
  readonly clusterId: string;
  readonly resourceManagers: readonly ConfiguredResourceManager[];
  readonly isSecured: boolean;
}

/**
 * Reads the cluster topology from settings such as:
 * ```
 * yarn.resourcemanager.cluster-id = lab, yarn.resourcemanager.ha.rm-ids = rm1,rm2, yarn.resourcemanager.hostname.rm1 = y1
 * ```
 */
export function parseYarnLayout({ setting }: HadoopConfiguration): YarnLayout {
  const isSecured = equalsIgnoreCase(setting("yarn.http.policy"), "HTTPS_ONLY");
  const isHaEnabled = equalsIgnoreCase(setting("yarn.resourcemanager.ha.enabled"), "true");
  const ids = isHaEnabled ? splitCommaList(setting("yarn.resourcemanager.ha.rm-ids") ?? "") : [""];
  const resourceManagers = ids.map((id): ConfiguredResourceManager => {
    const reported = (name: string): string | null =>
      setting(`yarn.resourcemanager.${name}${id === "" ? "" : `.${id}`}`) ?? setting(`yarn.resourcemanager.${name}`);
    const host = reported("hostname") ?? "0.0.0.0";
    const at = (name: string, port: number): HadoopAddress => parseAddress(reported(name) ?? `${host}:${port}`, port);
    return {
      id,
      web: isSecured ? at("webapp.https.address", 8090) : at("webapp.address", 8088),
      admin: at("admin.address", 8033),
      tracker: at("resource-tracker.address", 8031),
    };
  });
  return { clusterId: setting("yarn.resourcemanager.cluster-id") ?? "", resourceManagers, isSecured };
}

/** Returns the ResourceManager that runs on the host whose configured names are `ownHosts`. */
export function findOwnResourceManager(
  { setting }: HadoopConfiguration,
  { resourceManagers }: YarnLayout,
  ownHosts: readonly string[],
): ConfiguredResourceManager | undefined {
  const id = setting("yarn.resourcemanager.ha.id");
  return (
    resourceManagers.find((one) => (id === null ? ownHosts.includes(one.web.host) : one.id === id)) ??
    resourceManagers[0]
  );
}
