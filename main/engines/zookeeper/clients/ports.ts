import type { ClientEndpoint } from "../../api/clients";
import type { EnsembleSnapshot } from "../snapshot";

/** A server logs a warning for a connection that closes without a request. */
export function listClientPorts({ servers }: EnsembleSnapshot): readonly ClientEndpoint[] {
  return servers
    .filter(({ memberState: { kind } }) => kind === "leader" || kind === "follower" || kind === "observer")
    .map(({ member, node, memberConfig: { settings } }) => ({
      member,
      node,
      host: settings.quorumAddress,
      port: settings.port,
      setting: "clientPortAddress",
      isForMembers: false,
      isTestLogged: true,
    }));
}
