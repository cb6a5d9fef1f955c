// Where the largest parts of this engine's totals come from.
import type { EngineTotals, PartsReader } from "../../api/totals";
import { createMessage } from "../../../../contract/i18n/message";
import { convertReading } from "../../api/activity";
import { divideReading } from "../../shared/load/totals";
import type messages from "../messages.en.json";
import { findActiveResourceManager, type YarnSnapshot } from "../snapshot";

const listApplicationMemory: PartsReader<YarnSnapshot> = ({ snapshot }) => {
  const running = findActiveResourceManager(snapshot)?.running;
  if (running === undefined) return Promise.resolve([]);
  const parts = convertReading(running, (all) =>
    all.map(({ name, user, queue, usedMb }) => ({
      name: `${name} (${user}, ${queue})`,
      amount: (usedMb ?? 0) * 2 ** 20,
    })),
  );
  return Promise.resolve([divideReading(createMessage("parts/applications"), "bytes", parts)]);
};

export const totals: EngineTotals<keyof typeof messages, YarnSnapshot> = {
  "yarn/ApplicationsWait": [listApplicationMemory],
  "yarn/QueueFull": [listApplicationMemory],
  "yarn/QueueStarved": [listApplicationMemory],
};
