// Where the largest parts of this engine's totals come from.
import type { EngineTotals } from "../../api/totals";
import { readClientConnections } from "../../shared/load/client-sockets";
import type messages from "../messages.en.json";

export const totals: EngineTotals<keyof typeof messages> = {
  "hive/HeapFull": [readClientConnections],
};
