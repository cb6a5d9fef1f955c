import type { FailureImpact } from "../../../contract/model/tolerance";
import { assessQuorumFailureImpact } from "../shared/quorum/voting";
import { etcdQuorumAdapter, type EtcdSnapshot } from "./snapshot";

export function assessEtcdFailureImpact(snapshot: EtcdSnapshot, ended: ReadonlySet<string>): readonly FailureImpact[] {
  return assessQuorumFailureImpact("etcd", etcdQuorumAdapter, snapshot, ended);
}
