import type { EngineVersionPolicy } from "../../shared/versions";
import { findEtcdMember, type EtcdSnapshot } from "../snapshot";

/** The supported etcd versions. The minimum is 3.4, which introduced learners and the `/v3/` gateway paths. */
export const etcdVersions: EngineVersionPolicy<EtcdSnapshot> = {
  products: { etcd: { reads: ["3.4", "3.6"], recovers: ["3.4", "3.6"] } },
  reported: ({ members }) =>
    members.flatMap(({ member, status }) =>
      status.kind === "value"
        ? [{ member, product: "etcd", version: status.value.version, evidence: status.evidence.id }]
        : [],
    ),
  isVersionIndependent: (action, target, snapshot) =>
    action === "etcd/restart-member" &&
    ["stopped", "hung"].includes(findEtcdMember(snapshot, target)?.memberState.kind ?? ""),
};
