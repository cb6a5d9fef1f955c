import { declareConsequences, type FindingConsequences } from "../api/consequences";
import { daemonConsequences } from "../shared/daemons/consequences";
import type messages from "./messages.en.json";

const own: FindingConsequences<keyof typeof messages> = {
  "hive/CleanerWaits": [],
  "hive/CompactionsFail": [],
  "hive/CompactionsWait": [],
  "hive/DaemonStopped": [],
  "hive/DatabasesDiffer": ["some-clients-refused now"],
  "hive/HeapFull": ["some-clients-refused eventually"],
  "hive/NoHiveServer": ["clients-refused now"],
  "hive/NoMetastore": ["clients-refused now"],
  "hive/NoZooKeeper": ["some-clients-refused now"],
  "hive/NotListening": [],
  "hive/NotRegistered": [],
  "hive/RequestsFail": ["some-clients-refused now"],
  "hive/RequestsNotTried": ["some-clients-refused unchecked"],
};

export const consequences = declareConsequences("hive", own, daemonConsequences);
