// The server that start-hbase.sh runs has no zoo.cfg. It derives its settings from hbase-site.xml, and writes `myid` at each start.
import {
  parseAddress,
  parseHadoopConfiguration,
  splitCommaList,
  type HadoopConfiguration,
} from "../../shared/hadoop/configuration";
import { buildSiteXmlFilterScript } from "../../shared/hadoop/site-filter";

export const hbaseMainClass = "org.apache.hadoop.hbase.zookeeper.HQuorumPeer";

export const propertyPrefix = "hbase.zookeeper.property.";

/** The others stay on the host, because they can hold key store passwords. */
const propertyPatterns = [
  "data*Dir",
  "*lientPort*",
  "admin.*",
  "*Time",
  "*Timeout",
  "*Limit",
  "*Count",
  "*Cnxns",
  "autopurge.*",
  "forceSync",
];

export const hbaseSiteFilter = buildSiteXmlFilterScript([
  "hbase.tmp.dir",
  "hbase.zookeeper.quorum",
  "hbase.zookeeper.peerport",
  "hbase.zookeeper.leaderport",
  ...propertyPatterns.map((pattern) => propertyPrefix + pattern),
]);

/** As in hbase-default.xml. */
const defaultsXml = Object.entries({
  "hbase.tmp.dir": "${java.io.tmpdir}/hbase-${user.name}",
  [`${propertyPrefix}dataDir`]: "${hbase.tmp.dir}/zookeeper",
  [`${propertyPrefix}clientPort`]: "2181",
  [`${propertyPrefix}initLimit`]: "10",
  [`${propertyPrefix}syncLimit`]: "5",
})
  .map(([name, value]) => `<property name="${name}" value="${value}"/>`)
  .join("\n");

/**
 * Returns the settings under their names in zoo.cfg. A path stays unexpanded if it needs a system property that is not given.
 * ```
 * <property><name>hbase.zookeeper.quorum</name><value>hb1,hb2:2181,hb3</value></property>
 * <property><name>hbase.zookeeper.property.dataDir</name><value>/var/lib/hbase/zookeeper</value></property>
 * ```
 */
export function parseHbaseSite(
  text: string,
  properties: ReadonlyMap<string, string> = new Map(),
): ReadonlyMap<string, string> {
  const site = parseHadoopConfiguration(`${defaultsXml}\n${text}`, { properties });
  const own = site.names
    .filter((name) => name.startsWith(propertyPrefix))
    .map((name) => [name.slice(propertyPrefix.length), site.setting(name) ?? ""] as const);
  return new Map([...own, ...listServers(site)]);
}

/** The IDs are the places in the list, from 0. A single server runs standalone. */
function listServers({ setting }: HadoopConfiguration): readonly (readonly [string, string])[] {
  const hosts = splitCommaList(setting("hbase.zookeeper.quorum") ?? "").map((one) => parseAddress(one, 0).host);
  if (hosts.length < 2) return [];
  const ports = `${setting("hbase.zookeeper.peerport") ?? 2888}:${setting("hbase.zookeeper.leaderport") ?? 3888}`;
  return hosts.map((host, id) => [`server.${id}`, `${host}:${ports}`]);
}

export function formatSettingLines(settings: ReadonlyMap<string, string>): string {
  return [...settings].map(([name, value]) => `${name}=${value}\n`).join("");
}
