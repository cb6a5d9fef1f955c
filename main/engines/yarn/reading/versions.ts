import type { EngineVersionPolicy } from "../../shared/versions";
import { findDaemon, type YarnSnapshot } from "../snapshot";

export const yarnSupportedVersions: EngineVersionPolicy<YarnSnapshot> = {
  products: { Hadoop: { reads: ["2.7", "3.4"], recovers: ["2.7", "3.4"] } },
  reported: ({ resourceManagers }) =>
    resourceManagers.flatMap(({ member, info }) =>
      info.kind !== "value" || info.value.version === null
        ? []
        : [{ member, product: "Hadoop", version: info.value.version, evidence: info.evidence.id }],
    ),
  isVersionIndependent: (action, target, snapshot) =>
    action === "yarn/restart-daemon" &&
    ["stopped", "hung"].includes(findDaemon(snapshot, target)?.memberState.kind ?? ""),
};
