import type { Probe } from "../../../../remote/probe/probe";
import {
  createRedisCommandProbe,
  createCommonRedisProbes,
  type CommonRedisProbes,
  type DataServerProbes,
  createDataServerProbes,
} from "../../server/model/server";
import type { SentinelMemberConfig } from "../settings";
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
import { type SentinelConfig, createSentinelConfigProbe } from "./sentinel-config";

/**
 * The probes of a Sentinel deployment's members. Data servers and sentinels need different probes, so each member has
 * only those for its type.
 */
export interface RedisSentinelProbes
  extends CommonRedisProbes, Partial<DataServerProbes>, Readonly<Record<string, Probe<unknown>>> {
  readonly master?: Probe<SentinelMasterEntry>;
  readonly replicas?: Probe<readonly SentinelReplicaEntry[]>;
  readonly sentinels?: Probe<readonly SentinelPeerEntry[]>;
  readonly quorum?: Probe<CkquorumResult>;
  readonly sentinelConfig?: Probe<SentinelConfig>;
}

export function createSentinelProbes(memberConfig: SentinelMemberConfig): RedisSentinelProbes {
  const both = createCommonRedisProbes(memberConfig);
  const { kind, masterName } = memberConfig.settings;
  if (kind !== "sentinel")
    return {
      ...both,
      ...createDataServerProbes(memberConfig),
    };
  return {
    ...both,
    master: createRedisCommandProbe(memberConfig, ["SENTINEL", "MASTER", masterName], parseSentinelMaster),
    replicas: createRedisCommandProbe(memberConfig, ["SENTINEL", "REPLICAS", masterName], parseSentinelReplicas),
    sentinels: createRedisCommandProbe(memberConfig, ["SENTINEL", "SENTINELS", masterName], parseSentinelPeers),
    quorum: createRedisCommandProbe(memberConfig, ["SENTINEL", "CKQUORUM", masterName], parseQuorumCheck),
    sentinelConfig: createSentinelConfigProbe(memberConfig),
  };
}
