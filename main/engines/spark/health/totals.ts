// Where the largest parts of this engine's totals come from.
import type { EngineTotals } from "../../api/totals";
import type messages from "../messages.en.json";

/** Each of these findings is about one application, and names it. */
export const totals: EngineTotals<keyof typeof messages> = {
  "spark/EventsDropped": "in-finding",
  "spark/ExecutorsFailing": "in-finding",
  "spark/GarbageCollectionHigh": "in-finding",
  "spark/JobsFailing": "in-finding",
  "spark/StreamFallsBehind": "in-finding",
};
