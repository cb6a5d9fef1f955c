// Gives findings the largest parts that the activity record has. It reads nothing.
import { readFacts } from "../../../../contract/i18n/facts";
import { createMessage, type Message } from "../../../../contract/i18n/message";
import { mergeSpans, sumBy } from "../../../../contract/logic/activity";
import { divideTotal, hasParts } from "../../../../contract/logic/parts";
import { redactAll } from "../../../../contract/logic/redact";
import { hasRoleTrait } from "../../../../contract/logic/traits";
import type { ActivitySpan, OperationKind, OperationRow, SessionRow } from "../../../../contract/model/activity";
import type { HeavyWorkFacts } from "../../../../contract/model/finding-facts";
import type { Finding, MemberHealthAndMetrics } from "../../../../contract/model/health";
import type { Breakdown, Part } from "../../../../contract/model/parts";
import { listPartsSources, type DeclaredParts, type RecordedParts } from "../../../engines/api/totals";
import type { JudgedServer } from "./findings";

type Member = Pick<MemberHealthAndMetrics, "member" | "node" | "role" | "roleTraits">;

interface RecentWork {
  readonly member: string;
  readonly node: string;
  /** The last minute. */
  readonly span: ActivitySpan;
  /** The last few minutes, for the rows that are read only about once a minute. */
  readonly longer: ActivitySpan;
}

const objectKinds = ["index", "topic", "table", "path"] as const;
/** Fewer sessions are chance sightings on a server that is nearly idle. */
const minSessions = 0.2;

const dividers: Readonly<Record<RecordedParts, (work: RecentWork) => readonly Breakdown[]>> = {
  work: (work) => [
    ...pickFirst(divideSessions(work, "client"), divideOperations(work, "client")),
    ...pickFirst(divideSessions(work, "what"), divideOperations(work, "statement"), divideOperations(work, "command")),
    ...pickFirst(divideSessions(work, "blockedBy"), ...objectKinds.map((kind) => divideOperations(work, kind))),
  ],
  failures: (work) => [
    ...pickFirst(divideFailed(work, "statement"), divideFailed(work, "command")),
    ...pickFirst(divideOperations(work, "client")),
    ...pickFirst(...objectKinds.map((kind) => divideOperations(work, kind))),
  ],
  writes: divideWrites,
  "leader-writes": (work) => [...divideWrites(work), ...pickFirst(divideSessions(work, "client"))],
  programs: ({ node, span }) => {
    const parts = span.programs.flatMap(({ program, cpuCores }) =>
      program === null || cpuCores === null ? [] : { name: program, amount: cpuCores },
    );
    return pickFirst(divideTotal(createMessage("parts/processors", { node }), "ratio", parts, null));
  },
};

export function addRecordedParts(
  finding: Finding,
  declared: DeclaredParts<never> | undefined,
  members: readonly Member[],
  judged: readonly JudgedServer[],
): Finding {
  const sources = listPartsSources(declared).flatMap((one) =>
    typeof one === "function" || one === "stored-objects" ? [] : one,
  );
  if (sources.length === 0) return finding;
  const found = sources.flatMap((source) => {
    const member = selectMember(finding, source, members);
    const server = judged.find((one) => one.server.member === member?.member);
    if (member === undefined || server === undefined) return [];
    const spans = { span: mergeSpans(server.recent.steps), longer: mergeSpans(server.recent.minutes) };
    return dividers[source]({ ...member, ...spans });
  });
  const unknown = { title: createMessage("parts/work"), reason: createMessage("parts/unrecorded") };
  const added = found.length > 0 ? redactAll(found).filter((one) => !isInTitle(one, finding)) : [unknown];
  return { ...finding, parts: [...(finding.parts ?? []), ...added] };
}

/** A slow finding quotes the work that makes its load. If there is no other, a list would only repeat it. */
function isInTitle(breakdown: Breakdown, { facts }: Finding): boolean {
  return hasParts(breakdown) && breakdown.parts.every(({ name }) => name === readFacts<HeavyWorkFacts>(facts).name);
}

