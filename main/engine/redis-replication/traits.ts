import { declareTraits, type TraitDeclarations } from "../api/traits";
import { redisServerTraits } from "../shared/redis-server/traits";

const own: TraitDeclarations = {
  "absence-effect": ["redis-replication/NoCandidate"],
  interruption: ["redis-replication/NoMaster", "redis-replication/SwitchoverPending"],
  "split-brain": ["redis-replication/SeveralMasters"],
};

export const traits = declareTraits("redis-replication", own, redisServerTraits);
