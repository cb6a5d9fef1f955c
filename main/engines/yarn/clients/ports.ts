import type { ClientEndpoint } from "../../api/clients";
import { parseAddress } from "../../shared/hadoop/configuration";
import type { YarnSnapshot } from "../snapshot";

const defaultPorts = { admin: 8033, client: 8032 };

/** A standby takes no clients. Where the RPC ports have been changed, only the port of the REST API is known. */
export function listResourceManagerPorts({ resourceManagers }: YarnSnapshot): readonly ClientEndpoint[] {
  return resourceManagers
    .filter(({ memberState }) => memberState.kind === "active")
    .map(({ member, node, memberConfig: { settings } }) => {
      const hasDefaultPorts = settings.port === defaultPorts.admin;
      return {
        member,
        node,
        host: parseAddress(settings.name, 0).host,
        port: hasDefaultPorts ? defaultPorts.client : settings.httpPort,
        setting: "yarn.resourcemanager.bind-host",
        isForMembers: false,
        isSole: hasDefaultPorts,
      };
    });
}
