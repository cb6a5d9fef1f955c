import type { SlowLogEntry } from "../../probe/parse/redis-lists";
import type { Probe } from "../../probe/probe";
import {
  createRedisCommandProbe,
  createMinReplicasProbe,
  createRdbSettingsProbe,
  createCommonRedisProbes,
  createSlowLogProbe,
  type RdbSaveSettings,
  type CommonRedisProbes,
} from "../shared/redis-server/server";
import type { SentinelMemberConfig } from "./settings";
import {
  parseQuorumCheck,
  parseSentinelMaster,
  parseSentinelReplicas,
  parseSentinelPeers,
  type CkquorumResult,
  type SentinelMasterEntry,
  type SentinelReplicaEntry,
  type SentinelPeerEntry,
} from "./parsers";

/**
 * The probes of a Sentinel deployment's members. Data servers and sentinels need different probes, so each member has
 * only those for its type.
 */
export interface RedisSentinelProbes extends CommonRedisProbes, Readonly<Record<string, Probe<unknown>>> {
  readonly slowCalls?: Probe<readonly SlowLogEntry[]>;
  readonly replicasNeeded?: Probe<number>;
  readonly saving?: Probe<RdbSaveSettings>;
  readonly master?: Probe<SentinelMasterEntry>;
  readonly replicas?: Probe<readonly SentinelReplicaEntry[]>;
  readonly sentinels?: Probe<readonly SentinelPeerEntry[]>;
  readonly quorum?: Probe<CkquorumResult>;
}

export function createSentinelProbes(memberConfig: SentinelMemberConfig): RedisSentinelProbes {
  const both = createCommonRedisProbes(memberConfig);
  const { kind, masterName } = memberConfig.settings;
  if (kind !== "sentinel")
    return {
      ...both,
      slowCalls: createSlowLogProbe(memberConfig),
      replicasNeeded: createMinReplicasProbe(memberConfig),
      saving: createRdbSettingsProbe(memberConfig),
    };
  return {
    ...both,
    master: createRedisCommandProbe(memberConfig, ["SENTINEL", "MASTER", masterName], parseSentinelMaster),
    replicas: createRedisCommandProbe(memberConfig, ["SENTINEL", "REPLICAS", masterName], parseSentinelReplicas),
    sentinels: createRedisCommandProbe(memberConfig, ["SENTINEL", "SENTINELS", masterName], parseSentinelPeers),
    quorum: createRedisCommandProbe(memberConfig, ["SENTINEL", "CKQUORUM", masterName], parseQuorumCheck),
  };
}
