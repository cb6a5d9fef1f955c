// Holds a cluster's redundancy to what its engine predicts for the loss of each host.
import { createMessage } from "../../../contract/i18n/message";
import { classifyImpact, findMemberImpact } from "../../../contract/logic/host-stop";
import { groupBy } from "../../../contract/logic/lists";
import { hasRoleTrait } from "../../../contract/logic/traits";
import { formatNameList } from "../../../contract/logic/verdicts";
import type { Assessment } from "../../../contract/model/assessment";
import type { MemberHealthAndMetrics } from "../../../contract/model/health";
import type { LossEffect } from "../../../contract/model/readiness";
import type { FailureImpact, FaultTolerance } from "../../../contract/model/tolerance";

type Redundancy = Pick<Assessment, "tolerances" | "ifGone" | "ifHostGone">;

interface EnginePredictions {
  /** The engine's counts of voters, copies and successors. */
  readonly counts: readonly FaultTolerance[];
  readonly ifGone: readonly FailureImpact[];
  readonly predict: (ended: ReadonlySet<string>) => readonly FailureImpact[];
}

interface MemberLoss {
  readonly server: MemberHealthAndMetrics;
  readonly effect: LossEffect;
}

export function assessRedundancy(
  members: readonly MemberHealthAndMetrics[],
  { counts, ifGone, predict }: EnginePredictions,
): Redundancy {
  const ifHostGone: FailureImpact[] = [];
  const losses: MemberLoss[] = [];
  for (const servers of groupBy(members, ({ node }) => node)) {
    const names = new Set(servers.map(({ member }) => member));
    const impacts = names.size === 1 ? ifGone : predict(names).filter(({ member }) => names.has(member));
    if (names.size > 1) ifHostGone.push(...impacts);
    losses.push(...servers.map((server) => ({ server, effect: classifyImpact(findMemberImpact(server, impacts)) })));
  }
  return { tolerances: [...counts, ...listPredictedLimits(counts, losses)], ifGone: [...ifGone], ifHostGone };
}

/**
 * The counts may promise a spare server only if the loss of every host is predicted to be survived. They know nothing of
 * servers that share a host, or of a failover that would be refused.
 */
function listPredictedLimits(
  counts: readonly FaultTolerance[],
  losses: readonly MemberLoss[],
): readonly FaultTolerance[] {
  const spares = counts.filter(({ isAside }) => isAside !== true).map(({ tolerates }) => tolerates);
  if (spares.some((spare) => spare !== null && spare <= 0)) return [];
  const needed = losses.filter(({ effect }) => effect === "stops" || effect === "needs-operator");
  if (needed.length > 0) return [describeLimit(counts, needed, 0)];
  if (spares.length === 0 || spares.includes(null)) return [];
  // The counts already allow for a server that does not answer.
  const open = losses.filter(
    ({ server, effect }) => effect === "unknown" && server.role.state === "known" && !hasRoleTrait(server, "hung"),
  );
  return open.length > 0 ? [describeLimit(counts, open, null)] : [];
}

function describeLimit(
  counts: readonly FaultTolerance[],
  losses: readonly MemberLoss[],
  tolerates: 0 | null,
): FaultTolerance {
  const nodes = [...new Set(losses.map(({ server }) => server.node))];
  return {
    object: createMessage("prediction/tolerance", { nodes: formatNameList(nodes) }),
    needs: nodes.length,
    has: tolerates === null ? null : nodes.length,
    tolerates,
    limitingDomain: nodes[0] ?? null,
    evidence: counts[0]?.evidence ?? [],
  };
}
