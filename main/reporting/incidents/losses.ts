import { readFacts, getNamedMember } from "../../../contract/i18n/facts";
import { createMessage } from "../../../contract/i18n/message";
import { getFindingKind, hasRoleTrait, hasRecoveryTrait, hasTrait } from "../../../contract/logic/traits";
import { dataLostCode, getFindingMessage, listDownMembers, strandedWritesCode } from "../../../contract/logic/findings";
import {
  type DataLoss,
  assessComparison,
  assessRunLoss,
  describeLoss,
  findReplacingRun,
  hasStartedReplaced,
  mayHaveUnloggedWrites,
  mergeComparisons,
} from "../../../contract/logic/data-loss";
import { sumLosses, toLossTotal } from "../../../contract/logic/loss-total";
import { isLastingLoss } from "../../../contract/logic/plan-risk";
import { findSavedWrites } from "../../../contract/logic/saved-writes";
import { hasChangedLeader } from "../../../contract/logic/statements/client-redirect";
import { isWayBack } from "../../../contract/logic/suggested-actions";
import { listFindingSpans } from "../../../contract/logic/timeline";
import type { StrandedFacts } from "../../../contract/model/finding-facts";
import type { Finding } from "../../../contract/model/health";
import type { IncidentRecord, IncidentStatement, LossMeasurement } from "../../../contract/model/history/incident";
import type { LossTotal } from "../../../contract/model/history/period";
import type { LossComparison } from "../../../contract/model/plan-effects";
import type { RunRecord } from "../../../contract/model/recovery";
import { type IncidentContext, type ClusterPast, type IncidentPart, incidentSpreadMs } from "./group";

export interface ReplacedLeader {
  readonly member: string;
  readonly successor: string;
  readonly atMs: number;
}

export function listReplacedLeaders({ outage, history }: IncidentPart): readonly ReplacedLeader[] {
  const findLeaderBefore = (atMs: number): string | undefined =>
    history.episodes
      .flatMap(({ told, fromMs, untilMs }) =>
        told.kind === "role" &&
        hasRoleTrait(told, "leads") &&
        fromMs < outage.fromMs &&
        untilMs <= atMs &&
        untilMs >= outage.fromMs - incidentSpreadMs
          ? [told.member]
          : [],
      )
      .at(-1);
  return outage.takeovers.flatMap(({ member: successor, before, fromMs }) => {
    // A leader change names no predecessor after a long outage, or if monitoring began during the outage.
    const [down, ...alsoDown] = listDownMembers(outage.consequences);
    const member = before?.member ?? findLeaderBefore(fromMs) ?? (alsoDown.length === 0 ? down : undefined);
    return member === undefined || member === successor ? [] : [{ member, successor, atMs: fromMs }];
  });
}

function listReturnRuns({ runs, outage }: IncidentPart, { member }: ReplacedLeader): readonly RunRecord[] {
  return runs
    .filter((run) => run.approvedAt > outage.fromMs && run.state !== "refused")
    .filter((run) => (run.target === member && isWayBack(run)) || hasStartedReplaced(run, member))
    .toSorted((one, other) => one.approvedAt - other.approvedAt);
}

/** Returns true while the old leader's data is as the failover left it. After a rewind, a comparison would find nothing. */
export function isStillComparable(part: IncidentPart, leader: ReplacedLeader): boolean {
  const hasReplicated = part.history.episodes.some(
    ({ told, fromMs }) =>
      told.kind === "role" && told.member === leader.member && fromMs > leader.atMs && hasRoleTrait(told, "replica"),
  );
  const wasRewritten = listReturnRuns(part, leader).some(
    (run) => run.state === "done" || !hasRecoveryTrait(run, "rejoin"),
  );
  return !hasReplicated && !wasRewritten;
}

export function findMeasurement(
  record: IncidentRecord,
  { cluster }: ClusterPast,
  member: string,
): LossMeasurement | undefined {
  return record.losses.find((one) => one.clusterId === cluster.clusterId && one.member === member);
}

/** A scheduler's leader has no writes to lose. What happens to its jobs is stated by their own findings and runs. */
export function storesData({ cluster, current }: IncidentPart): boolean {
  return !hasTrait(current?.traits, `${cluster.engine}/title`, "no-data");
}

