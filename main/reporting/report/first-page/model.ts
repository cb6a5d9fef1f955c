// The first page of a report as plain text and numbers. HTML and Markdown are both rendered from it.
import type { HealthLevel } from "../../../../contract/model/health";
import type { TimeInterval } from "../../../../contract/model/history/event-history";
import type { LossTotal } from "../../../../contract/model/history/period";
import type { Report } from "../../../../contract/model/history/report";

/** `plain` is an ordinary value, and `quiet` one that needs no attention, such as "None". */
export type Tone = Exclude<HealthLevel, "ok"> | "plain" | "quiet";

export interface TonedText {
  readonly text: string;
  readonly tone: Tone;
}

export interface KeyFigure extends TonedText {
  readonly label: string;
  readonly note: string;
}

export interface PeriodEvent {
  readonly kind: "outage" | "possible-outage" | "degraded" | "planned";
  readonly fromMs: number;
  readonly lengthMs: number;
  readonly clusterName: string;
  readonly what: string;
  readonly outcome: string;
  readonly downtime: TonedText;
  /** Null if the event has no bearing on stored data. */
  readonly loss: LossTotal | null;
}

export interface NumberedEvent extends PeriodEvent {
  /** Null for planned work. */
  readonly number: number | null;
}

export interface OpenRisk {
  readonly level: HealthLevel;
  readonly title: string;
  readonly detail: string;
  readonly toDo: string;
}

export interface PageHeading {
  readonly kind: string;
  readonly period: string;
  readonly title: string;
  readonly badge: string;
  readonly subtitle: string;
  readonly sentence: string;
  readonly figures: readonly KeyFigure[];
}

export interface FirstPage extends PageHeading {
  readonly interval: TimeInterval;
  /** Without history the page shows readiness in place of the chart. */
  readonly hasHistory: boolean;
  readonly isFleet: boolean;
  /** The clusters of the page, worst first. */
  readonly reports: readonly Report[];
  /** Oldest first. */
  readonly events: readonly NumberedEvent[];
  /** Worst first. */
  readonly risks: readonly OpenRisk[];
  readonly footnote: string;
}
