import type { HttpLogin, FourLetterWordCall } from "../../remote/probe/probe";
import type { SettingFields, MemberConfig } from "../api/member";
import { getTlsOptions, tlsSettings } from "../shared/network/tls";

/** The settings of one server, filled in by discovery. */
export const zookeeperSettings = {
  /** The client address and port to connect to from the server's own host. */
  host: { kind: "text", default: "127.0.0.1" },
  port: { kind: "number", default: 2181 },
  ...tlsSettings,
  /** The AdminServer's address and port; the port is 0 if the AdminServer is disabled. */
  adminHost: { kind: "text", default: "127.0.0.1" },
  adminPort: { kind: "number", default: 8080 },
  /** The ID in the server's `myid` file; 0 for a standalone server, and -1 if discovery could not read it. */
  serverId: { kind: "number", default: 0 },
  /** The address that the other servers use to reach this server. */
  quorumAddress: { kind: "text", default: "" },
  /**
   * The configuration file that the server was started with; empty if it was started with a port and a directory
   * instead.
   */
  configFile: { kind: "text", default: "" },
  /** The configuration file as given on the command line, if that is a relative path. */
  configArgument: { kind: "text", default: "" },
  /** Set if HBase's scripts start the server. `configFile` is then hbase-site.xml. */
  isRunByHbase: { kind: "flag", default: false },
  /** `jute.maxbuffer`; 0 if it is unknown. */
  maxBufferBytes: { kind: "number", default: 0 },
  dataDirectory: { kind: "text", default: null },
  dataLogDirectory: { kind: "text", default: "" },
  account: { kind: "text", default: "zookeeper" },
  /** The service manager unit that starts and stops the server, such as `systemd:zookeeper.service`. */
  control: { kind: "text", default: "" },
  logFile: { kind: "text", default: "" },
} as const satisfies SettingFields;

export type ZookeeperMemberConfig = MemberConfig<typeof zookeeperSettings>;

export function buildFourLetterCommand({ settings }: ZookeeperMemberConfig, word: string): FourLetterWordCall {
  const { host, port } = settings;
  const tls = getTlsOptions(settings);
  return {
    kind: "words",
    service: "ZooKeeper",
    target: { kind: "tcp", host, port },
    ...(tls !== null && { tls }),
    word,
  };
}

/** Returns the HTTP connection settings for ZooKeeper's AdminServer, or null if it is disabled. */
export function buildAdminServerLogin({ settings: { adminHost, adminPort } }: ZookeeperMemberConfig): HttpLogin | null {
  if (adminPort === 0) return null;
  return { service: "AdminServer", target: { kind: "tcp", host: adminHost, port: adminPort }, tls: null };
}

/** The `serverId` of a server whose ID could not be read. ZooKeeper uses the same value for an ID that is not set. */
export const unknownServerId = -1;

/** 0 stands for a standalone server, unless discovery found the server under that ID in its own list. */
export function hasServerId(server: {
  readonly serverId: number;
  readonly memberConfig: ZookeeperMemberConfig;
}): boolean {
  return server.serverId > 0 || (server.serverId === 0 && server.memberConfig.settings.quorumAddress !== "");
}
