import { parseRedisInfoFields, type RedisInfo } from "../../../remote/probe/parse/redis-info";
import { parseStringReply } from "../../../remote/probe/parse/redis-reply";
import type { Probe, Reading } from "../../../remote/probe/probe";
import { getTlsOptions, type TlsSettings } from "../network/tls";
import type { MemberClientRoutingStatus, ServerInstanceIdAndRole } from "./routing";
import type { RoutingSettings } from "./settings";

function parseIdentity(text: string): ServerInstanceIdAndRole {
  const fields = parseRedisInfoFields(parseStringReply("the server at the client address", text));
  return { instanceId: fields.text("run_id"), acceptsWrites: fields.text("role") === "master" };
}

export function createRedisIdentityProbe(
  settings: RoutingSettings & TlsSettings & { readonly user: string },
  target: { readonly host: string; readonly port: number },
): Probe<ServerInstanceIdAndRole> {
  const login = {
    target: { kind: "tcp", ...target },
    user: settings.clientUser || settings.user,
    tls: getTlsOptions({ ...settings, tls: settings.clientTls, serverName: "" }),
  } as const;
  return { ask: { kind: "redis", login, command: ["INFO"], endsSession: true }, parse: parseIdentity };
}

export function getRedisServerIdentity(info: Reading<RedisInfo>): MemberClientRoutingStatus["server"] {
  if (info.kind !== "value") return null;
  return { instanceId: info.value.runId, isLeader: info.value.replication?.role === "master" };
}
