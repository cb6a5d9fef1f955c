// Where the largest parts of this engine's totals come from.
import type { EngineTotals } from "../../../api/totals";
import { createPostgresqlServerTotals } from "../../server/health/totals";
import { topology } from "./diagnostics";
import type messages from "../messages.en.json";
import type { PostgresClusterSnapshot } from "../snapshot";

export const totals: EngineTotals<keyof typeof messages, PostgresClusterSnapshot> = {
  ...createPostgresqlServerTotals(topology),
  "postgresql/ReplayBehind": ["leader-writes"],
  "postgresql/ReplicaLagging": ["leader-writes"],
};
