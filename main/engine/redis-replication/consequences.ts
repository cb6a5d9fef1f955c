import { declareConsequences, type FindingConsequences } from "../api/consequences";
import { addressCheckConsequences } from "../shared/advertised-addresses/consequences";
import { clientRoutingConsequences } from "../shared/client-routing/consequences";
import { redisServerConsequences } from "../shared/redis-server/consequences";
import type messages from "./messages.en.json";

const own: FindingConsequences<keyof typeof messages> = {
  "redis-replication/ManagedBySentinel": [],
  "redis-replication/MasterWithoutPersistence": ["data-lost on-restart"],
  "redis-replication/NoCandidate": ["clients-refused on-failure"],
  "redis-replication/NoMaster": ["clients-refused now"],
  "redis-replication/ReplicaAstray": ["replication-stops now"],
  "redis-replication/ServerFenced": ["replication-stops now"],
  "redis-replication/SeveralMasters": ["data-lost eventually"],
  "redis-replication/SwitchoverPending": ["clients-refused now"],
};

export const consequences = declareConsequences(
  "redis-replication",
  own,
  addressCheckConsequences,
  clientRoutingConsequences,
  redisServerConsequences,
);
