import type { ClientEndpoint } from "../../api/clients";
import { getValue } from "../reading/response";
import type { SearchSnapshot } from "../snapshot";

/** The nodes talk to each other on the transport port, so the cluster stays green while the HTTP port is closed. */
export function listHttpPorts({ nodes }: SearchSnapshot): readonly ClientEndpoint[] {
  return nodes.flatMap(({ member, node, memberConfig, identity, view }) => {
    const host = getValue(identity)?.ip;
    if (host === undefined || view.kind !== "value") return [];
    return { member, node, host, port: memberConfig.settings.port, setting: "http.host", isForMembers: false };
  });
}
