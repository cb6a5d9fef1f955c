// Where the largest parts of this engine's totals come from.
import type { EngineTotals, PartsReader } from "../../api/totals";
import { readClientTraffic } from "../../shared/load/client-sockets";
import { divideObjects } from "./diagnostics/objects";
import { findActiveNameNode, getActiveNameNodeStatus, type HdfsSnapshot } from "../snapshot";
import type messages from "../messages.en.json";

const listLargestDirectories: PartsReader<HdfsSnapshot> = ({ snapshot }) => {
  const use = findActiveNameNode(snapshot)?.directoryUse;
  return Promise.resolve(use ? [divideObjects(use, getActiveNameNodeStatus(snapshot)?.files ?? null)] : []);
};

export const totals: EngineTotals<keyof typeof messages, HdfsSnapshot> = {
  "assess/FillingUp": ["work"],
  "hdfs/DataNodeFull": "indivisible",
  "hdfs/HandlersBusy": [readClientTraffic, "work"],
  "hdfs/HeapShort": [listLargestDirectories, "work"],
  "hdfs/NoSpaceForBlocks": ["work"],
  "hdfs/ObjectLimitReached": [listLargestDirectories, "work"],
  "hdfs/SpaceShort": ["work"],
  "hdfs/StandbyBehind": ["leader-writes"],
  "limit/Near": ["failures"],
  "limit/Reached": ["failures"],
};
