import type { Assessment } from "../../contract/model/assessment";
import type { Report, Reported } from "../../contract/model/report";
import { sentence, type Sentence } from "../../contract/i18n/message";

/** Exports within this interval count as one report, for example the same report saved in several formats. */
const oneSittingMs = 15 * 60_000;

/**
 * Returns the cluster's previous report, or null if there is none. Reports dated in the future because of a clock
 * change are ignored.
 */
export function lastReport(kept: readonly Reported[], clusterId: string, nowMs: number): Reported | null {
  return (
    kept
      .filter((one) => one.clusterId === clusterId && nowMs - one.untilMs >= oneSittingMs)
      .toSorted((one, other) => one.untilMs - other.untilMs)
      .at(-1) ?? null
  );
}

/** Adds a report to the saved list. Only this report and the previous one are retained per cluster. */
export function withReport(kept: readonly Reported[], now: Reported): Reported[] {
  const last = lastReport(kept, now.clusterId, now.untilMs);
  return [...kept.filter(({ clusterId }) => clusterId !== now.clusterId), ...(last === null ? [] : [last]), now];
}

/** Extracts the values that the next report compares to detect changes. */
export function reportedOf({ clusterId, members, tolerances }: Assessment, untilMs: number): Reported {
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
export function changesSince(last: Reported, now: Reported): NonNullable<Report["changes"]> {
  const names = ({ members }: Reported): readonly string[] => members.map(({ member }) => member);
  const [before, after] = [new Set(names(last)), new Set(names(now))];
  return {
    sinceMs: last.untilMs,
    joined: names(now).filter((one) => !before.has(one)),
    left: names(last).filter((one) => !after.has(one)),
    others: [...changedFigures(last, now), ...changedTolerances(last, now)],
  };
}

/** Describes changed values, grouping identical changes so that an upgrade of ten servers is one line. */
function changedFigures(last: Reported, now: Reported): readonly Sentence[] {
  const changed = new Map<string, { readonly facts: Record<string, string>; readonly members: string[] }>();
  for (const { member, figures } of now.members) {
    const then = last.members.find((one) => one.member === member)?.figures ?? [];
    for (const { name, value } of figures) {
      const before = then.find((one) => one.name === name)?.value ?? value;
      if (before === value) continue;
      const facts = { figure: name, before, after: value };
      const key = JSON.stringify(facts);
      changed.set(key, { facts, members: [...(changed.get(key)?.members ?? []), member] });
    }
  }
  return [...changed.values()].map(({ facts, members }) =>
    sentence("report/changed-figure", { ...facts, members: members.join(", ") }),
  );
}

function changedTolerances(last: Reported, now: Reported): readonly Sentence[] {
  return now.tolerances.flatMap(({ object, tolerates }) => {
    const before = last.tolerances.find((one) => JSON.stringify(one.object) === JSON.stringify(object))?.tolerates;
    return before === undefined || before === tolerates
      ? []
      : [sentence("report/changed-tolerance", { ...object.facts, object: object.code, before, after: tolerates })];
  });
}
