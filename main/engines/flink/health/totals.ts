// Where the largest parts of this engine's totals come from.
import { createMessage } from "../../../../contract/i18n/message";
import type { EngineTotals, PartsReader } from "../../api/totals";
import type messages from "../messages.en.json";

const stateUndividedMemory: PartsReader<unknown> = () =>
  Promise.resolve([{ title: createMessage("parts/work"), reason: createMessage("parts/shared-jvm") }]);

/** Each finding about a job names it, and the operator where one is at fault. */
export const totals: EngineTotals<keyof typeof messages> = {
  "flink/CheckpointStorageLow": "indivisible",
  "flink/CheckpointsFailing": "in-finding",
  "flink/CheckpointsSlow": "in-finding",
  "flink/GarbageCollectionHigh": [stateUndividedMemory],
  "flink/HeapHigh": [stateUndividedMemory],
  "flink/MetaspaceHigh": [stateUndividedMemory],
};