const levelByAnswer = { none: "ok", lost: "critical", unknown: "unknown" } as const;

/** Gives the answer for each leader that an incident replaced, and for each other run that is known to have lost data. */
export function listIncidentLosses({ incident, record }: IncidentContext): readonly DataLoss[] {
  return incident.parts.flatMap((part) => {
    const leaders = storesData(part) ? listReplacedLeaders(part) : [];
    // A rewind or rebuild discards the writes that the failover is already charged with.
    const isCovered = (run: RunRecord): boolean =>
      isCountedByFailover(part, run) ||
      leaders.some((one) => run === findPromotingRun(part, one) || listReturnRuns(part, one).includes(run));
    const others = part.outage.runs.filter((run) => !isCovered(run)).map((run) => assessRunLoss(run));
    const seen = (part.outage.events ?? []).filter(({ code }) => code === dataLostCode);
    const compared = leaders.map((leader) => assessReplacedLeader(record, part, leader));
    // A comparison of the old leader counts more exactly what a successor's position has shown to be lost.
    const isCounted = (one: Finding): boolean =>
      one.exit === undefined && compared.some(({ answer }) => answer === "lost");
    return [
      ...compared.filter(({ answer }) => seen.length === 0 || answer === "lost"),
      ...seen.filter((one) => !isCounted(one)).map(describeSeenLoss),
      ...others.filter(({ answer }) => answer === "lost"),
    ];
  });
}

/** The failover may belong to an earlier outage, if the old leader came back as a second one. */
function isCountedByFailover({ runs }: IncidentPart, run: RunRecord): boolean {
  if (!isWayBack(run)) return false;
  const earlier = runs
    .filter(({ approvedAt }) => approvedAt < run.approvedAt)
    .sort((one, other) => one.approvedAt - other.approvedAt);
  const comparisons = findReplacingRun(earlier, run.target)?.comparisons ?? [];
  return comparisons.some(({ member, count }) => member === run.target && (count ?? 0) > 0);
}

function describeSeenLoss(finding: Finding): DataLoss {
  const amount = finding.lostAmount === undefined ? null : { ...finding.lostAmount, isLowerBound: true };
  return { answer: "lost", amount, results: [getFindingMessage(finding, () => true)], losses: [], doubts: [] };
}

/** Says what an incident lost. "Nothing" needs proof; without it the loss is unknown. */
export function describeLosses(context: IncidentContext): IncidentStatement[] {
  const statements = listIncidentLosses(context).map((loss): IncidentStatement => ({
    level: levelByAnswer[loss.answer],
    messages: [...describeLoss(loss)],
  }));
  if (statements.length > 0) return [...statements, ...listSavedFiles(context)];
  return [{ level: "unknown", messages: [createMessage(`incident/loss.${explainMissingLoss(context)}`)] }];
}

function listSavedFiles({ incident }: IncidentContext): readonly IncidentStatement[] {
  return incident.parts.flatMap((part) =>
    listReplacedLeaders(part).flatMap((leader): readonly IncidentStatement[] => {
      const returnedAt = listReturnRuns(part, leader).find(({ state }) => state === "done")?.approvedAt ?? Infinity;
      const meanwhile = part.runs.filter(({ approvedAt }) => approvedAt > leader.atMs && approvedAt <= returnedAt);
      const saved = findSavedWrites(meanwhile, leader.member);
      return saved === undefined ? [] : [{ level: "ok", messages: [saved] }];
    }),
  );
}

export function sumIncidentLosses(context: IncidentContext): LossTotal {
  const losses = listIncidentLosses(context);
  if (losses.length > 0) return sumLosses(losses.map(toLossTotal));
  return { answer: explainMissingLoss(context) === "no-failover" ? "none-known" : "unknown", amounts: [] };
}

/** Says why an incident has no answer for any leader or run. */
function explainMissingLoss({ incident: { parts } }: IncidentContext): "open" | "not-measured" | "no-failover" {
  if (parts.every(({ outage }) => outage.severity === "slow")) return "no-failover";
  if (parts.filter(storesData).some(({ outage }) => outage.end !== "over")) return "open";
  const mayHaveLost = parts.some(
    (part) => part.outage.runs.some(({ risk }) => risk === "R3") || (storesData(part) && mayHaveLostWrites(part)),
  );
  return mayHaveLost ? "not-measured" : "no-failover";
}

