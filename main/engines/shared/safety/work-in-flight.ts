// A planned stop or change of leader names the backups, long transactions and jobs that it would end.
import { createMessage } from "../../../../contract/i18n/message";
import { formatNameList } from "../../../../contract/logic/verdicts";
import { toWarnings, type Warning } from "../../../../contract/model/warning";
import { removeDuplicates } from "../../api/plan-parts";
import type { PlanLookup, RoleChange, Step } from "../../api/recovery";
import type { EngineSafetyFacts, TakeoverGroup } from "../../api/safety";
import type { Interruption, WorkInFlight, WorkReading } from "../../api/work-in-flight";

/** A shorter transaction or job is ordinary traffic, which a client repeats after any disconnection. */
export const longTransactionMs = 30_000;

type DeclaredChange = RoleChange & Pick<Step, "stops" | "disconnects">;

export function warnOfEndedWork<S>(
  facts: EngineSafetyFacts<S>,
  snapshot: S,
  changes: readonly DeclaredChange[],
  lookUp: PlanLookup,
): readonly Warning[] {
  const changesLeader = changes.some((one) => (one.promotes ?? one.replacesByElection) !== undefined);
  const groups = changesLeader ? facts.listTakeoverGroups(snapshot) : [];
  const interruptions = removeDuplicates(changes.flatMap((change) => listInterruptions(change, groups)));
  return removeDuplicates(interruptions.map(({ member }) => member)).flatMap((member) => {
    const own = interruptions.filter((one) => one.member === member);
    return describeEndedWork(
      member,
      own.flatMap((one) => facts.readWorkInFlight(snapshot, one, lookUp)),
    );
  });
}

function listInterruptions(change: DeclaredChange, groups: readonly TakeoverGroup[]): readonly Interruption[] {
  const interruptions = groups.flatMap((group) => listHandoverParts(change, group));
  if (change.stops !== undefined) interruptions.push({ member: change.stops, kind: "stop" });
  if (change.disconnects !== undefined) interruptions.push({ member: change.disconnects, kind: "disconnect" });
  return interruptions;
}

function listHandoverParts(
  { promotes, replacesByElection }: RoleChange,
  { leader, candidates }: TakeoverGroup,
): readonly Interruption[] {
  // A promotion in an outage is not planned, and must not wait for more readings.
  if (leader === null) return [];
  if (leader !== replacesByElection && !candidates.some(({ member }) => member === promotes)) return [];
  return [
    { member: leader, kind: "demotion" },
    ...candidates.map(({ member }): Interruption => ({
      member,
      kind: member === promotes ? "promotion" : "new-leader",
    })),
  ];
}

/** Names each backup on its own, and a member's transactions and jobs in one sentence each. */
function describeEndedWork(member: string, readings: readonly WorkReading[]): readonly Warning[] {
  const work = listOldestByName(readings.flatMap((one) => (one?.kind === "value" ? one.value : [])));
  const warnings = work
    .filter(({ kind }) => kind === "backup")
    .map(({ name, ageMs }) => {
      const age = ageMs === null ? "safety/work.running" : "safety/work.running-for";
      return createMessage("safety/warning.ends-backup", { member, name, age, ...(ageMs !== null && { ageMs }) });
    });
  const transactions = work.filter(({ kind, ageMs }) => kind === "transaction" && (ageMs ?? 0) >= longTransactionMs);
  const longestMs = transactions[0]?.ageMs ?? null;
  if (longestMs !== null)
    warnings.push(
      createMessage("safety/warning.ends-transactions", { member, ageMs: longestMs, ...countAndName(transactions) }),
    );
  const jobs = work.filter(({ kind, ageMs }) => kind === "job" && (ageMs ?? Infinity) >= longTransactionMs);
  if (jobs.length > 0) warnings.push(createMessage("safety/warning.ends-jobs", { member, ...countAndName(jobs) }));
  const [problem] = readings.flatMap((one) => (one === null || one.kind === "value" ? [] : one.reason));
  if (problem !== undefined)
    warnings.push(
      createMessage("safety/warning.work-unread", { ...problem.facts, checked: member, checkProblem: problem.code }),
    );
  return toWarnings(["work-ended now"], ...warnings);
}

/** Returns the oldest first. A parallel dump has several sessions under one name. */
function listOldestByName(work: readonly WorkInFlight[]): readonly WorkInFlight[] {
  const byName = new Map<string, WorkInFlight>();
  for (const one of work.toSorted((first, second) => (second.ageMs ?? 0) - (first.ageMs ?? 0)))
    if (!byName.has(one.name)) byName.set(one.name, one);
  return [...byName.values()];
}

function countAndName(work: readonly WorkInFlight[]): { readonly count: number; readonly names: string } {
  return { count: work.length, names: formatNameList(work.map(({ name }) => name)) };
}
