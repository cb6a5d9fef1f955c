// Where the largest parts of this engine's totals come from.
import type { EngineTotals } from "../../../api/totals";
import { createPostgresqlServerTotals } from "../../server/health/totals";
import { topology } from "./diagnostics";
import type messages from "../messages.en.json";
import type { PatroniSnapshot } from "../snapshot";

/** The file only rewords this shared finding. */
type OwnCode = Exclude<keyof typeof messages, `patroni/ConnectionsNearLimit${string}`>;

export const totals: EngineTotals<OwnCode, PatroniSnapshot> = {
  ...createPostgresqlServerTotals(topology),
  "patroni/CommitsWaiting": "indivisible",
  "patroni/ReplayBehind": ["leader-writes"],
  "patroni/ReplicaLagging": ["leader-writes"],
  "patroni/TimelineBehind": "indivisible",
};
