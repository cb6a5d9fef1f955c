import type { HbaseCall, HttpCall, HttpLogin } from "../../remote/probe/probe";
import type { MemberDependencies } from "../api/parts/platform";
import type { MemberConfig, SettingFields } from "../api/member";
import { buildSpnegoOption } from "../shared/hadoop/account";
import { getTlsOptions, tlsSettings } from "../shared/network/tls";
import type { ProcessMatcher } from "../shared/process/process-liveness";

export const mainClasses = {
  master: "org.apache.hadoop.hbase.master.HMaster",
  regionserver: "org.apache.hadoop.hbase.regionserver.HRegionServer",
} as const;

export type DaemonKind = keyof typeof mainClasses;

export const serviceNames = { master: "Master", regionserver: "RegionServer" } as const;

/** The settings of one member, filled in by discovery. Lists are separated by commas. */
export const hbaseSettings = {
  kind: { kind: "text", default: null },
  /** The RPC server and the web server, as seen from the member's host. */
  host: { kind: "text", default: "127.0.0.1" },
  port: { kind: "number", default: null },
  httpHost: { kind: "text", default: "127.0.0.1" },
  httpPort: { kind: "number", default: null },
  ...tlsSettings,
  /** The `host,port` pairs under which the Master may list this server, separated by spaces. */
  serverNames: { kind: "text", default: "" },
  zooKeepers: { kind: "text", default: "" },
  parentZnode: { kind: "text", default: "/hbase" },
  rootDirectory: { kind: "text", default: "" },
  sessionTimeoutMs: { kind: "number", default: 90_000 },
  catalogScanMs: { kind: "number", default: 300_000 },
  blockingStoreFiles: { kind: "number", default: 16 },
  kerberos: { kind: "flag", default: false },
  keytab: { kind: "text", default: "" },
  configurationDirectory: { kind: "text", default: "" },
  account: { kind: "text", default: "hbase" },
  control: { kind: "text", default: "" },
  logFile: { kind: "text", default: "" },
} as const satisfies SettingFields;

export type HbaseMemberConfig = MemberConfig<typeof hbaseSettings>;
type Addressed = Pick<HbaseMemberConfig, "settings">;

export function getDaemonKind({ settings }: Addressed): DaemonKind {
  return settings.kind === "master" ? "master" : "regionserver";
}

export function buildWebLogin(memberConfig: Addressed): HttpLogin {
  const { settings } = memberConfig;
  return {
    service: serviceNames[getDaemonKind(memberConfig)],
    target: { kind: "tcp", host: settings.httpHost, port: settings.httpPort },
    tls: getTlsOptions(settings),
    ...buildSpnegoOption(settings),
  };
}

/** Asks only for the beans that match `name`, because those of the regions and tables run to megabytes. */
export function buildBeanCall(memberConfig: Addressed, name: string): HttpCall {
  const path = `/jmx?qry=Hadoop:service=HBase,name=${name}`;
  return { kind: "http", login: buildWebLogin(memberConfig), method: "GET", path };
}

/** Calls as the server's own account, which HBase treats as a superuser. */
export function buildRpcCall(
  memberConfig: Addressed,
  method: HbaseCall["method"],
  params?: HbaseCall["params"],
): HbaseCall {
  const { host, port, account } = memberConfig.settings;
  const service = serviceNames[getDaemonKind(memberConfig)];
  const login = { service, target: { kind: "tcp", host, port }, user: account } as const;
  return { kind: "hbase", login, method, ...(params && { params }) };
}

/** After a Master's exit, hbase-daemon.sh runs `hbase master clear`. */
export function buildProcessMatcher(memberConfig: Addressed): ProcessMatcher {
  const mainClass = mainClasses[getDaemonKind(memberConfig)];
  return { name: "java", words: [mainClass], toolEnding: `${mainClass}clear`, control: memberConfig.settings.control };
}

export function getSiteFile({ settings }: Addressed): string {
  return `${settings.configurationDirectory}/hbase-site.xml`;
}

/** A root directory without a scheme is on Hadoop's default file system, which is taken to be the HDFS on the same hosts. */
export function listHbaseDependencies({ settings: { zooKeepers, rootDirectory } }: Addressed): MemberDependencies {
  const hdfs = /^hdfs:(?:\/\/([^/]*))?|^\//.exec(rootDirectory);
  return { zookeeper: zooKeepers, ...(hdfs !== null && { hdfs: hdfs[1] ?? "" }) };
}
