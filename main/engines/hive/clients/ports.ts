import type { ClientEndpoint } from "../../api/clients";
import type { HiveSnapshot } from "../snapshot";

/** Thrift servers log a connection that ends before its first request. */
export function listHivePorts({ daemons }: HiveSnapshot): readonly ClientEndpoint[] {
  return daemons
    .filter(({ memberState }) => memberState.kind === "running" || memberState.kind === "active")
    .map(({ member, node, kind, memberConfig: { settings } }) => ({
      member,
      node,
      host: settings.host,
      port: settings.port,
      setting: kind === "metastore" ? "metastore.thrift.bind.host" : "hive.server2.thrift.bind.host",
      isForMembers: false,
      isTestLogged: true,
    }));
}
