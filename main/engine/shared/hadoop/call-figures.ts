import type { Unit } from "../../../../contract/model/figure";
import type { NamedFigure } from "../../../../contract/model/health";
import { sentence } from "../../../../contract/i18n/message";
import type { Reading } from "../../../probe/probe";
import { figureOf } from "../figure-of";
import { orNotReported } from "../not-reported";
import { notableRise } from "../notable-rise";
import type { Load } from "./beans";
import type { HadoopEngine } from "./messages";

/** Builds a daemon's RPC load metrics. */
export function callFigures(engine: HadoopEngine, answer: Reading<Load>): readonly NamedFigure[] {
  const said = (
    name: "waiting" | "handlers" | "queueTime" | "callTime" | "connections",
    unit: Unit,
    pick: (calls: NonNullable<Load["calls"]>) => number | null,
  ): NamedFigure => ({
    name: `${engine}/figure.${name}`,
    figure: figureOf(answer, unit, ({ calls }) =>
      calls === null ? sentence(`${engine}/calls-uncounted`) : orNotReported(pick(calls)),
    ),
  });
  return [
    { ...said("waiting", "count", ({ waiting }) => waiting), notableRise: notableRise.waiting },
    said("handlers", "count", ({ handled }) => handled),
    { ...said("queueTime", "duration", ({ queueMs }) => queueMs), notableRise: notableRise.answerMs },
    { ...said("callTime", "duration", ({ takesMs }) => takesMs), notableRise: notableRise.answerMs },
    said("connections", "count", ({ connections }) => connections),
  ];
}
