import type { ClientProgram } from "../../../api/client-program";
import { findClientAddress, listHostTlsFiles, placeClient } from "../../../shared/control/client-program";
import { getRedisLogin, type RedisServerConfig } from "../settings";

export function listRedisCliOptions({ settings }: RedisServerConfig, host: string, port: number): string[] {
  const { user, tls } = settings;
  return [
    ...["-h", host, "-p", String(port)],
    ...(user === "" ? [] : ["--user", user]),
    ...(tls ? ["--tls", ...listHostTlsFiles(settings, ["--cacert", "--cert", "--key"]).flat()] : []),
  ];
}

/** It does not follow a cluster's redirections, so it stays on the server that the heading names. */
export function describeRedisCli(memberConfig: RedisServerConfig): ClientProgram {
  const { settings } = memberConfig;
  const { host, port } = findClientAddress(settings);
  const names = ["redis-cli", "valkey-cli"];
  const target = { kind: "tcp", host: settings.host, port: settings.port } as const;
  const login = { service: getRedisLogin(memberConfig).service ?? "Redis", user: settings.user || "default", target };
  return {
    name: "redis-cli",
    port: settings.port,
    programs: [...names.map((name) => `${settings.programDirectory}/${name}`), ...names],
    args: listRedisCliOptions(memberConfig, host, port),
    ...placeClient(settings.control, ""),
    password: { login, variable: "REDISCLI_AUTH", promptArgs: ["--askpass"] },
  };
}
