import type { ClientEndpoint } from "../../../api/clients";
import type { SentinelSnapshot } from "../snapshot";

/** Clients ask a sentinel for the master. The data servers' ports come with the client routing. */
export function listSentinelPorts({ sentinels }: SentinelSnapshot): readonly ClientEndpoint[] {
  return sentinels
    .filter(({ master }) => master.kind === "value")
    .map(({ member, node, memberConfig: { settings } }) => {
      const { host, port, tls } = settings;
      return { member, node, host, port, setting: "bind", isForMembers: false, isTestLogged: tls };
    });
}
