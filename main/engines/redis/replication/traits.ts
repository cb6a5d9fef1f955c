import { declareTraits, type TraitDeclarations } from "../../api/traits";
import { redisServerTraits } from "../server/traits";

const own: TraitDeclarations = {};

export const traits = declareTraits("redis-replication", own, redisServerTraits);
