import type { SlowCall } from "../../probe/parse/redis-lists";
import type { Probe } from "../../probe/probe";
import {
  callProbe,
  replicasNeededProbe,
  savingProbe,
  serverProbes,
  slowCallsProbe,
  type Saving,
  type ServerProbes,
} from "../shared/redis-server/server";
import type { RedisSentinelSite } from "./settings";
import {
  parseQuorumCheck,
  parseWatchedMaster,
  parseWatchedReplicas,
  parseWatchedSentinels,
  type QuorumCheck,
  type WatchedMaster,
  type WatchedReplica,
  type WatchedSentinel,
} from "./watched";

/** Data servers and sentinels have different probes. A probe that does not apply to a member is absent. */
export interface RedisSentinelProbes extends ServerProbes, Readonly<Record<string, Probe<unknown>>> {
  readonly slowCalls?: Probe<readonly SlowCall[]>;
  readonly replicasNeeded?: Probe<number>;
  readonly saving?: Probe<Saving>;
  readonly master?: Probe<WatchedMaster>;
  readonly replicas?: Probe<readonly WatchedReplica[]>;
  readonly sentinels?: Probe<readonly WatchedSentinel[]>;
  readonly quorum?: Probe<QuorumCheck>;
}

export function redisSentinelProbes(site: RedisSentinelSite): RedisSentinelProbes {
  const both = serverProbes(site);
  const { kind, masterName } = site.settings;
  if (kind !== "sentinel")
    return {
      ...both,
      slowCalls: slowCallsProbe(site),
      replicasNeeded: replicasNeededProbe(site),
      saving: savingProbe(site),
    };
  return {
    ...both,
    master: callProbe(site, ["SENTINEL", "MASTER", masterName], parseWatchedMaster),
    replicas: callProbe(site, ["SENTINEL", "REPLICAS", masterName], parseWatchedReplicas),
    sentinels: callProbe(site, ["SENTINEL", "SENTINELS", masterName], parseWatchedSentinels),
    quorum: callProbe(site, ["SENTINEL", "CKQUORUM", masterName], parseQuorumCheck),
  };
}
