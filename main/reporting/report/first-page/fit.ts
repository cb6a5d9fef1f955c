// Chooses the incidents and risks that fit on the first sheet of A4. The heights are in CSS pixels and follow style.ts.
import { findLeadTrend, maxFleetStrips } from "./chart-layout";
import { rankEvents } from "./events";
import type { FirstPage, NumberedEvent, OpenRisk } from "./model";
import { countLines } from "./text-width";

const sheetHeight = 1_000;
const [lineHeight, rowPadding, sectionHeight] = [17, 13, 55];
/** However long they are, this many entries of each list are shown. */
const minRows = 2;
const riskShare = 0.45;

export interface FittedLists {
  /** Oldest first. */
  readonly events: readonly NumberedEvent[];
  readonly risks: readonly OpenRisk[];
}

export function fitLists(page: FirstPage): FittedLists {
  const room = sheetHeight - measureFixedParts(page) - (page.events.length > 0 ? 2 : 1) * sectionHeight;
  const ranked = rankEvents(page.events);
  const eventHeights = ranked.map((one) => measureEvent(one, page.isFleet));
  const riskHeights = page.risks.map(measureRisk);
  const keptForRisks = sum(takeFitting(riskHeights, room * riskShare));
  const shownHeights = takeFitting(eventHeights, room - keptForRisks);
  const shown = new Set(ranked.slice(0, shownHeights.length));
  return {
    events: page.events.filter((one) => shown.has(one)),
    risks: page.risks.slice(0, takeFitting(riskHeights, room - sum(shownHeights)).length),
  };
}

function sum(heights: readonly number[]): number {
  return heights.reduce((total, one) => total + one, 0);
}

function takeFitting(heights: readonly number[], room: number): readonly number[] {
  let used = 0;
  return heights.filter((height, at) => (used += height) <= room || at < minRows);
}

function measureFixedParts(page: FirstPage): number {
  const title =
    38 * countLines(page.title, 40) + (countLines(page.title + page.badge + page.subtitle, 52) > 1 ? 22 : 0);
  const noteLines = Math.max(...page.figures.map(({ note }) => Math.min(3, countLines(note, 25))));
  const figures = 76 + 16 * noteLines;
  const footnote = 14 + 15 * countLines(page.footnote, 125);
  return 44 + title + 24 * countLines(page.sentence, 78) + 22 + figures + measureMiddle(page) + footnote;
}

function measureMiddle({ hasHistory, isFleet, reports }: FirstPage): number {
  const rowCount = Math.min(maxFleetStrips, reports.length);
  const [report] = reports;
  if (!hasHistory) return isFleet ? 110 + 34 * rowCount : 45 + 27 * (report?.readiness?.answers.length ?? 0);
  if (isFleet) return 88 + 20 * rowCount;
  return report !== undefined && findLeadTrend(report) !== undefined ? 238 : 105;
}

function measureEvent({ clusterName, what, outcome }: NumberedEvent, isFleet: boolean): number {
  return rowPadding + lineHeight * countLines(`${isFleet ? clusterName : ""} ${what} ${outcome}`, 54);
}

function measureRisk({ title, detail, toDo }: OpenRisk): number {
  const left = Math.min(3, countLines(title, 58)) + Math.min(2, countLines(detail, 68));
  return rowPadding + lineHeight * Math.max(left, Math.min(4, countLines(toDo, 33)));
}
