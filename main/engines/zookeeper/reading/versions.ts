import type { EngineVersionPolicy } from "../../shared/versions";
import { findServer, type EnsembleSnapshot } from "../snapshot";

export const zookeeperSupportedVersions: EngineVersionPolicy<EnsembleSnapshot> = {
  products: { ZooKeeper: { reads: ["3.4", "3.9"], recovers: ["3.4", "3.9"] } },
  reported: ({ servers }) =>
    servers.flatMap(({ member, srvr, measured }) => {
      const reading = srvr.kind === "value" ? srvr : measured;
      return reading.kind === "value" && reading.value.version !== ""
        ? [{ member, product: "ZooKeeper", version: reading.value.version, evidence: reading.evidence.id }]
        : [];
    }),
  // Allows restarting a stopped, hung or leaderless server without checking that its ZooKeeper version is supported.
  // Such a server does not report its version, and stopping and starting the process works on any version.
  isVersionIndependent: (action, target, snapshot) =>
    action === "zookeeper/restart-server" &&
    ["stopped", "hung", "waiting"].includes(findServer(snapshot, target)?.memberState.kind ?? ""),
};
