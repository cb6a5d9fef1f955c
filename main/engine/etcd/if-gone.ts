import type { IfGone } from "../../../contract/model/tolerance";
import { votingIfGone } from "../shared/voting";
import { etcdVoting, type EtcdSnapshot } from "./snapshot";

export function etcdIfGone(snapshot: EtcdSnapshot, ended: ReadonlySet<string>): readonly IfGone[] {
  return votingIfGone("etcd", etcdVoting, snapshot, ended);
}