function mayHaveLostWrites({ outage: { runs, takeovers, cause }, current }: IncidentPart): boolean {
  if (current?.isLossUnmeasured) return true;
  return runs.some(hasChangedLeader) || takeovers.length > 1 || (cause !== null && getFindingKind(cause) === "data");
}

function findPromotingRun({ runs, outage }: IncidentPart, { successor, atMs }: ReplacedLeader): RunRecord | undefined {
  return runs.findLast(
    (run) =>
      run.target === successor &&
      hasChangedLeader(run) &&
      run.approvedAt <= atMs &&
      (run.endedAt ?? Infinity) >= outage.fromMs,
  );
}

function assessReplacedLeader(record: IncidentRecord, part: IncidentPart, leader: ReplacedLeader): DataLoss {
  const { member, successor } = leader;
  const comparisons = listComparisons(record, part, leader);
  const run = findPromotingRun(part, leader);
  const [comparison] = comparisons;
  const uncompared = [createMessage("recovery/loss.not-compared", { member })];
  const unknown: DataLoss = { answer: "unknown", amount: null, results: [], losses: [], doubts: uncompared };
  const loss =
    run !== undefined ? assessRunLoss(run, comparisons) : comparison ? assessComparison(comparison) : unknown;
  if (loss.answer !== "unknown" || comparison !== undefined) return loss;
  if (run !== undefined && mayHaveUnloggedWrites(run)) return loss;
  // Where Evenkeel kept no comparison, a rejoin stands in for one: it refuses a server that has anything the primary lacks.
  const [first] = listReturnRuns(part, leader);
  const hasRejoined = first?.state === "done" && part.outage.runs.includes(first) && hasRecoveryTrait(first, "rejoin");
  if (hasRejoined && run?.comparisons === undefined && !(run?.effects ?? []).some(isLastingLoss))
    return {
      ...unknown,
      answer: "none",
      doubts: [],
      results: [createMessage("incident/loss.rejoined", { member, successor })],
    };
  return loss.doubts.length > 0 ? loss : unknown;
}

/** The fence of a host that returned has compared it too, possibly in another installation. */
function listComparisons(
  record: IncidentRecord,
  part: IncidentPart,
  leader: ReplacedLeader,
): readonly LossComparison[] {
  const { member, successor } = leader;
  const stranded = listFindingSpans(part.history).find(
    ({ finding: { code, facts }, fromMs }) =>
      code === strandedWritesCode &&
      readFacts<StrandedFacts>(facts).isDoubted === undefined &&
      getNamedMember(facts) === member &&
      readFacts<StrandedFacts>(facts).successor === successor &&
      fromMs >= leader.atMs &&
      fromMs <= part.outage.aftermathUntilMs,
  );
  const measured = findMeasurement(record, part, member);
  const fromCount = (count: number, measuredMs: number, isLowerBound: boolean): LossComparison => ({
    ...{ member, successor, measuredMs, count, unit: "transactions" },
    doubts: isLowerBound && count > 0 ? [createMessage("incident/loss.lower-bound")] : [],
  });
  const unit: LossComparison["unit"] =
    readFacts<StrandedFacts>(stranded?.finding.facts).unit === "keys" ? "keys" : "transactions";
  const [start] = listReturnRuns(part, leader).filter((run) => hasStartedReplaced(run, member));
  const atStart = (start?.comparisons ?? []).filter((one) => one.successor === successor || one.count === null);
  const own = [...(findPromotingRun(part, leader)?.comparisons ?? []), ...atStart];
  return mergeComparisons([
    ...(stranded
      ? [
          {
            ...fromCount(readFacts<StrandedFacts>(stranded.finding.facts).lostCount ?? NaN, stranded.fromMs, true),
            unit,
          },
        ]
      : []),
    ...(measured
      ? [measured.comparison ?? fromCount(measured.transactionCount, measured.measuredMs, measured.isLowerBound)]
      : []),
    ...own.filter((one) => one.member === member),
  ]);
}
