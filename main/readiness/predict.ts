// Reads what the predictor needs about some hosts. It uses nothing that an earlier check has stored.
import type { Message } from "../../contract/i18n/message";
import { classifyImpact } from "../../contract/logic/host-stop";
import { compareLossEffects } from "../../contract/logic/readiness";
import { redactAll } from "../../contract/logic/redact";
import type { Cluster } from "../../contract/model/inventory";
import type { ClusterLoss, HostShutdownImpact } from "../../contract/model/readiness";
import { dryRunRecoveries } from "../preflight/preflight";
import type { ObservedCluster } from "./facts";
import { describeHostStop } from "./host-stop";
import { listFailoverBlockers, predictLoss, summarizeLoss, type LossScene } from "./loss";
import { listServerHosts, startSurvey, type SurveyPoll } from "./survey";

type PredictionDeps = Parameters<typeof dryRunRecoveries>[0];

export async function predictHostsLoss(deps: PredictionDeps, hosts: readonly string[]): Promise<ClusterLoss[]> {
  const nodes = new Set(hosts);
  const { scene, affected } = await readScene(deps, nodes, "sample");
  return sortWorstFirst(affected.map((seen) => redactAll(summarizeLoss(seen, predictLoss(scene, seen, nodes)))));
}

export async function predictHostStop(
  deps: PredictionDeps,
  node: string,
  poll: SurveyPoll,
): Promise<HostShutdownImpact[]> {
  const { scene, affected } = await readScene(deps, new Set([node]), poll);
  const stops = affected.map((seen) => redactAll(describeHostStop(scene, seen, node)));
  return sortWorstFirst(stops.filter(({ members, reasons }) => members.length + reasons.length > 0));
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
): Promise<{ readonly scene: LossScene; readonly affected: readonly ObservedCluster[] }> {
  deps.fleet.syncLogins();
  const survey = startSurvey(deps, poll);
  const isTouched = (one: Cluster): boolean => listServerHosts(one).some((node) => nodes.has(node));
  const clusters = deps.inventory.read().filter((cluster) => survey.listWithRequired(cluster).some(isTouched));
  const affected = await Promise.all(clusters.map((cluster) => survey.observe(cluster)));
  const observed = new Map(affected.map((one) => [one.cluster.clusterId, one]));
  return { affected, scene: { observed, failoverBlockers: await readFailoverBlockers(deps, affected, nodes) } };
}

/**
 * Plans the failovers that the loss of these hosts would call for, because no poll shows whether the login may run them.
 * They are planned in turn, since several at once would fill a shared host's SSH channels.
 */
export async function readFailoverBlockers(
  deps: PredictionDeps,
  clusters: readonly ObservedCluster[],
  nodes: ReadonlySet<string>,
): Promise<LossScene["failoverBlockers"]> {
  const blockers = new Map<string, readonly Message[]>();
  for (const { cluster, assessment, isStale } of clusters) {
    const leaders = assessment.ifGone.filter((one) => classifyImpact(one) === "failover").map(({ member }) => member);
    const isNeeded = assessment.members.some(({ member, node }) => nodes.has(node) && leaders.includes(member));
    if (!isNeeded || isStale) continue;
    if (deps.runner.isRecoveryActive(cluster.clusterId)) continue;
    const { preflight } = await dryRunRecoveries(deps, cluster, ({ traits = [] }) => traits.includes("failover"));
    blockers.set(cluster.clusterId, listFailoverBlockers(assessment, preflight));
  }
  return blockers;
}
