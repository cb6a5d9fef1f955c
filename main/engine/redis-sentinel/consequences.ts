import { declareConsequences, type FindingConsequences } from "../api/consequences";
import { addressCheckConsequences } from "../shared/advertised-addresses/consequences";
import { clientRoutingConsequences } from "../shared/client-routing/consequences";
import { redisServerConsequences } from "../shared/redis-server/consequences";
import type messages from "./messages.en.json";

const own: FindingConsequences<keyof typeof messages> = {
  "redis-sentinel/GhostCounted": [],
  "redis-sentinel/MasterNotAsTold": ["clients-refused now"],
  "redis-sentinel/MasterOnLoopback": ["some-clients-refused now", "replication-stops on-leader-change"],
  "redis-sentinel/MasterUntold": ["data-lost eventually"],
  "redis-sentinel/NoGoodReplica": ["clients-refused on-failure"],
  "redis-sentinel/NoMaster": ["clients-refused now"],
  "redis-sentinel/NoQuorum": ["clients-refused on-failure"],
  "redis-sentinel/NobodyWatches": ["some-clients-refused now", "clients-refused on-failure"],
  "redis-sentinel/ObjectivelyDown": ["clients-refused now"],
  "redis-sentinel/ReplicaAstray": ["replication-stops now"],
  "redis-sentinel/ReplicaInfoStale": [],
  "redis-sentinel/ReplicaNeverReached": [],
  "redis-sentinel/ReplicaOnLoopback": ["some-clients-refused on-leader-change"],
  "redis-sentinel/SentinelsDisagree": ["data-lost eventually"],
  "redis-sentinel/SentinelsUnknown": ["clients-refused on-leader-change"],
  "redis-sentinel/SplitView": ["data-lost eventually"],
  "redis-sentinel/SubjectivelyDown": [],
  "redis-sentinel/Tilt": [],
};

export const consequences = declareConsequences(
  "redis-sentinel",
  own,
  addressCheckConsequences,
  clientRoutingConsequences,
  redisServerConsequences,
);
