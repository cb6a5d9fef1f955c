// Reads the few properties of Hive's site files that Evenkeel needs. The rest stays on the host, because it holds passwords.
import {
  equalsIgnoreCase,
  formatAddress,
  parseAddress,
  splitCommaList,
  type HadoopConfiguration,
} from "../../shared/hadoop/configuration";
import { buildSiteXmlFilterScript } from "../../shared/hadoop/site-filter";
import type { DaemonKind } from "../settings";

export const siteFilterScript = buildSiteXmlFilterScript([
  "fs.defaultFS",
  "fs.default.name",
  "javax.jdo.option.ConnectionURL",
  "*metastore.uris",
  "*metastore.port",
  "*metastore.thrift.*",
  "*metastore.sasl.enabled",
  "*metastore.authentication",
  "*metastore.server.thrift.transport.mode",
  "*metastore.use.SSL",
  "hive.server2.authentication",
  "hive.server2.graceful.stop.timeout",
  "hive.server2.transport.mode",
  "hive.server2.use.SSL",
  "hive.server2.thrift.port",
  "hive.server2.thrift.http.port",
  "hive.server2.thrift.bind.host",
  "hive.server2.webui.port",
  "hive.server2.webui.use.ssl",
  "hive.server2.support.dynamic.service.discovery",
  "hive.server2.active.passive.ha.enable",
  "hive.server2.zookeeper.namespace",
  "hive.zookeeper.quorum",
  "hive.zookeeper.client.port",
]);

export type Setting = HadoopConfiguration["setting"];

const unitsMs = [
  [/^(s|sec.*|)$/, 1_000],
  [/^(ms|msec.*)$/, 1],
  [/^(m|min.*)$/, 60_000],
  [/^(h|hour.*)$/, 3_600_000],
  [/^(d|day.*)$/, 86_400_000],
] as const;

/** Parses `1800`, `90s` or `2 hours`. Returns null if the setting is absent or not understood. */
export function readStopWaitMs(setting: Setting): number | null {
  const [, count, unit = ""] = /^(\d+)\s*(\w*)$/.exec(setting("hive.server2.graceful.stop.timeout") ?? "") ?? [];
  const unitMs = unitsMs.find(([pattern]) => pattern.test(unit.toLowerCase()))?.[1];
  return count === undefined || unitMs === undefined ? null : Number(count) * unitMs;
}

/** In the order in which they are loaded, so that a later one overrides an earlier one. */
export function listSiteFiles(kind: DaemonKind): readonly string[] {
  return [
    "hive-site.xml",
    "hivemetastore-site.xml",
    kind === "metastore" ? "metastore-site.xml" : "hiveserver2-site.xml",
  ];
}

/** Since Hive 3, the metastore's settings also have names without `hive.`, and those take precedence. */
function readMetastoreSetting(setting: Setting, name: string): string | null {
  return setting(`metastore.${name}`) ?? setting(`hive.metastore.${name}`);
}

export function listMetastoreAddresses(setting: Setting): readonly string[] {
  const uris = setting("metastore.thrift.uris") ?? setting("hive.metastore.uris") ?? "";
  return splitCommaList(uris).map((uri) => formatAddress(parseAddress(uri.replace(/^\w+:\/\/|\/$/g, ""), 9083)));
}

/** Leaves out a login before the host, and the parameters, which may hold a password. */
export function readDatabase(setting: Setting): string {
  const url = setting("javax.jdo.option.ConnectionURL") ?? "jdbc:derby:metastore_db";
  return url
    .replace(/^jdbc:/, "")
    .replace(/[?;].*/s, "")
    .replace(/(?<=\/\/|thin:)[^@]*@/, "");
}

export function readMetastoreEndpoint(setting: Setting) {
  const isOn = (name: string): boolean => equalsIgnoreCase(readMetastoreSetting(setting, name), "true");
  const authentication = readMetastoreSetting(setting, "authentication") ?? "NOSASL";
  const transports = [
    [isOn("sasl.enabled") || equalsIgnoreCase(authentication, "kerberos"), "Kerberos"],
    [!/^(?:nosasl|none)$/i.test(authentication), authentication.toUpperCase()],
    [equalsIgnoreCase(readMetastoreSetting(setting, "server.thrift.transport.mode"), "http"), "HTTP"],
    [isOn("thrift.compact.protocol.enabled"), "TCompactProtocol"],
    [isOn("thrift.framed.transport.enabled"), "framed"],
  ] as const;
  return {
    bindHost: readMetastoreSetting(setting, "thrift.bind.host") ?? "",
    port: Number(setting("metastore.thrift.port") ?? setting("hive.metastore.port") ?? 9083),
    transport: transports.find(([applies]) => applies)?.[1] ?? "plain",
    tls: isOn("use.SSL"),
    httpPort: 0,
    httpTls: false,
  };
}

export function readServerEndpoint(setting: Setting): ReturnType<typeof readMetastoreEndpoint> {
  const read = (name: string): string | null => setting(`hive.server2.${name}`);
  const authentication = read("authentication")?.toUpperCase() ?? "NONE";
  const isHttp = equalsIgnoreCase(read("transport.mode"), "http");
  const transports: Readonly<Record<string, string>> = { NONE: "sasl", NOSASL: "plain", KERBEROS: "Kerberos" };
  return {
    bindHost: read("thrift.bind.host") ?? "",
    port: Number(isHttp ? (read("thrift.http.port") ?? 10_001) : (read("thrift.port") ?? 10_000)),
    transport: isHttp ? "HTTP" : (transports[authentication] ?? authentication),
    tls: equalsIgnoreCase(read("use.SSL"), "true"),
    httpPort: Math.max(0, Number(read("webui.port") ?? 10_002)),
    httpTls: equalsIgnoreCase(read("webui.use.ssl"), "true"),
  };
}

/** An active server and its passive ones register in another way, which is not read. */
export function readRegistry(setting: Setting): { readonly zooKeepers: string; readonly namespace: string } {
  const isOn = (name: string): boolean => equalsIgnoreCase(setting(`hive.server2.${name}`), "true");
  const registers = isOn("support.dynamic.service.discovery") && !isOn("active.passive.ha.enable");
  const port = Number(setting("hive.zookeeper.client.port") ?? 2181);
  const servers = registers ? splitCommaList(setting("hive.zookeeper.quorum") ?? "") : [];
  return {
    zooKeepers: servers.map((server) => formatAddress(parseAddress(server, port))).join(","),
    namespace: setting("hive.server2.zookeeper.namespace") ?? "hiveserver2",
  };
}
