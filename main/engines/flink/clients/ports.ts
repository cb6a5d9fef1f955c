import type { ClientEndpoint } from "../../api/clients";
import type { FlinkSnapshot } from "../snapshot";

/** Jobs go on without the REST API, and a standby passes requests to the leader. */
export function listJobManagerPorts({ members }: FlinkSnapshot): readonly ClientEndpoint[] {
  return members
    .filter(({ kind, memberState }) => kind === "jobmanager" && ["leader", "standby"].includes(memberState.kind))
    .map(({ member, node, memberConfig: { settings } }) => {
      const { host, port } = settings;
      return { member, node, host, port, setting: "rest.bind-address", isForMembers: false };
    });
}
