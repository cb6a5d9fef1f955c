// Runs the readiness rules on recorded clusters. A recording has no dry runs, boot checks or comparisons, so those are examples.
import { createMessage } from "../../contract/i18n/message";
import { hasRecoveryTrait } from "../../contract/logic/traits";
import type { Assessment } from "../../contract/model/assessment";
import type { ClusterLoss, HostShutdownImpact, Readiness } from "../../contract/model/readiness";
import type { VerificationStatus } from "../../contract/model/verification";
import { catalogues } from "../../main/catalogue";
import { checkedRecoveryTraits } from "../../main/operations/readiness/answers/recovery";
import { assessReadiness } from "../../main/operations/readiness/assess";
import { listFailureDomains } from "../../main/operations/readiness/domains";
import type { ObservedCluster, ReadinessFacts } from "../../main/operations/readiness/facts";
import { predictLoss, summarizeLoss, type LossScene } from "../../main/operations/readiness/loss";
import { listServerHosts } from "../../main/operations/readiness/survey";
import { replayCase } from "../record/case";
import { addExampleBackups } from "./example-backups";
import { buildExampleSettings, buildExampleVerification } from "./example-comparisons";
import { buildCaseAssessment, buildCaseCluster, getCaseEngine, getCaseName } from "./recorded-fleet";
import { describeHostStop } from "../../main/operations/readiness/host-stop";

export function observeCase(clusterId: string, nowMs: number): ObservedCluster {
  return getCaseEngine(clusterId).open((engine) => {
    const snapshot = engine.reading.snapshot(replayCase(engine, getCaseName(clusterId)));
    return {
      cluster: buildCaseCluster(clusterId),
      assessment: buildCaseAssessment(clusterId, nowMs),
      dependencies: [],
      unmonitored: [],
      predictImpacts: (ended) => engine.model.failureImpact(snapshot, ended),
      survivesWithout: (service, ended) => engine.platform?.survivesWithout?.(snapshot, service, ended) ?? false,
    };
  });
}

/** Returns the facts of a recorded cluster whose dry runs, boot checks and settings are all in order. */
export function buildCaseFacts(clusterId: string, nowMs: number): ReadinessFacts {
  const seen = observeCase(clusterId, nowMs);
  const { cluster, assessment } = seen;
  const recoveries = assessment.recoveries
    .filter((offer) => hasRecoveryTrait(offer, ...checkedRecoveryTraits))
    .map(({ action }) => ({ action, status: "would-work" as const, checks: [], reasons: [] }));
  const needsAddress = assessment.recoveries.some((offer) => hasRecoveryTrait(offer, "needs-redirect"));
  return {
    ...seen,
    observed: new Map([[clusterId, seen]]),
    domains: listFailureDomains(listServerHosts(cluster), {
      labels: [],
      assessments: [assessment],
      bootIds: new Map(),
    }),
    plans: {
      value: {
        preflight: { clusterId, name: cluster.name, takenAt: nowMs, problems: [], recoveries },
        clients: needsAddress ? { kind: "no-address", routers: "" } : { kind: "by-protocol" },
        startingReadOnly: [],
        nextBoots: new Map(),
        failoverTools: [],
      },
    },
    boots: cluster.members.map(({ member, node }) => ({ member, node, conditions: [{ value: { isMet: true } }] })),
    backupSearch: { value: { candidates: [], problems: [] } },
    verification: null,
    drift: { value: { takenAt: nowMs, serverCount: cluster.members.length, entries: [], gaps: [] } },
    runs: [],
    nowMs,
    hasMessage: (code) => Object.hasOwn(catalogues.en, code),
  };
}

export async function buildExampleReadiness(clusterIds: readonly string[], nowMs: number): Promise<Readiness> {
  const clusters = await Promise.all(
    clusterIds.map(async (clusterId) => assessReadiness(await buildExampleFacts(clusterId, nowMs - 240_000))),
  );
  return { clusters, unchecked: [], labels: [] };
}

async function buildExampleFacts(clusterId: string, nowMs: number): Promise<ReadinessFacts> {
  const facts = buildCaseFacts(clusterId, nowMs);
  const { cluster, assessment } = facts;
  const verification = addEqualResult(
    buildExampleVerification(cluster, nowMs),
    nowMs - clusterId.length * 3 * 3_600_000,
  );
  if (clusterId === "postgresql/healthy")
    return {
      ...facts,
      verification,
      assessment: addExampleBackups(assessment),
      drift: { value: (await buildExampleSettings(cluster, nowMs)).drift },
    };
  if (clusterId !== "etcd/healthy") return { ...facts, verification, assessment: addSoundBackup(assessment) };
  const [{ member, node } = { member: "", node: "" }] = cluster.members;
  const reason = createMessage("control/boot.disabled", { node, unit: "etcd.service" });
  const enable = { argv: ["systemctl", "enable", "etcd.service"], runAs: "root" } as const;
  return {
    ...facts,
    verification,
    boots: [{ member, node, conditions: [{ value: { isMet: false, reason, enable } }] }],
  };
}

function addEqualResult(status: VerificationStatus | null, updatedAt: number): VerificationStatus | null {
  if (status?.current == null) return status;
  const counts = { equal: status.units.length, different: 0, changing: 0, skipped: 0, pending: 0 };
  return {
    ...status,
    history: [{ ...status.current, state: "done", result: "equal", coverage: 1, counts, updatedAt }],
  };
}

function addSoundBackup(assessment: Assessment): Assessment {
  const { backups } = addExampleBackups(assessment);
  if (assessment.backups === undefined || backups === undefined) return assessment;
  return { ...assessment, backups: { ...backups, sources: backups.sources.slice(0, 1) } };
}

/** The recorded clusters rely on no others, and their failovers are not tried. */
export const recordedScene: LossScene = { observed: new Map(), failoverBlockers: new Map() };

function observeHosts(clusterIds: readonly string[], nodes: readonly string[], nowMs: number): ObservedCluster[] {
  return clusterIds
    .filter((clusterId) => listServerHosts(buildCaseCluster(clusterId)).some((node) => nodes.includes(node)))
    .map((clusterId) => observeCase(clusterId, nowMs));
}

export function predictExampleLoss(
  clusterIds: readonly string[],
  nodes: readonly string[],
  nowMs: number,
): ClusterLoss[] {
  return observeHosts(clusterIds, nodes, nowMs).map((seen) =>
    summarizeLoss(seen, predictLoss(recordedScene, seen, new Set(nodes))),
  );
}

export function predictExampleStop(clusterIds: readonly string[], node: string, nowMs: number): HostShutdownImpact[] {
  return observeHosts(clusterIds, [node], nowMs).map((seen) => describeHostStop(recordedScene, seen, node));
}
