import type { ClientEndpoint } from "../../api/clients";
import { parseAddress } from "../../shared/hadoop/configuration";
import type { HdfsSnapshot } from "../snapshot";

/** The DataNodes' ports come with their advertised addresses. */
export function listNameNodePorts({ nameNodes }: HdfsSnapshot): readonly ClientEndpoint[] {
  return nameNodes
    .filter(({ memberState }) => ["active", "standby", "observer"].includes(memberState.kind))
    .map(({ member, node, memberState, memberConfig: { settings } }) => ({
      member,
      node,
      ...parseAddress(settings.name, settings.port),
      setting: "dfs.namenode.rpc-bind-host",
      isForMembers: false,
      isSole: memberState.kind === "active",
    }));
}
