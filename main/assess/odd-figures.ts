import type { Subject } from "../../contract/model/health";
import type { Fact } from "../../contract/i18n/message";
import type { Detection, HealthRule } from "../engine/engine";
import { isAbove, median, most, outliers, widest, type Range } from "./usual";
import {
  readingsCompared,
  watchedFigures,
  withReadings,
  type Figures,
  type LastReadings,
  type Marked,
} from "./watched-figures";

/** What was before this round, by series. */
export interface Before {
  /** At this time of day; null or left out where too little is known of it. */
  readonly usual: ReadonlyMap<string, Range | null>;
  readonly last: LastReadings;
}

/** A figure as it is now: the middle of its last readings, which one that stands out does not move. */
interface Current {
  readonly of: Marked;
  readonly value: number;
  readonly own: Range | null;
}

interface Odd {
  readonly one: Current;
  /** How many times what is usual. */
  readonly times: number;
  readonly facts: Readonly<Record<string, Fact>>;
}

export interface Oddities {
  readonly alone: readonly Detection[];
  readonly together: readonly Detection[];
}

/** Few are compared with nobody: of three one leads, and the other two may be told apart by chance. */
const fewestAlike = 4;

/**
 * Pure. What is odd before anything breaks. Of a host only the oddest figure is told, with the next one beside it, and so it is of what rose on
 * many at once. `ailing`: hosts of which something worse is told already.
 */
export function odditiesOf(now: Figures, before: Before, ailing: ReadonlySet<string>): Oddities {
  const together: Odd[] = [];
  const alone = new Map<string, Odd[]>();
  for (const group of currentFigures(now, before)) {
    const risen = group.filter((one) => one.own !== null && isOdd(one, one.own));
    if (risen.length > Math.max(1, outliers(group.length))) together.push(risenTogether(risen, group.length));
    else
      for (const odd of oddOnesOf(group)) {
        const { node } = odd.one.of;
        if (!ailing.has(node)) alone.set(node, [...(alone.get(node) ?? []), odd]);
      }
  }
  return {
    alone: [...alone.values()].flatMap((all) => detection(all)),
    // Whoever does the work of a host that is down has more of it.
    together: ailing.size > 0 ? [] : detection(together, { kind: "cluster" }),
  };
}

/** Each figure on all that have it, where one of them is high enough to be worth a word at all. */
function currentFigures(now: Figures, { usual, last }: Before): readonly (readonly Current[])[] {
  const seen = withReadings(last, now);
  const byName = new Map<string, Current[]>();
  for (const of of watchedFigures(now)) {
    const readings = seen.get(of.series) ?? [];
    if (readings.length < readingsCompared) continue;
    const group = byName.get(of.name) ?? [];
    byName.set(of.name, group);
    group.push({ of, value: median(readings.map(({ value }) => value)), own: usual.get(of.series) ?? null });
  }
  return [...byName.values()].filter((group) => group.some(({ of, value }) => value >= of.notableRise));
}

function isOdd({ of, value }: Pick<Current, "of" | "value">, range: Range): boolean {
  return isAbove(value, range, of.notableRise);
}

/** Far above most of its kind and above its own past; where it has too few of its kind, above what any of them ever was at this time of day. */
function oddOnesOf(group: readonly Current[]): readonly Odd[] {
  const owns = group.flatMap(({ own }) => own ?? []);
  const anyOfThem = owns.length === 0 ? null : widest(owns);
  return [...new Set(group.map(({ of }) => of.kind))].flatMap((kind) => {
    const alike = group.filter(({ of }) => of.kind === kind);
    const peers = alike.length < fewestAlike ? null : most(alike.map(({ value }) => ({ low: value, high: value })));
    return alike.flatMap((one) => {
      const past = peers === null ? anyOfThem : one.own;
      const compared = [peers, past].flatMap((range) => range ?? []);
      if (compared.length === 0 || !compared.every((range) => isOdd(one, range))) return [];
      const how = peers === null ? "assess/odd.past" : past === null ? "assess/odd.peers" : "assess/odd.both";
      const facts = {
        compared: how,
        now: one.value,
        ...(peers !== null && { peersLow: peers.low, peersHigh: peers.high }),
        ...(past !== null && { pastLow: past.low, pastHigh: past.high }),
      };
      return [{ one, times: timesOf(one, widest(compared)), facts }];
    });
  });
}

function risenTogether(risen: readonly Current[], of: number): Odd {
  const now = widest(risen.map(({ value }) => ({ low: value, high: value })));
  const past = widest(risen.flatMap(({ own }) => own ?? []));
  const one = risen.reduce((most, other) => (other.value > most.value ? other : most));
  const facts = { count: risen.length, of, low: now.low, high: now.high, pastLow: past.low, pastHigh: past.high };
  return { one, times: timesOf(one, past), facts };
}

function timesOf({ of, value }: Current, { high }: Range): number {
  return value / Math.max(high, of.notableRise);
}

/** What clients feel, a server's figure, goes before what its host says. */
function detection(odd: readonly Odd[], subject?: Subject): readonly Detection[] {
  const isOfHost = ({ one }: Odd): number => Number(one.of.subject.kind === "node");
  const [worst, next] = odd.toSorted((a, b) => isOfHost(a) - isOfHost(b) || b.times - a.times);
  if (worst?.one.of.figure.state !== "known") return [];
  const { who, name, notableRise, figure } = worst.one.of;
  return [
    {
      subject: subject ?? worst.one.of.subject,
      facts: { who, figure: name, unit: figure.unit, rise: notableRise, also: next?.one.of.name ?? "", ...worst.facts },
      evidence: [figure.evidence],
    },
  ];
}

/** They say what is unlike itself, and never more than that it is worth a look. */
export const oddRules: readonly HealthRule<Oddities>[] = [
  { code: "assess/OddTogether", level: "watch", explains: ["assess/OddFigure"], find: ({ together }) => together },
  { code: "assess/OddFigure", level: "watch", find: ({ alone }) => alone },
];
