import type { Evidence, Figure } from "../../contract/model/figure";
import type { NamedFigure, Subject } from "../../contract/model/health";
import { seriesId } from "../../contract/model/history";

/**
 * The metrics of a cluster's members and nodes. Both a finished assessment and one under construction have this shape.
 */
export interface ShownFigures {
  readonly members: readonly {
    readonly member: string;
    readonly node: string;
    readonly role: Figure;
    readonly figures: readonly NamedFigure[];
  }[];
  readonly nodes: readonly { readonly node: string; readonly figures: readonly NamedFigure[] }[];
}

export interface Figures extends ShownFigures {
  readonly evidence: readonly Evidence[];
}

/** One metric of one server or host. */
export interface Marked {
  readonly series: string;
  readonly name: string;
  readonly figure: Figure;
  readonly who: string;
  readonly subject: Subject;
  readonly node: string;
  /**
   * The peer group, based on roles. A leader and its host are not compared with followers, because their workloads
   * differ.
   */
  readonly kind: string;
  readonly notableRise: number;
}

/** Returns the metrics for which the engine sets an anomaly threshold. Higher values are worse. */
export function watchedFigures(shown: ShownFigures): readonly Marked[] {
  return markedFigures(shown, ({ notableRise }) => notableRise !== undefined);
}

/** Returns each server's throughput metric. Lower values are worse. */
export function listThroughput({ members }: ShownFigures): readonly Marked[] {
  return markedFigures({ members, nodes: [] }, ({ name }) => /\/figure\.(?:commandRate|requests|messages)$/.test(name));
}

export function markedFigures(
  { members, nodes }: ShownFigures,
  isMarked: (figure: NamedFigure) => boolean,
): readonly Marked[] {
  const marked = (
    kind: "member" | "node",
    figures: readonly NamedFigure[],
    whose: Pick<Marked, "who" | "subject" | "node" | "kind">,
  ): readonly Marked[] =>
    figures.filter(isMarked).map(({ name, figure, notableRise = 0 }) => ({
      series: seriesId({ kind, name: whose.who, figure: name }),
      name,
      figure,
      notableRise,
      ...whose,
    }));
  const rolesOn = new Map<string, string[]>();
  const ofMembers = members.flatMap(({ member, node, role, figures }) => {
    const kind = role.state === "known" ? String(role.value) : "";
    rolesOn.set(node, [...(rolesOn.get(node) ?? []), kind]);
    return marked("member", figures, { who: member, subject: { kind: "member", member }, node, kind });
  });
  const ofNodes = nodes.flatMap(({ node, figures }) => {
    const kind = (rolesOn.get(node) ?? []).toSorted().join(" ");
    return marked("node", figures, { who: node, subject: { kind: "node", node }, node, kind });
  });
  return [...ofMembers, ...ofNodes];
}

interface Seen {
  readonly takenAt: number;
  readonly value: number;
}

/** The recent readings of each watched metric by series, oldest first. */
export type LastReadings = ReadonlyMap<string, readonly Seen[]>;

export const readingsCompared = 5;
/** The current minute and the five before it. */
export const minutesCompared = 6;
/**
 * Readings further apart than this indicate a monitoring gap, for example while the computer was asleep. Polls of a
 * large fleet can be minutes apart.
 */
const longestGapMs = 600_000;

/**
 * Appends the current reading to each series. A series that could not be read starts over, and a cached reading is
 * counted only once.
 */
export function withReadings(before: LastReadings, now: Figures): LastReadings {
  const takenAt = new Map(now.evidence.map((one) => [one.id, one.takenAt]));
  const last = new Map<string, readonly Seen[]>();
  for (const { series, figure } of watchedFigures(now)) {
    if (figure.state !== "known" || typeof figure.value !== "number") continue;
    const atMs = takenAt.get(figure.evidence) ?? NaN;
    const earlier = before.get(series) ?? [];
    const sinceMs = atMs - (earlier.at(-1)?.takenAt ?? -Infinity);
    const goesOn = sinceMs > 0 && sinceMs <= longestGapMs ? earlier.slice(1 - readingsCompared) : [];
    last.set(series, sinceMs === 0 ? earlier : [...goesOn, { takenAt: atMs, value: figure.value }]);
  }
  // A drop must last for minutes, so only the highest throughput reading of each minute is stored.
  for (const { series, figure } of listThroughput(now)) {
    if (figure.state !== "known" || typeof figure.value !== "number") continue;
    const minuteMs = Math.floor((takenAt.get(figure.evidence) ?? NaN) / 60_000) * 60_000;
    const earlier = before.get(series) ?? [];
    const newest = earlier.at(-1);
    const sinceMs = minuteMs - (newest?.takenAt ?? -Infinity);
    const kept = sinceMs === 0 ? earlier.slice(0, -1) : sinceMs > 0 && sinceMs <= longestGapMs ? earlier : [];
    const value = sinceMs === 0 ? Math.max(figure.value, newest?.value ?? 0) : figure.value;
    last.set(series, [...kept, { takenAt: minuteMs, value }].slice(-minutesCompared));
  }
  return last;
}
