import type { EngineVersionPolicy } from "../../shared/versions";
import { findDaemon, type HdfsSnapshot } from "../snapshot";

export const hdfsVersions: EngineVersionPolicy<HdfsSnapshot> = {
  products: { Hadoop: { reads: ["2.7", "3.4"], recovers: ["2.7", "3.4"] } },
  reported: ({ daemons }) =>
    daemons.flatMap(({ member, kind, answer }) =>
      kind === "zkfc" || answer.kind !== "value" || answer.value.version === null
        ? []
        : [{ member, product: "Hadoop", version: answer.value.version, evidence: answer.evidence.id }],
    ),
  isVersionIndependent: (action, target, snapshot) =>
    action === "hdfs/restart-daemon" &&
    ["stopped", "hung"].includes(findDaemon(snapshot, target)?.memberState.kind ?? ""),
};
