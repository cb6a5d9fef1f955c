// Reads what the predictor needs about some hosts. It uses nothing that an earlier check has stored.
import type { Message } from "../../../contract/i18n/message";
import { classifyImpact } from "../../../contract/logic/host-stop";
import { compareLossEffects } from "../../../contract/logic/readiness";
import { redactAll } from "../../../contract/logic/redact";
import type { Cluster } from "../../../contract/model/inventory";
import type { ClusterLoss, HostShutdownImpact } from "../../../contract/model/readiness";
import type { ConnectionSurvey } from "../../engines/shared/connections/survey";
import { dryRunRecoveries } from "../../recovery/preflight/preflight";
import type { ObservedCluster } from "./facts";
import { listBootObstacles } from "./boot-state";
import { readDuties, type DutyDeps } from "./duties/read";
import { addOtherDuties, describeHostStop } from "./host-stop";
import { listFailoverBlockers, predictLoss, summarizeLoss, type LossScene } from "./loss";
import type { RecentSurveys } from "./recent-surveys";
import { listServerHosts, startSurvey, type SurveyPoll } from "./survey";

type PredictionDeps = Parameters<typeof dryRunRecoveries>[0] & DutyDeps;

export async function predictHostsLoss(deps: PredictionDeps, hosts: readonly string[]): Promise<ClusterLoss[]> {
  const nodes = new Set(hosts);
  const { scene, affected } = await readScene(deps, nodes, "sample");
  return sortWorstFirst(affected.map((seen) => redactAll(summarizeLoss(seen, predictLoss(scene, seen, nodes)))));
}

export async function predictHostStop(
  deps: PredictionDeps,
  node: string,
  poll: SurveyPoll,
  recent: RecentSurveys,
): Promise<HostShutdownImpact[]> {
  const { scene, affected } = await readScene(deps, new Set([node]), poll, recent);
  const stops: HostShutdownImpact[] = [];
  for (const seen of affected) {
    const obstacles = seen.isStale
      ? []
      : await recent.recallBoot(seen.assessment, () => listBootObstacles(deps, seen, node));
    stops.push(describeHostStop(scene, seen, node, obstacles));
  }
  const noticed = sortWorstFirst(stops.filter(({ members, reasons }) => members.length + reasons.length > 0));
  return redactAll(addOtherDuties(scene, node, noticed));
}

function sortWorstFirst<T extends Pick<ClusterLoss, "effect" | "name">>(losses: readonly T[]): T[] {
  return losses.toSorted(
    (one, other) => compareLossEffects(one.effect, other.effect) || one.name.localeCompare(other.name),
  );
}

async function readScene(
  deps: PredictionDeps,
  nodes: ReadonlySet<string>,
  poll: SurveyPoll,
  recent?: RecentSurveys,
): Promise<{ readonly scene: LossScene; readonly affected: readonly ObservedCluster[] }> {
  deps.fleet.syncLogins();
  const survey = startSurvey(deps, poll);
  const observeAffected = (addressed: readonly (string | undefined)[]): Promise<readonly ObservedCluster[]> => {
    const isTouched = (one: Cluster): boolean =>
      addressed.includes(one.clusterId) || listServerHosts(one).some((node) => nodes.has(node));
    const clusters = deps.inventory.read().filter((cluster) => survey.listWithRequired(cluster).some(isTouched));
    return Promise.all(clusters.map((cluster) => survey.observe(cluster)));
  };
  await observeAffected([]);
  const duties = await readDuties(deps, [...nodes]);
  // A host may hold the client address of a cluster that has no server there.
  const affected = await observeAffected(duties.map(({ clusterId }) => clusterId));
  const observed = new Map(affected.map((one) => [one.cluster.clusterId, one]));
  return { affected, scene: { observed, duties, ...(await runLossTrials(deps, affected, nodes, recent)) } };
}

export type LossTrials = Required<Omit<LossScene, "observed" | "duties">>;

/**
 * Plans the failovers that the loss of these hosts would call for, and tries the connections, because no poll shows whether
 * they would work. The clusters take turns, since several at once would fill a shared host's SSH channels.
 */
export async function runLossTrials(
  deps: PredictionDeps,
  clusters: readonly ObservedCluster[],
  nodes: ReadonlySet<string>,
  recent?: RecentSurveys,
): Promise<LossTrials> {
  const failoverBlockers = new Map<string, readonly Message[]>();
  const connections = new Map<string, ConnectionSurvey>();
  for (const { cluster, assessment, isStale } of clusters) {
    const own = assessment.members.filter(({ node }) => nodes.has(node)).map(({ member }) => member);
    const needsFailover = assessment.ifGone.some(
      (one) => own.includes(one.member) && classifyImpact(one) === "failover",
    );
    const connects = deps
      .getEngineForCluster(cluster)
      .open(({ recovery }) => recovery.safety?.listConnections !== undefined);
    const known = recent?.find(assessment);
    if (known !== undefined) connections.set(cluster.clusterId, known);
    const needsSurvey = connects && own.length > 0 && assessment.members.length > 1 && known === undefined;
    if (!(needsFailover || needsSurvey) || isStale || deps.runner.isRecoveryActive(cluster.clusterId)) continue;
    const tried = await dryRunRecoveries(deps, cluster, {
      isWanted: ({ traits = [] }) => needsFailover && traits.includes("failover"),
      surveyedNodes: needsSurvey ? nodes : new Set(),
    });
    failoverBlockers.set(cluster.clusterId, listFailoverBlockers(assessment, tried.preflight));
    if (!needsSurvey) continue;
    connections.set(cluster.clusterId, tried.connections);
    recent?.keep(assessment, tried.connections);
  }
  return { failoverBlockers, connections };
}
