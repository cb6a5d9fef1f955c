import type { Assessment } from "../../../contract/model/assessment";
import type { Report, ReportComparisonBaseline } from "../../../contract/model/history/report";
import { createMessage, type Message } from "../../../contract/i18n/message";

/** Exports within this interval count as one report, for example the same report saved in several formats. */
const sameReportWindowMs = 15 * 60_000;

/**
 * Returns the cluster's previous report, or null if there is none. Reports dated in the future because of a clock
 * change are ignored.
 */
export function findPreviousReport(
  saved: readonly ReportComparisonBaseline[],
  clusterId: string,
  nowMs: number,
): ReportComparisonBaseline | null {
  return (
    saved
      .filter((one) => one.clusterId === clusterId && nowMs - one.untilMs >= sameReportWindowMs)
      .toSorted((one, other) => one.untilMs - other.untilMs)
      .at(-1) ?? null
  );
}

/**
 * Adds a report's baseline (the values that the next report is compared with) to the saved list. Only the latest two
 * are retained per cluster.
 */
export function addReportBaseline(
  saved: readonly ReportComparisonBaseline[],
  now: ReportComparisonBaseline,
): ReportComparisonBaseline[] {
  const last = findPreviousReport(saved, now.clusterId, now.untilMs);
  return [...saved.filter(({ clusterId }) => clusterId !== now.clusterId), ...(last === null ? [] : [last]), now];
}

/**
 * Extracts the values that the next report compares to list what changed: the servers, their roles, their text-valued
 * metrics, and how many failures the cluster can tolerate.
 */
export function toReportBaseline(
  { clusterId, members, tolerances }: Assessment,
  untilMs: number,
): ReportComparisonBaseline {
  return {
    clusterId,
    untilMs,
    members: members.map(({ member, role, figures }) => ({
      member,
      figures: [{ name: "report/role", figure: role }, ...figures].flatMap(({ name, figure }) =>
        figure.state === "known" && typeof figure.value === "string" ? [{ name, value: figure.value }] : [],
      ),
    })),
    tolerances: tolerances.flatMap(({ object, tolerates }) => (tolerates === null ? [] : [{ object, tolerates }])),
  };
}

/** Lists the changes between two reports. A value that is unknown in either report does not count as a change. */
export function compareReports(
  last: ReportComparisonBaseline,
  now: ReportComparisonBaseline,
): NonNullable<Report["changes"]> {
  const listMemberNames = ({ members }: ReportComparisonBaseline): readonly string[] =>
    members.map(({ member }) => member);
  const [before, after] = [new Set(listMemberNames(last)), new Set(listMemberNames(now))];
  return {
    sinceMs: last.untilMs,
    joined: listMemberNames(now).filter((one) => !before.has(one)),
    left: listMemberNames(last).filter((one) => !after.has(one)),
    others: [...describeMetricChanges(last, now), ...describeToleranceChanges(last, now)],
  };
}

/** Describes changed values, grouping identical changes so that an upgrade of ten servers is one line. */
function describeMetricChanges(last: ReportComparisonBaseline, now: ReportComparisonBaseline): readonly Message[] {
  const changed = new Map<string, { readonly facts: Record<string, string>; readonly members: string[] }>();
  for (const { member, figures } of now.members) {
    const previousMetrics = last.members.find((one) => one.member === member)?.figures ?? [];
    for (const { name, value } of figures) {
      const before = previousMetrics.find((one) => one.name === name)?.value ?? value;
      if (before === value) continue;
      const params = { figure: name, before, after: value };
      const key = JSON.stringify(params);
      changed.set(key, { facts: params, members: [...(changed.get(key)?.members ?? []), member] });
    }
  }
  return [...changed.values()].map(({ facts, members }) =>
    createMessage("report/changed-figure", { ...facts, members: members.join(", ") }),
  );
}

function describeToleranceChanges(last: ReportComparisonBaseline, now: ReportComparisonBaseline): readonly Message[] {
  return now.tolerances.flatMap(({ object, tolerates }) => {
    const before = last.tolerances.find((one) => JSON.stringify(one.object) === JSON.stringify(object))?.tolerates;
    return before === undefined || before === tolerates
      ? []
      : [createMessage("report/changed-tolerance", { ...object.facts, object: object.code, before, after: tolerates })];
  });
}
