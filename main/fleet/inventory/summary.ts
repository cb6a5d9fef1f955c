import { listSuggestedActions } from "../../../contract/logic/suggested-actions";
import type { Assessment, ClusterSummary } from "../../../contract/model/assessment";
import { getNumericMetricValue } from "../../../contract/logic/balance-limits";
import {
  getShownClusterLevel,
  listConsequentFindingsChronologically,
  listRootCauseFindings,
} from "../../../contract/logic/findings";
import type { Cluster } from "../../../contract/model/inventory";
import { getMostSevereLevel } from "../../../contract/logic/level";
import type { Mute } from "../../../contract/model/mutes";
import { findLimitingTolerance, listSinglePointsOfFailure } from "../../../contract/model/tolerance";
import { getStatusAtLastPoll } from "../../../contract/logic/verdicts";
import { hasTrait, hasRoleTrait, listEngineTabs } from "../../../contract/logic/traits";
import { hostMetricNames } from "../../../contract/model/host-codes";
import type { TraitTable } from "../../../contract/model/traits";
import { describeProvidedService, listClusterDependencies, listHostAliases } from "./dependencies";
import { buildFleetFigures } from "../../../contract/logic/statements/fleet-figures";
import { findEngine } from "../../engines/find-engine";
import { buildMemberConfig } from "./gather";

/** The maximum number of consequences of a cluster's worst finding that are shown on the cluster's card. */
const maxConsequences = 3;
const maxOtherFindings = 20;

/**
 * Returns a memoized `buildClusterSummary` that rebuilds a row only if its inputs changed, because most clusters in a large fleet
 * are unchanged between updates.
 */
export function createSummaryCache(): typeof buildClusterSummary {
  const cache = new WeakMap<Cluster, { readonly of: readonly unknown[]; readonly row: ClusterSummary }>();
  return (cluster, ...of) => {
    const last = cache.get(cluster);
    if (last !== undefined && of.every((one, at) => one === last.of[at])) return last.row;
    const row = buildClusterSummary(cluster, ...of);
    cache.set(cluster, { of, row });
    return row;
  };
}

/** Builds a cluster's row for the fleet page. `assessment` is null if the cluster has not been polled yet. */
export function buildClusterSummary(
  cluster: Cluster,
  assessment: Assessment | null,
  openRunId: string | null,
  mute: Mute | null = null,
): ClusterSummary {
  const findings = assessment?.findings ?? [];
  const [worst = null, ...others] = listRootCauseFindings(findings);
  const tolerates = findLimitingTolerance(assessment?.tolerances ?? [])?.tolerates ?? null;
  const action = worst === null ? undefined : listSuggestedActions(worst, findings, assessment?.recoveries ?? [])[0];
  return {
    clusterId: cluster.clusterId,
    name: cluster.name,
    engine: cluster.engine,
    environment: cluster.environment ?? null,
    ...describeShapesSwitch(cluster),
    ...nameClient(cluster),
    ...(cluster.tasks && {
      tasks: cluster.tasks.map(({ name, title, answers, backupSource }) => ({
        name,
        title,
        answers,
        ...(backupSource !== undefined && { backupSource }),
      })),
    }),
    memberCount: cluster.members.length,
    nodes: cluster.nodes.map(({ node }) => node),
    aliases: listHostAliases(cluster),
    dependencies: listClusterDependencies(cluster),
    ...describeProvidedService(cluster),
    reachableNodeCount:
      assessment?.nodes.filter(({ reachability }) => reachability.state === "reachable").length ?? null,
    level: assessment === null ? "unknown" : getShownClusterLevel(assessment),
    ...(assessment !== null && {
      status: getStatusAtLastPoll(assessment),
      hosts: summarizeHosts(assessment),
      figures: buildFleetFigures(assessment),
      engineTabs: listEngineTabs(assessment),
    }),
    unknowns: assessment?.unknowns ?? 0,
    worstFinding: worst,
    consequences:
      worst === null ? [] : listConsequentFindingsChronologically(worst, findings).slice(0, maxConsequences),
    otherFindings: others.slice(0, maxOtherFindings),
    act:
      action === undefined || action.target === null || action.objections.length > 0
        ? null
        : { action: action.action, target: action.target },
    tolerates: tolerates === null ? null : Math.max(0, tolerates),
    withoutSuccessor: listSinglePointsOfFailure(assessment?.ifGone ?? []).slice(0, maxOtherFindings),
    takenAt: assessment?.takenAt ?? null,
    ...(assessment?.pollDelayMs !== undefined && { pollDelayMs: assessment.pollDelayMs }),
    staleAfterMs: assessment?.staleAfterMs ?? 0,
    ...(cluster.automatic !== undefined && { automatic: cluster.automatic }),
    openRunId,
    mute,
  };
}

function describeShapesSwitch(cluster: Cluster): Pick<ClusterSummary, "shapes"> {
  if (!findEngine(cluster).open((engine) => engine.reading.hasShapes)) return {};
  if (cluster.readsShapes === undefined) return { shapes: "undecided" };
  return { shapes: cluster.readsShapes ? "on" : "off" };
}

function nameClient(cluster: Cluster): Pick<ClusterSummary, "client"> {
  return findEngine(cluster).open((engine) => {
    for (const member of engine.clients?.describeProgram === undefined ? [] : cluster.members) {
      const program = engine.clients?.describeProgram?.(buildMemberConfig(engine, member));
      if (program != null) return { client: program.name };
    }
    return {};
  });
}

function summarizeHosts({ nodes, members, traits }: Assessment): NonNullable<ClusterSummary["hosts"]> {
  return nodes.map(({ node, address, level, reachability, figures }) => {
    const own = members.filter((member) => member.node === node);
    const read = (name: string): number | null =>
      getNumericMetricValue(figures.find((one) => one.name === name)?.figure);
    return {
      node,
      address,
      level: getMostSevereLevel([{ level }, ...own, { level: reachability.state === "reachable" ? "ok" : "unknown" }]),
      ...(reachability.state === "unreachable" && { isUnreachable: true as const }),
      roles: [...new Set(own.flatMap((member) => listRoleLabels(traits, member)))],
      cpu: read(hostMetricNames.cpu),
      memory: read(hostMetricNames.memory),
      disk: read(hostMetricNames.disk),
      load: read(hostMetricNames.load),
    };
  });
}

/**
 * Lists a member's role labels. The role of a Hadoop daemon is often just "running", so its service name is used
 * instead.
 */
function listRoleLabels(traits: TraitTable | undefined, member: Assessment["members"][number]): readonly string[] {
  const service = member.figures.find(({ name }) => hasTrait(traits, name, "service"))?.figure;
  const labels = service !== undefined && hasRoleTrait(member, "plain") ? [service] : [service, member.role];
  return labels.flatMap((metric) => (metric?.state === "known" ? [String(metric.value)] : []));
}
