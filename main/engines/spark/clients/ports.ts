import type { ClientEndpoint } from "../../api/clients";
import type { SparkSnapshot } from "../snapshot";

/** Applications are submitted at the RPC port, where a master logs every connection that ends. */
export function listMasterPorts({ masters, leader }: SparkSnapshot): readonly ClientEndpoint[] {
  return masters
    .filter(({ memberState }) => memberState.kind === "active" || memberState.kind === "standby")
    .map(({ member, node, memberConfig: { settings } }) => ({
      member,
      node,
      host: settings.host,
      port: settings.rpcPort,
      setting: "SPARK_MASTER_HOST",
      isForMembers: false,
      isSole: member === leader?.member,
      isTestLogged: true,
    }));
}
