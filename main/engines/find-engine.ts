import type { Cluster } from "../../contract/model/inventory";
import type { AnyEngine } from "./api/engine";
import { findEngineById } from "./registry";
import { createUnsupportedEnginePlaceholder } from "./unknown-engine";

/**
 * Returns the cluster's engine, or a placeholder if the engine is unknown, so that a cluster saved by a newer version
 * does not stop the others from being polled.
 */
export function findEngine({ engine }: Cluster): AnyEngine {
  return findEngineById(engine) ?? createUnsupportedEnginePlaceholder(engine);
}
