// Reads the few properties of hbase-site.xml that Evenkeel needs. The rest stays on the host, because it can hold secrets.
import { createMessage } from "../../../../contract/i18n/message";
import { ValueUnavailableError, type Probe } from "../../../remote/probe/probe";
import { quoteShellArgs } from "../../../remote/ssh/quote";
import { mapPathToHost } from "../../shared/control/container";
import { parseServiceControl } from "../../shared/control/service-control";
import {
  equalsIgnoreCase,
  formatAddress,
  parseAddress,
  parseHadoopConfiguration,
  splitCommaList,
  type HadoopConfiguration,
} from "../../shared/hadoop/configuration";
import { buildSiteXmlFilterScript } from "../../shared/hadoop/site-filter";
import { getSiteFile, type DaemonKind, type HbaseMemberConfig } from "../settings";

export const siteFilterScript = buildSiteXmlFilterScript([
  "hbase.cluster.distributed",
  "hbase.rootdir",
  "hbase.zookeeper.quorum",
  "hbase.zookeeper.property.clientPort",
  "zookeeper.znode.parent",
  "zookeeper.session.timeout",
  "hbase.security.authentication",
  "hbase.ssl.enabled",
  "hbase.catalogjanitor.interval",
  "hbase.hstore.blockingStoreFiles",
  "hbase.*.port",
  "hbase.*.hostname",
  "hbase.*.ipc.address",
  "hbase.*.info.bindAddress",
]);

const defaultPorts = { master: [16_000, 16_010], regionserver: [16_020, 16_030] } as const;

export type ClusterSettings = Pick<HbaseMemberConfig["settings"], "zooKeepers" | "parentZnode" | "rootDirectory">;

/** Reads the settings that decide which cluster a daemon joins. */
export function readClusterSettings({ setting }: HadoopConfiguration): ClusterSettings {
  const port = Number(setting("hbase.zookeeper.property.clientPort") ?? 2181);
  const servers = splitCommaList(setting("hbase.zookeeper.quorum") ?? "localhost");
  return {
    zooKeepers: servers.map((server) => formatAddress(parseAddress(server, port))).join(","),
    parentZnode: setting("zookeeper.znode.parent") ?? "/hbase",
    rootDirectory: (setting("hbase.rootdir") ?? "").replace(/\/$/, ""),
  };
}

export function readDaemonSettings({ setting }: HadoopConfiguration, kind: DaemonKind) {
  const readNumber = (name: string, usual: number): number => Number(setting(name) ?? usual) || usual;
  const [port, httpPort] = defaultPorts[kind];
  return {
    port: readNumber(`hbase.${kind}.port`, port),
    httpPort: readNumber(`hbase.${kind}.info.port`, httpPort),
    tls: equalsIgnoreCase(setting("hbase.ssl.enabled"), "true"),
    kerberos: equalsIgnoreCase(setting("hbase.security.authentication"), "kerberos"),
    sessionTimeoutMs: readNumber("zookeeper.session.timeout", 90_000),
    catalogScanMs: readNumber("hbase.catalogjanitor.interval", 300_000),
    blockingStoreFiles: readNumber("hbase.hstore.blockingStoreFiles", 16),
  };
}

/** A backup Master does not touch HDFS, so a wrong root directory would show only when it takes over. */
export function createSiteProbe(memberConfig: HbaseMemberConfig): Probe<ClusterSettings> {
  const path = mapPathToHost(parseServiceControl(memberConfig.settings.control), getSiteFile(memberConfig)) ?? "";
  return {
    ask: { kind: "read", script: `${siteFilterScript}\nhx_read "" ${quoteShellArgs([path])}; echo end` },
    everyMs: 60_000,
    cachesFailure: true,
    isChangedByRecoveries: true,
    parse: (text) => {
      const site = parseHadoopConfiguration(text);
      if (!text.endsWith("end\n") || site.unread.length > 0 || site.names.length === 0)
        throw new ValueUnavailableError(createMessage("probe/not-told"));
      return readClusterSettings(site);
    },
  };
}
