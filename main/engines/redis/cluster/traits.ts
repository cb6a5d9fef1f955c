import { declareTraits, type TraitDeclarations } from "../../api/traits";
import { redisServerTraits } from "../server/traits";

const own: TraitDeclarations = {
  copies: ["redis-cluster/table.shards", "redis-cluster/table.openSlots"],
  "must-agree": ["redis-cluster/claim.currentEpoch", "redis-cluster/claim.knownNodes"],
};

export const traits = declareTraits("redis-cluster", own, redisServerTraits);
