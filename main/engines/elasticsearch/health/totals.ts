// Where the largest parts of this engine's totals come from.
import type { EngineTotals, PartsReader } from "../../api/totals";
import { createMessage } from "../../../../contract/i18n/message";
import { divideTotal } from "../../../../contract/logic/parts";
import { convertReading } from "../../api/activity";
import { readClientConnections, readClientTraffic, readWaitingClients } from "../../shared/load/client-sockets";
import { divideReading } from "../../shared/load/totals";
import { createScrollsProbe, listShardHolders, type Holder } from "./diagnostics/holders";
import { findNode, type SearchSnapshot } from "../snapshot";
import type messages from "../messages.en.json";

const toParts = (holders: readonly Holder[]) => holders.map(({ index, count }) => ({ name: index, amount: count }));

const listShards: PartsReader<SearchSnapshot> = ({ snapshot }) =>
  Promise.resolve([divideTotal(createMessage("parts/shards"), "count", toParts(listShardHolders(snapshot)))]);

const readScrolls: PartsReader<SearchSnapshot> = async ({ snapshot, server: { member }, read }) => {
  const node = findNode(snapshot, member);
  if (node === null) return [];
  const scrolls = convertReading(await read(createScrollsProbe(node.memberConfig)), toParts);
  return [divideReading(createMessage("parts/scrolls", { member }), "count", scrolls)];
};

export const totals: EngineTotals<keyof typeof messages, SearchSnapshot> = {
  "assess/FillingUp": ["stored-objects"],
  "elasticsearch/BreakerTripped": [readClientTraffic, "work"],
  "elasticsearch/DiskWatermark": ["stored-objects"],
  "elasticsearch/FilesNearLimit": [readClientConnections, listShards],
  "elasticsearch/HeapPressure": [readClientTraffic, "work"],
  "elasticsearch/HotNode": [readClientTraffic, "work"],
  "elasticsearch/IndicesBlockedByDisk": ["stored-objects"],
  "elasticsearch/ScrollsNearLimit": [readScrolls, readClientTraffic],
  "elasticsearch/ShardLimitNear": [listShards],
  "elasticsearch/TasksPending": [readWaitingClients],
  "elasticsearch/WorkRejected": [readClientTraffic, "work"],
};
