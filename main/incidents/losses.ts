import { type MessageCode, createMessage } from "../../contract/i18n/message";
import { getFindingKind, hasRoleTrait, hasRecoveryTrait } from "../../contract/logic/traits";
import { listDownMembers, strandedWritesCode } from "../../contract/logic/findings";
import { hasLostData, isKnownLoss } from "../../contract/logic/run-caveat";
import { hasChangedLeader } from "../../contract/logic/statements/client-redirect";
import { listFindingSpans } from "../../contract/logic/timeline";
import type { HealthLevel } from "../../contract/model/health";
import type { IncidentRecord, IncidentStatement, LossMeasurement } from "../../contract/model/history/incident";
import type { RunRecord } from "../../contract/model/recovery";
import { type ClusterPast, type IncidentPart, incidentSpreadMs } from "./group";
import type { IncidentContext } from "./summary";

export interface ReplacedLeader {
  readonly member: string;
  readonly successor: string;
  readonly atMs: number;
}

/** The recoveries that bring a replaced leader back, least drastic first. */
export const waysBack = ["rejoin", "rewind", "rebuild"] as const;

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
    .filter(
      (run) =>
        run.target === member &&
        run.approvedAt > outage.fromMs &&
        run.state !== "refused" &&
        hasRecoveryTrait(run, ...waysBack),
    )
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

/** Says what an incident lost. "Nothing" needs a comparison; without one the loss is unknown. */
export function describeLosses(context: IncidentContext): IncidentStatement[] {
  const { parts } = context.incident;
  const statements = parts.flatMap((part): readonly IncidentStatement[] => [
    ...listReplacedLeaders(part).map((leader) => describeReplacedLeader(context, part, leader)),
    ...part.outage.runs.filter(hasLostData).map((run): IncidentStatement => ({
      level: "critical",
      messages: [
        createMessage("recovery/note.lost"),
        ...(run.effects ?? []).filter(isKnownLoss).map(({ message }) => message),
      ],
    })),
  ]);
  if (statements.length > 0) return statements;
  const isOpen = parts.some(({ outage }) => outage.end !== "over");
  const mayHaveLost = parts.some(
    ({ outage }) =>
      outage.runs.some((run) => hasChangedLeader(run) || run.risk === "R3") ||
      outage.takeovers.length > 1 ||
      (outage.cause !== null && getFindingKind(outage.cause) === "data"),
  );
  return [
    {
      level: "unknown",
      messages: [
        createMessage(
          isOpen ? "incident/loss.open" : mayHaveLost ? "incident/loss.not-measured" : "incident/loss.no-failover",
        ),
      ],
    },
  ];
}

function describeReplacedLeader(
  { record }: IncidentContext,
  part: IncidentPart,
  leader: ReplacedLeader,
): IncidentStatement {
  const { member, successor } = leader;
  const measured = findMeasurement(record, part, member);
  const state = (level: HealthLevel, code: MessageCode): IncidentStatement => ({
    level,
    messages: [
      createMessage(code, {
        member,
        successor,
        ...(measured && { count: measured.transactionCount }),
      }),
    ],
  });
  // The fence of a host that returned has compared it too, whether or not anybody opened the incident.
  const stranded = listFindingSpans(part.history).find(
    ({ finding: { code, facts }, fromMs }) =>
      code === strandedWritesCode &&
      facts["member"] === member &&
      facts["successor"] === successor &&
      fromMs >= leader.atMs &&
      fromMs <= part.outage.aftermathUntilMs,
  )?.finding;
  const count = Number(stranded?.facts["lostCount"] ?? 0);
  if (count > (measured?.transactionCount ?? 0))
    return { level: "critical", messages: [createMessage("incident/loss.at-least", { member, successor, count })] };
  if (measured !== undefined) {
    if (measured.transactionCount > 0)
      return state("critical", measured.isLowerBound ? "incident/loss.at-least" : "incident/loss.amount");
    // A replication filter loses data without leaving a gap in the log.
    return part.outage.runs.some(hasLostData)
      ? state("watch", "incident/loss.no-gap")
      : state("ok", "incident/loss.nothing");
  }
  // A rejoin refuses a server that has anything the primary lacks.
  const [first] = listReturnRuns(part, leader);
  if (
    first?.state === "done" &&
    part.outage.runs.includes(first) &&
    hasRecoveryTrait(first, "rejoin") &&
    !part.outage.runs.some(hasLostData)
  )
    return state("ok", "incident/loss.rejoined");
  return state("unknown", "incident/loss.unknown");
}
