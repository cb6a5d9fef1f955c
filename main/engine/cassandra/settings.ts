import type { CqlCall } from "../../probe/probe";
import type { SettingFields, MemberConfig } from "../api/member";
import { getTlsOptions, tlsSettings } from "../shared/tls";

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

export function buildCqlRequest({ settings }: Pick<CassandraMemberConfig, "settings">, statement: string): CqlCall {
  const { host, port, user } = settings;
  const tls = getTlsOptions(settings);
  return { kind: "cql", login: { target: { kind: "tcp", host, port }, user, ...(tls !== null && { tls }) }, statement };
}