function selectMember({ subject }: Finding, source: RecordedParts, members: readonly Member[]): Member | undefined {
  if (subject.kind === "node") return members.find(({ node }) => node === subject.node);
  const leaders = members.filter((one) => hasRoleTrait(one, "leads"));
  const soleLeader = leaders.length === 1 ? leaders[0] : undefined;
  const own = members.find(({ member }) => subject.kind !== "cluster" && member === subject.member);
  return (source === "leader-writes" ? soleLeader : undefined) ?? own ?? leaders[0];
}

function pickFirst(...all: readonly Breakdown[]): readonly Breakdown[] {
  return all.filter(hasParts).slice(0, 1);
}

function divideSessions({ member, span }: RecentWork, field: "client" | "what" | "blockedBy"): Breakdown {
  const getSessions = ({ activeMs }: SessionRow): number => activeMs / Math.max(1, span.sampledMs);
  const rows = span.sessions.filter(({ wait }) => field !== "blockedBy" || wait === "lock");
  const total = sumBy(rows, getSessions);
  const parts = rows.flatMap((row) => {
    const name = row[field];
    return name == null || total < minSessions ? [] : { name, amount: getSessions(row) };
  });
  return divideTotal(createMessage(`parts/sessions.${field}`, { member }), "count", parts, total);
}

/** Time says more than a count, where the server measures it. */
function divideOperations({ member, span, longer }: RecentWork, kind: OperationKind): Breakdown {
  const { operations, observedMs } = span.operations.some((row) => row.kind === kind) ? span : longer;
  const rows = operations.filter((row) => row.kind === kind);
  const facts = { member, by: `parts/by.${kind}` };
  const getRate = ({ requests }: OperationRow): number => (requests * 1_000) / Math.max(1, observedMs);
  const busyMs = sumBy(rows, (row) => row.busyMs ?? 0);
  if (busyMs === 0)
    return divideTotal(
      createMessage("parts/requests", facts),
      "per-second",
      toParts(rows, getRate),
      sumBy(rows, getRate),
    );
  const describe = (row: OperationRow): Message =>
    createMessage("parts/note.each", { rate: getRate(row), eachMs: (row.busyMs ?? 0) / Math.max(1, row.requests) });
  const shares = toParts(rows, (row) => (row.busyMs ?? 0) / busyMs, describe);
  return divideTotal(createMessage("parts/time", facts), "ratio", shares, null);
}

function divideFailed({ member, span }: RecentWork, kind: OperationKind): Breakdown {
  const rows = span.operations.filter((row) => row.kind === kind);
  const getRate = ({ failed = 0 }: OperationRow): number => (failed * 1_000) / Math.max(1, span.observedMs);
  const title = createMessage("parts/failed", { member, by: `parts/by.${kind}` });
  return divideTotal(title, "per-second", toParts(rows, getRate), sumBy(rows, getRate));
}

function divideWrites(work: RecentWork): readonly Breakdown[] {
  const { tables, tablesMs = 0 } = work.span.tables.length > 0 ? work.span : work.longer;
  const parts = tables.map(({ name, writtenRows = 0, deletedRows = 0 }) => ({
    name,
    amount: ((writtenRows + deletedRows) * 1_000) / Math.max(1, tablesMs),
  }));
  return pickFirst(
    divideTotal(createMessage("parts/written-rows", { member: work.member }), "per-second", parts),
    ...[...objectKinds, "statement" as const, "command" as const].map((kind) => divideOperations(work, kind)),
  );
}

/** The sum of the lighter rows has no name, and counts only in the total. */
function toParts(
  rows: readonly OperationRow[],
  getAmount: (row: OperationRow) => number,
  describe?: (row: OperationRow) => Message,
): Part[] {
  return rows.flatMap((row) =>
    row.name === null ? [] : { name: row.name, amount: getAmount(row), ...(describe && { note: describe(row) }) },
  );
}
