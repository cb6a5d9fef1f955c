import { listSearchActivity } from "./activity/record";
import { listSearchLimits } from "./activity/limits";
import { listHttpPorts } from "./clients/ports";
import { searchCanary } from "./clients/canary";
import { findings } from "./health/findings";
import { totals } from "./health/totals";
import en from "./messages.en.json";
import zhCN from "./messages.zh-CN.json";
import { defineEngine } from "../api/engine";
import { createConditionEvaluator } from "../api/recovery";
import { mergeWithSharedMessages } from "../shared/messages";
import { listLinksToLeader, listPossibleLeaders } from "../shared/network/peer-links";
import { searchDiagnostics } from "./health/diagnostics";
import { findTransportAddress } from "./health/diagnostics/membership";
import { searchDiscovery } from "./discovery";
import { searchComparison } from "./verify";
import { assessSearchFailureImpact } from "./model/failure-impact";
import { searchLogs } from "./health/logs";
import { createSearchProbes } from "./reading/probes";
import { getValue } from "./reading/response";
import { clearDiskBlock, enableAllocation, retryAllocation } from "./recovery/allocation";
import { searchEvaluators } from "./recovery/conditions";
import { drainNode, returnNode } from "./recovery/drain";
import { removeIndexFilter } from "./recovery/index-filter";
import { restartNode, rollingRestart } from "./recovery/restart";
import { acceptStalePrimary } from "./recovery/stale-primary";
import { clearVotingExclusions, moveMaster } from "./recovery/voting";
import { startCluster, stopCluster } from "./recovery/whole-cluster";
import { searchSafetyFacts } from "./recovery/safety";
import { getProduct, products, searchSettings } from "./settings";
import { buildSearchSnapshot, isMasterEligible } from "./snapshot";
import { describeRepositories } from "./backups";
import { computeSearchTolerance } from "./model/tolerance";
import { traits } from "./traits";
import { assessSearchBalance, listShardTransfers } from "./views/balance";
import { assessSearchConsistency } from "./views/consistency";
import { drawTiers } from "./views/drawing";
import { readNodeLoad } from "./activity/load";
import { listSearchMembers } from "./views/members";
import { inspectSearchReboot } from "./model/reboot";
import { keyMetrics } from "./views/metrics";

/** The engine for Elasticsearch 7 to 9 and OpenSearch 1 to 3, which share the calls that it uses. */
export const elasticsearch = defineEngine({
  id: "elasticsearch",
  settings: searchSettings,
  messages: mergeWithSharedMessages("elasticsearch", { en, "zh-CN": zhCN }),
  traits,
  discovery: searchDiscovery,
  reading: {
    probes: createSearchProbes,
    snapshot: buildSearchSnapshot,
    remember: ({ memory }) => memory,
    versions: {
      // 7.10 is the first with hidden indices, indexing pressure and voting exclusions by ID, and OpenSearch descends from it.
      products: {
        Elasticsearch: { reads: ["7.10", "9"], recovers: ["7.10", "9"] },
        OpenSearch: { reads: ["1", "3"], recovers: ["1", "3"] },
      },
      reported: ({ nodes }) =>
        nodes.flatMap(({ member, identity, memberConfig }) => {
          const [product, version] = [products[getProduct(memberConfig.settings)].name, getValue(identity)?.version];
          return version === undefined ? [] : [{ member, product, version, evidence: identity.evidence.id }];
        }),
      isVersionIndependent: (action) => action === restartNode.action || action === stopCluster.action,
    },
  },
  model: {
    tolerance: computeSearchTolerance,
    failureImpact: assessSearchFailureImpact,
    peerLinks: ({ nodes, master }) =>
      listPossibleLeaders(nodes.filter(isMasterEligible), (node) => node === master).flatMap((leader) => {
        const address = findTransportAddress(leader);
        const followers = nodes.filter((node) => node.node !== leader.node && isMasterEligible(node));
        return address === null ? [] : listLinksToLeader(followers, leader, address);
      }),
    inspectReboot: inspectSearchReboot,
  },
  views: {
    members: listSearchMembers,
    keyMetrics,
    drawing: drawTiers,
    balance: assessSearchBalance,
    moves: listShardTransfers,
    consistency: assessSearchConsistency,
  },
  health: { findings, totals, diagnostics: searchDiagnostics, logs: searchLogs, dismissalSetting: "dismissedFindings" },
  recovery: {
    actions: [
      startCluster,
      restartNode,
      moveMaster,
      rollingRestart,
      enableAllocation,
      retryAllocation,
      removeIndexFilter,
      clearDiskBlock,
      drainNode,
      returnNode,
      clearVotingExclusions,
      acceptStalePrimary,
      stopCluster,
    ],
    evaluateCondition: createConditionEvaluator(searchEvaluators),
    safety: searchSafetyFacts,
    preflight: { routine: [restartNode.action, moveMaster.action, rollingRestart.action] },
  },
  clients: { listEndpoints: listHttpPorts, canary: searchCanary },
  activity: { describeServers: listSearchActivity, limits: listSearchLimits, readLoad: readNodeLoad },
  backups: { tools: ["snapshot-repository"], describe: describeRepositories },
  verify: searchComparison,
});
