// Where the largest parts of this engine's totals come from.
import type { EngineTotals } from "../../../api/totals";
import { createRedisServerTotals } from "../../server/health/totals";
import { topology } from "./diagnostics";
import type messages from "../messages.en.json";
import type { ReplicationSnapshot } from "../snapshot";

export const totals: EngineTotals<keyof typeof messages, ReplicationSnapshot> = {
  ...createRedisServerTotals(topology),
  "redis-replication/SwitchoverPending": "indivisible",
};
