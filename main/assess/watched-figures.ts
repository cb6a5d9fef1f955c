import type { Evidence, Figure } from "../../contract/model/figure";
import type { NamedFigure, Subject } from "../../contract/model/health";
import { seriesId } from "../../contract/model/history";

/** What an assessment has, and its parts before it is made. */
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

/** One figure of one server or host. */
export interface Marked {
  readonly series: string;
  readonly name: string;
  readonly figure: Figure;
  readonly who: string;
  readonly subject: Subject;
  readonly node: string;
  /** Only the like are compared: a leader has other work than its followers, and so has its host. */
  readonly kind: string;
  readonly notableRise: number;
}

/** Those that are worse the higher they are, as their engine says. */
export function watchedFigures(shown: ShownFigures): readonly Marked[] {
  return markedFigures(shown, ({ notableRise }) => notableRise !== undefined);
}

/** Each server's rate of work, for which less is worse. */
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

/** By series, the last readings of each watched figure, the newest last. */
export type LastReadings = ReadonlyMap<string, readonly Seen[]>;

export const readingsCompared = 5;
/** The current minute and the five before it. */
export const minutesCompared = 6;
/** Two readings further apart have a time between them in which nobody looked, as when the desktop slept. A large fleet is read minutes apart. */
const longestGapMs = 600_000;

/** Pure. One more reading of each; what was not read now begins anew, and what was kept from the round before counts once. */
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
  // A drop must last for minutes, so of throughput the highest reading of each minute is kept.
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
