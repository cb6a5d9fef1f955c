// Where the largest parts of this engine's totals come from.
import type { EngineTotals, PartsReader } from "../../api/totals";
import { createMessage } from "../../../../contract/i18n/message";
import { convertReading } from "../../api/activity";
import { readClientConnections, readClientTraffic } from "../../shared/load/client-sockets";
import { divideReading } from "../../shared/load/totals";
import { listNamespaceBytes } from "../model/namespaces";
import { findServer, type EnsembleSnapshot } from "../snapshot";
import type messages from "../messages.en.json";

const listWrittenZnodes: PartsReader<EnsembleSnapshot> = ({ snapshot, server: { member } }) => {
  const measured = findServer(snapshot, member)?.measured;
  if (measured === undefined) return Promise.resolve([]);
  const written = convertReading(measured, (metrics) => listNamespaceBytes(metrics, "sum", "write"));
  return Promise.resolve([divideReading(createMessage("parts/written-znodes", { member }), "bytes", written)]);
};

export const totals: EngineTotals<keyof typeof messages, EnsembleSnapshot> = {
  "zookeeper/ConnectionsRejected": [readClientConnections],
  "zookeeper/DataLarge": [listWrittenZnodes, readClientTraffic],
  "zookeeper/FilesNearLimit": [readClientConnections],
  "zookeeper/FsyncSlow": "indivisible",
  "zookeeper/LatencyHigh": [readClientTraffic, "work"],
  "zookeeper/LatencyHighSinceStart": [readClientTraffic],
  "zookeeper/QuotaExceeded": [readClientTraffic],
  "zookeeper/RequestsRejected": [readClientTraffic, "failures"],
  "zookeeper/RequestsWaiting": [readClientTraffic, "work"],
  "zookeeper/ServerBehind": ["leader-writes"],
  "zookeeper/WordsRefused": "indivisible",
};
