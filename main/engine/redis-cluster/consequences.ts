import { declareConsequences, type FindingConsequences } from "../api/consequences";
import { addressCheckConsequences } from "../shared/advertised-addresses/consequences";
import { redisServerConsequences } from "../shared/redis-server/consequences";
import type messages from "./messages.en.json";

const own: FindingConsequences<keyof typeof messages> = {
  "redis-cluster/AllNodesDown": ["clients-refused now"],
  "redis-cluster/ClusterDown": ["clients-refused now"],
  "redis-cluster/FailoverOff": ["some-clients-refused on-failure"],
  "redis-cluster/MasterBack": ["some-clients-refused now"],
  "redis-cluster/NodeCutOff": ["some-clients-refused now"],
  "redis-cluster/NodeForgotten": [],
  "redis-cluster/NodeOutside": ["replication-stops now"],
  "redis-cluster/NodeUnwatched": [],
  "redis-cluster/PeerFailed": ["replication-stops now"],
  "redis-cluster/PeerSuspected": [],
  "redis-cluster/RedirectsToLoopback": ["some-clients-refused now"],
  "redis-cluster/ReplicaBesideMaster": ["some-clients-refused on-failure", "data-lost on-failure"],
  "redis-cluster/ShardNotServed": ["some-clients-refused now"],
  "redis-cluster/ShardWithoutMaster": ["some-clients-refused now"],
  "redis-cluster/ShardWithoutReplica": ["some-clients-refused on-failure", "data-lost on-failure"],
  "redis-cluster/SlotOpen": [],
  "redis-cluster/SlotsUnowned": ["some-clients-refused now"],
  "redis-cluster/SplitView": ["data-lost eventually"],
  "redis-cluster/ViewsDiffer": [],
  "redis-cluster/VotesOnOneHost": ["clients-refused on-failure"],
};

/** A master that refuses writes stops only its own slots. */
const ofOneShard: Partial<typeof redisServerConsequences> = {
  MemoryNearLimit: { usually: ["some-clients-refused eventually"], ifCritical: ["some-clients-refused now"] },
  PersistenceFails: {
    usually: ["data-lost on-restart"],
    ifCritical: ["some-clients-refused now", "data-lost on-restart"],
  },
  ScriptRuns: { usually: ["replication-stops now"], ifCritical: ["some-clients-refused now"] },
  WritesPaused: ["some-clients-refused now"],
  WritesRefused: ["some-clients-refused now"],
};

export const consequences = declareConsequences(
  "redis-cluster",
  own,
  addressCheckConsequences,
  redisServerConsequences,
  ofOneShard,
);
