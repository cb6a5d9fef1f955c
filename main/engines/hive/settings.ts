import type { HiveCall, HttpLogin } from "../../remote/probe/probe";
import type { MemberDependencies } from "../api/parts/platform";
import type { MemberConfig, SettingFields } from "../api/member";
import { buildSpnegoOption } from "../shared/hadoop/account";
import { getTlsOptions, tlsSettings } from "../shared/network/tls";
import type { ProcessMatcher } from "../shared/process/process-liveness";

export const mainClasses = {
  metastore: "org.apache.hadoop.hive.metastore.HiveMetaStore",
  hiveserver2: "org.apache.hive.service.server.HiveServer2",
} as const;

export type DaemonKind = keyof typeof mainClasses;

export const serviceNames = { metastore: "Metastore", hiveserver2: "HiveServer2" } as const;

/** The settings of one member, filled in by discovery. Lists are separated by commas. */
export const hiveSettings = {
  kind: { kind: "text", default: null },
  host: { kind: "text", default: "127.0.0.1" },
  port: { kind: "number", default: null },
  /** `plain`, `framed` or `sasl`. Anything else names what keeps Evenkeel from sending requests, such as `Kerberos`. */
  transport: { kind: "text", default: "plain" },
  user: { kind: "text", default: "hive" },
  ...tlsSettings,
  /** 0 if the daemon has no web server. */
  httpPort: { kind: "number", default: 0 },
  httpTls: { kind: "flag", default: false },
  /** The names under which the other daemons may know this one's host. */
  hostNames: { kind: "text", default: "" },
  /** Empty for a metastore, and for a HiveServer2 that has one built in. */
  metastores: { kind: "text", default: "" },
  /** The JDBC URL without its parameters, such as `mysql://db1:3306/hive`. Empty if the daemon does not connect itself. */
  database: { kind: "text", default: "" },
  fileSystem: { kind: "text", default: "" },
  /** Empty unless a HiveServer2 registers itself. */
  zooKeepers: { kind: "text", default: "" },
  namespace: { kind: "text", default: "hiveserver2" },
  /** From Hive 4 on, a HiveServer2 that receives SIGTERM takes no new work, and waits this long for its queries. */
  stopWaitMs: { kind: "number", default: 1_800_000 },
  kerberos: { kind: "flag", default: false },
  keytab: { kind: "text", default: "" },
  configFile: { kind: "text", default: "" },
  account: { kind: "text", default: "hive" },
  control: { kind: "text", default: "" },
  logFile: { kind: "text", default: "" },
  dismissedFindings: { kind: "text", default: "" },
} as const satisfies SettingFields;

export type HiveMemberConfig = MemberConfig<typeof hiveSettings>;
export type Addressed = Pick<HiveMemberConfig, "settings">;

export function getDaemonKind({ settings }: Addressed): DaemonKind {
  return settings.kind === "metastore" ? "metastore" : "hiveserver2";
}

/** Returns null if Evenkeel does not speak the daemon's transport. */
export function buildThriftCall(memberConfig: Addressed, request: HiveCall["request"]): HiveCall | null {
  const { host, port, user, transport } = memberConfig.settings;
  if (transport !== "plain" && transport !== "framed" && transport !== "sasl") return null;
  const [service, tls] = [serviceNames[getDaemonKind(memberConfig)], getTlsOptions(memberConfig.settings)];
  return { kind: "hive", login: { service, target: { kind: "tcp", host, port }, user, transport, tls }, request };
}

export function buildWebLogin({ settings }: Addressed): HttpLogin {
  return {
    service: serviceNames.hiveserver2,
    target: { kind: "tcp", host: settings.host, port: settings.httpPort },
    tls: getTlsOptions({ ...settings, tls: settings.httpTls }),
    ...buildSpnegoOption(settings),
  };
}

export function buildProcessMatcher(memberConfig: Addressed): ProcessMatcher {
  return { name: "java", words: [mainClasses[getDaemonKind(memberConfig)]], control: memberConfig.settings.control };
}

const databaseProducts = {
  mysql: { engine: "mysql", port: 3306, protocol: "mysql" },
  mariadb: { engine: "mysql", port: 3306, protocol: "mysql" },
  postgresql: { engine: "postgresql", port: 5432, protocol: undefined },
} as const;

/** Parses `mysql:loadbalance://db1,db2:3307/hive`. Returns null for a database that Evenkeel has no engine for. */
export function findDatabase({ settings }: Addressed) {
  const [, product, addresses] = /^(mysql|mariadb|postgresql)(?::\w+)?:\/\/([^/]+)/.exec(settings.database) ?? [];
  if (product === undefined || addresses === undefined) return null;
  return { ...databaseProducts[product as keyof typeof databaseProducts], addresses };
}

export function listHiveDependencies(memberConfig: Addressed): MemberDependencies {
  const { zooKeepers, fileSystem } = memberConfig.settings;
  const [database, hdfs] = [findDatabase(memberConfig), /^hdfs:\/\/([^/]*)/.exec(fileSystem)];
  return {
    ...(zooKeepers !== "" && { zookeeper: zooKeepers }),
    ...(hdfs !== null && { hdfs: hdfs[1] ?? "" }),
    ...(database !== null && { [database.engine]: database.addresses }),
  };
}
