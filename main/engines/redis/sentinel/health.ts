import { createRedisServerRules } from "../server/health";
import { listMasters, type SentinelSnapshot } from "./snapshot";
import {
  isDeposed,
  type SentinelRule,
  splitBrainRule,
  noMasterRule,
  masterOnLoopbackRule,
  replicaOnLoopbackRule,
  advertisedMasterIsReplicaRule,
  sentinelsAdvertiseOtherMasterRule,
} from "./health/master";
import { wrongMasterRule, replicaLinkDownRule, replicaLaggingRule, noPromotableReplicaRule } from "./health/replicas";
import {
  sentinelsDisagreeRule,
  missingSentinelPeersRule,
  createMasterDownRule,
  noQuorumRule,
  tiltModeRule,
  deadMemberStillListedRule,
  sentinelQueryFailedRule,
  noActiveSentinelRule,
} from "./health/sentinels";
import { replicaNeverReachedRule, replicaInfoStaleRule } from "./health/unreached-replicas";
import { memberNotMonitoredRule } from "./health/unmonitored";

export const sentinelHealthRules: readonly SentinelRule[] = [
  splitBrainRule,
  noMasterRule,
  sentinelsDisagreeRule,
  missingSentinelPeersRule,
  masterOnLoopbackRule,
  replicaOnLoopbackRule,
  advertisedMasterIsReplicaRule,
  sentinelsAdvertiseOtherMasterRule,
  noQuorumRule,
  noActiveSentinelRule,
  createMasterDownRule("ObjectivelyDown", (flags) => flags.includes("o_down")),
  createMasterDownRule("SubjectivelyDown", (flags) => flags.includes("s_down") && !flags.includes("o_down")),
  tiltModeRule,
  replicaNeverReachedRule,
  replicaInfoStaleRule,
  deadMemberStillListedRule,
  memberNotMonitoredRule,
  wrongMasterRule,
  replicaLinkDownRule,
  replicaLaggingRule,
  noPromotableReplicaRule,
  sentinelQueryFailedRule,
  ...createRedisServerRules<SentinelSnapshot>(
    "redis-sentinel",
    ({ members }) => members,
    (snapshot, member) => listMasters(snapshot).some((master) => master.member !== member),
    isDeposed,
  ),
];
