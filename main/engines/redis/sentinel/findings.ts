import type { EngineFindings } from "../../api/findings";
import { addressCheckFindings } from "../../shared/advertised-addresses/findings";
import { clientRoutingFindings } from "../../shared/client-routing/findings";
import { declareFindings } from "../../shared/findings";
import { stateUnderSummary } from "../../shared/health/hidden-findings";
import { checkLogs } from "../../shared/investigate/check-logs";
import { createRedisServerFindings } from "../server/findings";
import { checkLoggedErrors, checkRefusedCommands } from "../server/investigations";
import { checkSentinelLogin, sentinelChecks, topology } from "./diagnostics";
import type messages from "./messages.en.json";
import type { SentinelSnapshot } from "./snapshot";

const own: EngineFindings<keyof typeof messages, SentinelSnapshot> = {
  "redis-sentinel/GhostCounted": { level: "watch", consequences: [], checks: [checkSentinelLogin] },
  "redis-sentinel/MasterNotAsTold": {
    level: "critical",
    kind: "data",
    traits: ["interruption", "handover"],
    consequences: ["clients-refused now"],
    checks: "states-its-cause",
  },
  "redis-sentinel/MasterOnLoopback": {
    level: "critical",
    consequences: ["some-clients-refused now", "replication-stops on-leader-change"],
    checks: "states-its-cause",
  },
  "redis-sentinel/MasterUntold": { level: "critical", consequences: ["data-lost eventually"], checks: sentinelChecks },
  "redis-sentinel/NoGoodReplica": {
    level: "degraded",
    traits: ["blocks-takeover", "absence-effect"],
    consequences: ["clients-refused on-failure"],
    checks: [stateUnderSummary],
  },
  "redis-sentinel/NoMaster": {
    level: "critical",
    traits: ["interruption"],
    consequences: ["clients-refused now"],
    explains: [
      "redis-sentinel/NodeStopped",
      "redis-sentinel/NodeHung",
      "redis-sentinel/ReplicaLinkDown",
      "redis-sentinel/SubjectivelyDown",
      "redis-sentinel/ObjectivelyDown",
      "redis-sentinel/NoGoodReplica",
    ],
    checks: "states-its-cause",
  },
  "redis-sentinel/NoQuorum": {
    level: "critical",
    traits: ["blocks-takeover"],
    consequences: ["clients-refused on-failure"],
    checks: sentinelChecks,
  },
  "redis-sentinel/NobodyWatches": {
    level: "critical",
    consequences: ["some-clients-refused now", "clients-refused on-failure"],
    checks: "states-its-cause",
  },
  "redis-sentinel/ObjectivelyDown": {
    level: "critical",
    traits: ["interruption"],
    consequences: ["clients-refused now"],
    checks: sentinelChecks,
  },
  "redis-sentinel/ReplicaAstray": {
    level: "degraded",
    kind: "data",
    consequences: ["replication-stops now"],
    checks: "states-its-cause",
  },
  "redis-sentinel/ReplicaInfoStale": { level: "degraded", consequences: [], checks: sentinelChecks },
  "redis-sentinel/ReplicaNeverReached": {
    level: "degraded",
    consequences: [],
    explains: ["redis-sentinel/GhostCounted"],
    checks: sentinelChecks,
  },
  "redis-sentinel/ReplicaOnLoopback": {
    level: "degraded",
    consequences: ["some-clients-refused on-leader-change"],
    checks: "states-its-cause",
  },
  "redis-sentinel/SentinelsDisagree": {
    level: "critical",
    kind: "data",
    traits: ["handover"],
    consequences: ["data-lost eventually"],
    checks: sentinelChecks,
  },
  "redis-sentinel/SentinelsUnknown": {
    level: "degraded",
    consequences: ["clients-refused on-leader-change"],
    checks: sentinelChecks,
  },
  "redis-sentinel/SplitView": {
    level: "critical",
    kind: "data",
    traits: ["handover", "split-brain"],
    consequences: ["data-lost eventually"],
    explains: ["redis-sentinel/ReplicaAstray", "redis-sentinel/MasterNotAsTold", "redis-sentinel/MasterUntold"],
    checks: sentinelChecks,
  },
  "redis-sentinel/SubjectivelyDown": { level: "watch", consequences: [], checks: sentinelChecks },
  "redis-sentinel/Tilt": { level: "degraded", consequences: [], checks: [checkLogs({ failure: /\+tilt/ })] },
  "assess/RequestsFailing": { checks: [checkRefusedCommands(topology)] },
  "logs/NewError": { checks: [checkLoggedErrors(topology.engine)] },
};

export const findings = declareFindings<SentinelSnapshot>(
  "redis-sentinel",
  own,
  addressCheckFindings,
  clientRoutingFindings,
  createRedisServerFindings(topology),
);
