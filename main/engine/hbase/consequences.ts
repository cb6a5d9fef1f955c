import { declareConsequences, type FindingConsequences } from "../api/consequences";
import { daemonConsequences } from "../shared/daemons/consequences";
import type messages from "./messages.en.json";

const own: FindingConsequences<keyof typeof messages> = {
  "hbase/BalancerOff": [],
  "hbase/CallsRejected": ["some-clients-refused now"],
  "hbase/CompactionBehind": ["some-clients-refused eventually"],
  "hbase/DaemonStopped": [],
  "hbase/DeadServerListed": [],
  "hbase/HotRegion": [],
  "hbase/LongPause": [],
  "hbase/MasterStarting": ["some-clients-refused now"],
  "hbase/NoActiveMaster": ["some-clients-refused now"],
  "hbase/NoRegionServer": ["clients-refused now"],
  "hbase/NoZooKeeper": ["some-clients-refused now", "clients-refused eventually"],
  "hbase/OldWalsLarge": ["clients-refused eventually"],
  "hbase/PeerDisabled": ["replication-stops now", "clients-refused eventually"],
  "hbase/RegionHoles": ["some-clients-refused now"],
  "hbase/RegionOverlaps": ["data-lost eventually"],
  "hbase/RegionServerDead": [],
  "hbase/RegionServerDraining": [],
  "hbase/RegionServerNotRegistered": [],
  "hbase/RegionsClosed": ["some-clients-refused now"],
  "hbase/RegionsNotChecked": [],
  "hbase/RegionsOnUnknownServers": ["some-clients-refused now"],
  "hbase/RegionsRecovering": ["some-clients-refused now"],
  "hbase/RegionsStuck": ["some-clients-refused now"],
  "hbase/RegionsUneven": [],
  "hbase/ReplicationBehind": ["replication-stops now"],
  "hbase/TooManyRegions": [],
  "hbase/TwoActiveMasters": ["data-lost eventually"],
  "hbase/WritesBlocked": ["some-clients-refused now"],
};

export const consequences = declareConsequences("hbase", own, daemonConsequences);
