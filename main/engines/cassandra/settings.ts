import type { CqlCall, JmxCall } from "../../remote/probe/probe";
import type { SettingFields, MemberConfig } from "../api/member";
import { toHostReachableAddress } from "../shared/control/container";
import { parseServiceControl } from "../shared/control/service-control";
import { getTlsOptions, tlsSettings } from "../shared/network/tls";

/** The settings of one Cassandra node, filled in by discovery. */
export const cassandraSettings = {
  /** The address on which the node accepts clients, as seen from its own host. */
  host: { kind: "text", default: "127.0.0.1" },
  port: { kind: "number", default: 9042 },
  ...tlsSettings,
  user: { kind: "text", default: "" },
  /** The `address:port` at which other nodes reach this node. Identifies the node while it is not responding. */
  address: { kind: "text", default: "" },
  /** The JMX port on the node's loopback interface. */
  jmxPort: { kind: "number", default: 7199 },
  /** The JMX role. Empty if JMX requires no login. */
  jmxUser: { kind: "text", default: "" },
  configFile: { kind: "text", default: "" },
  dataDirectory: { kind: "text", default: "" },
  /** The value of `cassandra.storagedir`: the default parent of the data, commit log, hints and cache directories. */
  storageDirectory: { kind: "text", default: "" },
  hintsDirectory: { kind: "text", default: "/var/lib/cassandra/hints" },
  logDirectory: { kind: "text", default: "/var/log/cassandra" },
  account: { kind: "text", default: "cassandra" },
  /** How the node is started and stopped, such as `systemd:cassandra.service`. */
  control: { kind: "text", default: "" },
  /** The path of nodetool, which recoveries use to drain and repair. Empty if nodetool was not found. */
  nodetool: { kind: "text", default: "" },
} as const satisfies SettingFields;

export type CassandraMemberConfig = MemberConfig<typeof cassandraSettings>;

export type CqlQuery = string | Pick<CqlCall, "statement" | "fallbackStatement">;

export function buildCqlRequest({ settings }: Pick<CassandraMemberConfig, "settings">, query: CqlQuery): CqlCall {
  const { host, port, user } = settings;
  const tls = getTlsOptions(settings);
  return {
    kind: "cql",
    login: { target: { kind: "tcp", host, port }, user, ...(tls !== null && { tls }) },
    ...(typeof query === "string" ? { statement: query } : query),
  };
}

export function buildJmxRequest({ settings }: CassandraMemberConfig, beans: JmxCall["beans"]): JmxCall {
  const { control, jmxPort, jmxUser } = settings;
  const address = toHostReachableAddress(parseServiceControl(control), "127.0.0.1", jmxPort);
  return {
    kind: "jmx",
    service: "Cassandra JMX",
    target: { kind: "tcp", ...address },
    ...(jmxUser !== "" && { user: jmxUser }),
    beans,
  };
}

/** Returns the node's internode port. Cassandra 3.11 reports no ports, because all its nodes use the same one. */
export function getStoragePort({ settings }: Pick<CassandraMemberConfig, "settings">): number {
  return Number(/:(\d+)$/.exec(settings.address)?.[1] ?? 7000);
}
