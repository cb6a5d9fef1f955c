// Where the largest parts of this engine's totals come from.
import type { EngineTotals } from "../../api/totals";
import { readClientTraffic } from "../../shared/load/client-sockets";
import type messages from "../messages.en.json";

export const totals: EngineTotals<keyof typeof messages> = {
  "hbase/CallsRejected": [readClientTraffic, "work"],
  "hbase/CompactionBehind": ["writes"],
  "hbase/HotRegion": [readClientTraffic, "work"],
  "hbase/LongPause": [readClientTraffic, "work"],
  "hbase/OldWalsLarge": "indivisible",
  "hbase/ReplicationBehind": "in-finding",
  "hbase/WritesBlocked": [readClientTraffic, "writes"],
};
