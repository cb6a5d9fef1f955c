// Where the largest parts of this engine's totals come from.
import type { EngineTotals, PartsReader } from "../../api/totals";
import { createMessage } from "../../../../contract/i18n/message";
import { readClientConnections } from "../../shared/load/client-sockets";
import { divideReading } from "../../shared/load/totals";
import { memoryScript } from "./host-checks";
import type messages from "../messages.en.json";

const readProgramMemory: PartsReader<unknown> = async ({ read, server: { node } }) => {
  const parse = (text: string) =>
    [...text.matchAll(/^(\d+) (.+)$/gm)].map(([, kibibytes, name = ""]) => ({
      name,
      amount: Number(kibibytes) * 1024,
    }));
  const programs = await read({ ask: { kind: "read", script: memoryScript }, parse });
  return [divideReading(createMessage("parts/host-memory", { node }), "bytes", programs)];
};

export const totals: EngineTotals<keyof typeof messages> = {
  "linux/DiskFull": ["stored-objects"],
  "linux/LoadHigh": ["programs"],
  "linux/MemoryLow": [readProgramMemory],
  "linux/MemoryStalled": [readProgramMemory],
  "linux/TrackedConnectionsNearLimit": [readClientConnections],
};
