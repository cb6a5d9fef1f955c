import type { RedisLogin } from "../../../remote/probe/probe";
import type { SettingFields, MemberConfig } from "../../api/member";
import { getTlsOptions, tlsSettings } from "../../shared/network/tls";
import { parseServiceControl, type ServiceControl } from "../../shared/control/service-control";
import { findContainer } from "../../shared/control/container";

/** The settings common to all Redis servers and sentinels, filled in by discovery. */
export const redisServerSettings = {
  /** The address used to connect to the server from its own host. */
  host: { kind: "text", default: "127.0.0.1" },
  port: { kind: "number", default: null },
  /** The ACL user name. Empty for the default user. */
  user: { kind: "text", default: "" },
  ...tlsSettings,
  /** The OS user that the server process runs as. */
  account: { kind: "text", default: "redis" },
  /** How the server is started and stopped, for example `systemd:redis-server.service`. Empty if unknown. */
  control: { kind: "text", default: "" },
  /** The path of the server's configuration file on its host. Empty if it has none there. */
  configFile: { kind: "text", default: "" },
  pidFile: { kind: "text", default: "" },
  /**
   * The path of the server's log file. Empty if the server logs to its service manager, such as the systemd journal.
   */
  logFile: { kind: "text", default: "" },
  dataDirectory: { kind: "text", default: "" },
  /** True if /proc is mounted with `hidepid`, in which case the process check runs with sudo. */
  hidesProcesses: { kind: "flag", default: false },
  /** The directory that contains redis-cli. */
  programDirectory: { kind: "text", default: "/usr/bin" },
} as const satisfies SettingFields;

export type RedisServerConfig = Pick<
  MemberConfig<typeof redisServerSettings>,
  "member" | "node" | "settings" | "readsShapes"
>;

export function getRedisLogin({ settings }: RedisServerConfig): RedisLogin {
  const { host, port, user } = settings;
  const tls = getTlsOptions(settings);
  return {
    // Mark a sentinel's login as a separate service, so that it gets its own password. A sentinel's password often
    // differs from that of the Redis data servers.
    ...("kind" in settings && settings.kind === "sentinel" && { service: "Redis Sentinel" }),
    target: { kind: "tcp", host, port },
    user,
    ...(tls !== null && { tls }),
  };
}

/**
 * Returns how to start and stop the server, for example through a systemd unit or a container. Returns null if that is
 * unknown.
 */
export function getRedisServiceControl({ settings }: RedisServerConfig): ServiceControl | null {
  return parseServiceControl(settings.control);
}

/**
 * Returns the port on which the server process listens. For a container, this may differ from the port published on the
 * host.
 */
export function getRedisListenPort(memberConfig: RedisServerConfig): number {
  const { port } = memberConfig.settings;
  return (
    findContainer(getRedisServiceControl(memberConfig))?.ports.find(({ hostPort }) => hostPort === port)?.port ?? port
  );
}
