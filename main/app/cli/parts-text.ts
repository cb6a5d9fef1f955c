// Prints the largest parts of a finding's total.
import { createMessage } from "../../../contract/i18n/message";
import { formatPartFigures, listBreakdowns } from "../../../contract/logic/parts";
import type { Finding } from "../../../contract/model/health";
import type { Breakdown } from "../../../contract/model/parts";
import type { CommandOutput } from "./context";
import { addTranslatedText } from "./output";

/** Returns one text for each breakdown, so that a breakdown which several findings share can be printed once. */
export function formatParts(
  output: CommandOutput,
  finding: Finding,
  findings: readonly Finding[],
): readonly string[][] {
  return listBreakdowns(finding, findings).map((one) => formatBreakdown(output, one));
}

function formatBreakdown({ translate, language }: CommandOutput, breakdown: Breakdown): string[] {
  const label = (text: string): string =>
    translate(createMessage("parts/labelled", { title: translate(breakdown.title), text })).trimEnd();
  if ("reason" in breakdown)
    return [label(translate(createMessage("parts/unknown", { reason: translate(breakdown.reason) })))];
  const figures = breakdown.parts.map((part) => formatPartFigures(breakdown, part, language));
  const align = (row: number, column: 0 | 1): string =>
    (figures[row]?.[column] ?? "").padStart(Math.max(...figures.map((one) => one[column].length)));
  const rows = breakdown.parts.map(({ name, note }, row) =>
    ["", align(row, 0), align(row, 1) || [], name, note ? `(${translate(note)})` : []].flat().join("  "),
  );
  return [translate(createMessage("parts/heading", { title: translate(breakdown.title) })), ...rows];
}

export function toPartsJson(output: CommandOutput, finding: Finding, findings: readonly Finding[]): object[] {
  return listBreakdowns(finding, findings).map((one) => ({
    ...one,
    title: addTranslatedText(output, one.title),
    ...("reason" in one
      ? { reason: addTranslatedText(output, one.reason) }
      : {
          parts: one.parts.map((part) => ({ ...part, note: part.note ? addTranslatedText(output, part.note) : null })),
        }),
  }));
}
