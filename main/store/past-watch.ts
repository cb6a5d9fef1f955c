import type { Assessment } from "../../contract/model/assessment";
import { isSeenOnce } from "../../contract/logic/findings";
import { mostEvidence, type Finding } from "../../contract/model/health";
import type { LogLine } from "../../contract/model/logs";
import type { Told } from "../../contract/model/past";

/** A time in which a cluster was read again and again, and what is so of it now. */
export interface Watch {
  readonly clusterId: string;
  readonly fromMs: number;
  /** The last reading. */
  readonly seenMs: number;
  /** Readings further apart than this have a time between them in which nobody looked. */
  readonly gapMs: number;
  readonly open: ReadonlyMap<string, EpisodeRow>;
}

/** An episode as it is kept; one without an end lasts as long as its watch. */
export interface EpisodeRow {
  readonly clusterId: string;
  readonly watchMs: number;
  readonly key: string;
  readonly fromMs: number;
  readonly overMs: number | null;
  readonly told: Told;
}

/** The app may be started anew, or a slow cycle be late, without anybody calling it a gap. */
const shortestGapMs = 60_000;
/** The desktop's clock may be set back by this much without a new watch. */
const clockPlayMs = 2_000;

interface Shown {
  readonly told: Told;
  /** When it was seen first, where that is known better than by this reading. */
  readonly sinceMs: number;
}

/**
 * Pure. The watch after one more reading, and the episodes that began or ended with it. A reading that shows something critical for the first
 * time proves nothing and changes nothing: the next one is a second away.
 */
export function watchOn(
  before: Watch | null,
  assessment: Assessment,
): { readonly watch: Watch | null; readonly changed: readonly EpisodeRow[] } {
  const { clusterId, takenAt, staleAfterMs, findings } = assessment;
  if (staleAfterMs <= 0 || findings.some(isSeenOnce)) return { watch: before, changed: [] };
  const goesOn =
    before !== null && takenAt >= before.seenMs - clockPlayMs && takenAt - before.seenMs <= before.gapMs
      ? before
      : null;
  const fromMs = goesOn?.fromMs ?? takenAt;
  const shown = shownBy(assessment);
  /** What this reading shows and the last one did not began in between, or now. */
  const beganAt = ({ sinceMs }: Shown): number =>
    goesOn !== null && sinceMs > goesOn.seenMs && sinceMs < takenAt ? sinceMs : takenAt;
  const open = new Map<string, EpisodeRow>();
  const changed: EpisodeRow[] = [];
  for (const [key, one] of shown) {
    const there = goesOn?.open.get(key);
    const row = there ?? { clusterId, watchMs: fromMs, key, fromMs: beganAt(one), overMs: null, told: one.told };
    open.set(key, row);
    if (there === undefined) changed.push(row);
  }
  const levelFromMs = changed.find(({ told }) => told.kind === "level")?.fromMs ?? takenAt;
  for (const [key, row] of goesOn?.open ?? [])
    // One level ends where the next begins, and what a member was with it: a server that is gone was no primary while that was confirmed.
    if (!shown.has(key)) changed.push({ ...row, overMs: row.told.kind === "finding" ? takenAt : levelFromMs });
  // The pace of a large fleet is no whole number, and the file takes no other.
  const gapMs = Math.ceil(Math.max(shortestGapMs, staleAfterMs));
  return { watch: { clusterId, fromMs, seenMs: takenAt, gapMs, open }, changed };
}

function shownBy({ level, findings, members, takenAt }: Assessment): ReadonlyMap<string, Shown> {
  const worst = findings.filter((one) => one.level === level).map(({ firstSeenAt }) => firstSeenAt);
  const shown = new Map<string, Shown>([
    [`level ${level}`, { told: { kind: "level", level }, sinceMs: Math.min(takenAt, ...worst) }],
  ]);
  for (const finding of findings)
    shown.set(keyOf(finding), {
      told: { kind: "finding", finding: { ...finding, evidence: finding.evidence.slice(0, mostEvidence) } },
      sinceMs: finding.firstSeenAt,
    });
  for (const { member, role } of members)
    if (role.state === "known")
      shown.set(`role ${member} ${String(role.value)}`, {
        told: { kind: "role", member, role: String(role.value) },
        sinceMs: takenAt,
      });
  return shown;
}

function keyOf({ code, level, subject }: Finding): string {
  return `finding ${code} ${level} ${JSON.stringify(subject)}`;
}

const minuteMs = 60_000;
const mostLetters = 500;

/** Pure. By the minute, so that a line is one row however often it is read, and a server that repeats itself fills nothing. They belong to no watch. */
export function rowsOfLines(clusterId: string, lines: readonly LogLine[]): readonly EpisodeRow[] {
  return lines
    .toSorted((one, other) => (one.at ?? 0) - (other.at ?? 0))
    .flatMap(({ member, at, text, explanation }): readonly EpisodeRow[] => {
      if (at === null || explanation === null) return [];
      const atMs = Math.floor(at);
      const told: Told = { kind: "log", member, ...explanation, atMs, text: text.slice(0, mostLetters) };
      return [
        {
          clusterId,
          watchMs: 0,
          key: `log ${member} ${explanation.code}`,
          // Each of two failovers within a minute has its own.
          fromMs: atMs - (atMs % (explanation.noticesLoss ? 1_000 : minuteMs)),
          overMs: atMs,
          told,
        },
      ];
    });
}
