import type { CqlCall } from "../../probe/probe";
import type { SettingFields, Site } from "../engine";
import { tlsOf, tlsSettings } from "../shared/tls";

/** What is known of one node; discovery fills it in. */
export const cassandraSettings = {
  /** Where it listens for clients, as seen from its own host. */
  host: { kind: "text", default: "127.0.0.1" },
  port: { kind: "number", default: 9042 },
  ...tlsSettings,
  user: { kind: "text", default: "" },
  /** `address:port` at which the other nodes reach it; tells it apart while it does not answer. */
  address: { kind: "text", default: "" },
  /** On its own loopback. */
  jmxPort: { kind: "number", default: 7199 },
  configFile: { kind: "text", default: "" },
  dataDirectory: { kind: "text", default: "" },
  /** Has what its configuration gives no place of its own, such as the commit log. */
  storageDirectory: { kind: "text", default: "" },
  hintsDirectory: { kind: "text", default: "/var/lib/cassandra/hints" },
  logDirectory: { kind: "text", default: "/var/log/cassandra" },
  account: { kind: "text", default: "cassandra" },
  /** What starts and stops it, such as `systemd:cassandra.service`. */
  control: { kind: "text", default: "" },
  /** The program that recoveries drain and repair with; empty where there is none. */
  nodetool: { kind: "text", default: "" },
} as const satisfies SettingFields;

export type CassandraSite = Site<typeof cassandraSettings>;

export function cqlCall({ settings }: Pick<CassandraSite, "settings">, statement: string): CqlCall {
  const { host, port, user } = settings;
  const tls = tlsOf(settings);
  return { kind: "cql", login: { target: { kind: "tcp", host, port }, user, ...(tls !== null && { tls }) }, statement };
}
