import { serverRules } from "../shared/redis-server/health";
import type { SentinelSnapshot } from "./snapshot";
import { type Rule, splitView, noMaster, masterOnLoopback, masterNotAsTold, masterUntold } from "./health/master";
import { replicaAstray, replicaLinkDown, replicaLagging, noGoodReplica } from "./health/replicas";
import {
  sentinelsDisagree,
  sentinelsUnknown,
  flagged,
  noQuorum,
  tilt,
  ghostCounted,
  nodePartlyRead,
  nobodyWatches,
} from "./health/sentinels";
import { memberNotMonitored } from "./health/unmonitored";

export const redisSentinelHealth: readonly Rule[] = [
  splitView,
  noMaster,
  sentinelsDisagree,
  sentinelsUnknown,
  masterOnLoopback,
  masterNotAsTold,
  masterUntold,
  noQuorum,
  nobodyWatches,
  flagged("ObjectivelyDown", "critical", (flags) => flags.includes("o_down")),
  flagged("SubjectivelyDown", "watch", (flags) => flags.includes("s_down") && !flags.includes("o_down")),
  tilt,
  ghostCounted,
  memberNotMonitored,
  replicaAstray,
  replicaLinkDown,
  replicaLagging,
  noGoodReplica,
  nodePartlyRead,
  ...serverRules<SentinelSnapshot>("redis-sentinel", ({ members }) => members),
];
