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

/** The baselines and recent readings from before this poll, by series. */
export interface Before {
  /** The baseline for this time of day; null or absent if there is too little history. */
  readonly usual: ReadonlyMap<string, Range | null>;
  readonly last: LastReadings;
}

/** A metric's current value: the median of its recent readings, which a single spike does not affect. */
interface Current {
  readonly of: Marked;
  readonly value: number;
  readonly own: Range | null;
}

interface Odd {
  readonly one: Current;
  /** The ratio of the value to its baseline. */
  readonly times: number;
  readonly facts: Readonly<Record<string, Fact>>;
}

export interface Oddities {
  readonly alone: readonly Detection[];
  readonly together: readonly Detection[];
}

/**
 * Peers are compared only in groups of at least this size. With three members, one is the leader and the other two may
 * differ by chance.
 */
const fewestAlike = 4;

/**
 * Detects metric anomalies that may precede a failure. For each host, and for rises on many hosts at once, only the
 * worst metric is reported, with a mention of the second worst. Hosts in `ailing` already have a more serious finding
 * and are skipped.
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
    // A rise on many hosts is expected if they are taking over the work of a host that is down.
    together: ailing.size > 0 ? [] : detection(together, { kind: "cluster" }),
  };
}

/** Groups the current values by metric name, keeping only groups in which some value reaches the anomaly threshold. */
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

/**
 * Finds values far above both most peers and their own baseline. If there are too few peers, the value must exceed
 * every server's baseline for this time of day.
 */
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

/** Server metrics take priority over host metrics, because clients notice them. */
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

/** Anomalies are only hints, so their level never exceeds `watch`. */
export const oddRules: readonly HealthRule<Oddities>[] = [
  { code: "assess/OddTogether", level: "watch", explains: ["assess/OddFigure"], find: ({ together }) => together },
  { code: "assess/OddFigure", level: "watch", find: ({ alone }) => alone },
];
