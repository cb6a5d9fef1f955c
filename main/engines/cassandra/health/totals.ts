// Where the largest parts of this engine's totals come from.
import type { EngineTotals } from "../../api/totals";
import { readClientTraffic } from "../../shared/load/client-sockets";
import type messages from "../messages.en.json";

export const totals: EngineTotals<keyof typeof messages> = {
  "cassandra/CompactionsBehind": ["writes"],
  "cassandra/DiskGuardrailReached": ["stored-objects"],
  "cassandra/HeapFull": [readClientTraffic, "work"],
  "cassandra/MessagesDropped": [readClientTraffic, "work"],
  "cassandra/PausesLong": [readClientTraffic, "work"],
  "cassandra/RequestsFail": [readClientTraffic, "failures"],
  "cassandra/RowsRefused": "in-finding",
  "cassandra/TasksWaiting": [readClientTraffic, "work"],
};
